package dev.mainstay.jepsen.workload;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.PutRequest;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.RangeResponse;
import dev.mainstay.jepsen.workload.RecordingClient.Question;
import java.util.Optional;

/// Registers as etcd's clients use them: one node's etcd API, without ids and second tries. For one
/// thread.
final class EtcdRegisters implements AutoCloseable {

    private final WorkloadScope place;
    private final RecordingClient client;
    private final int node;
    private final RawNode api;

    EtcdRegisters(WorkloadScope place, RecordingClient client, int node) {
        this.place = place;
        this.client = client;
        this.node = node;
        api = new RawNode(place.site().endpoints().get(node));
    }

    /// A default read: linearizable.
    Optional<RangeResponse> read(long key) throws InterruptedException {
        var request = RangeRequest.newBuilder().setKey(name(key)).build();
        return client.read(
                new Question("read", ReplyEvents.tree(key, null), WorkloadScope.at(node, "strict")),
                () -> api.kv(place.site().callTimeout()).range(request),
                found ->
                        ReplyEvents.ok(
                                ReplyEvents.tree(key, value(found)),
                                found.getHeader().getRevision()));
    }

    /// Whether the put was acknowledged.
    boolean write(long key, long value) throws InterruptedException {
        var tree = ReplyEvents.tree(key, value);
        var request =
                PutRequest.newBuilder()
                        .setKey(name(key))
                        .setValue(ByteString.copyFromUtf8(Long.toString(value)))
                        .build();
        return client.write(
                        new Question("write", tree, WorkloadScope.at(node, "")),
                        () -> api.kv(place.site().callTimeout()).put(request),
                        put -> ReplyEvents.ok(tree, put.getHeader().getRevision()))
                .isPresent();
    }

    private ByteString name(long key) {
        return ByteString.copyFromUtf8(place.key(key));
    }

    private static long value(RangeResponse found) {
        return found.getKvsCount() == 0
                ? 0
                : Long.parseLong(found.getKvs(0).getValue().toStringUtf8());
    }

    @Override
    public void close() {
        api.close();
    }
}
