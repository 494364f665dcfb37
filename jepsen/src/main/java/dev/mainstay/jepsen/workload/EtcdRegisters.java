package dev.mainstay.jepsen.workload;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.PutRequest;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.RangeResponse;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.util.Optional;

/// Reads and writes registers as etcd's clients do: through one node's etcd API, without
/// transaction ids or retries. Used by one thread.
final class EtcdRegisters implements AutoCloseable {

    private final WorkloadScope scope;
    private final RecordingClient client;
    private final int node;
    private final RawNode api;

    EtcdRegisters(WorkloadScope scope, RecordingClient client, int node) {
        this.scope = scope;
        this.client = client;
        this.node = node;
        api = new RawNode(scope.site().endpoints().get(node));
    }

    /// Reads a key in etcd's default mode, which is linearizable.
    Optional<RangeResponse> read(long key) throws InterruptedException {
        var request = RangeRequest.newBuilder().setKey(name(key)).build();
        return client.read(
                new Invocation(
                        "read", ReplyEvents.tree(key, null), WorkloadScope.at(node, "strict")),
                () -> api.kv(scope.site().callTimeout()).range(request),
                found ->
                        ReplyEvents.ok(
                                ReplyEvents.tree(key, value(found)),
                                found.getHeader().getRevision()));
    }

    /// Puts a value, and returns true if the put was acknowledged.
    boolean write(long key, long value) throws InterruptedException {
        var tree = ReplyEvents.tree(key, value);
        var request =
                PutRequest.newBuilder()
                        .setKey(name(key))
                        .setValue(ByteString.copyFromUtf8(Long.toString(value)))
                        .build();
        return client.write(
                        new Invocation("write", tree, WorkloadScope.at(node, "")),
                        () -> api.kv(scope.site().callTimeout()).put(request),
                        put -> ReplyEvents.ok(tree, put.getHeader().getRevision()))
                .isPresent();
    }

    private ByteString name(long key) {
        return ByteString.copyFromUtf8(scope.key(key));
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
