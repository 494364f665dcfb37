package dev.mainstay.server.cli.warmup;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.Compare;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.LeaseGrantRequest;
import dev.mainstay.client.proto.LeaseGrpc;
import dev.mainstay.client.proto.LeaseKeepAliveRequest;
import dev.mainstay.client.proto.LeaseRevokeRequest;
import dev.mainstay.client.proto.PutRequest;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.RequestOp;
import dev.mainstay.client.proto.TxnRequest;
import dev.mainstay.client.proto.WatchCreateRequest;
import dev.mainstay.client.proto.WatchGrpc;
import dev.mainstay.client.proto.WatchRequest;
import dev.mainstay.support.Deadline;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/// The etcd load of the training run: concurrent writes, reads and transactions through every node.
final class WarmupLoad {

    private static final int CLIENTS_PER_NODE = 32;
    private static final int KEYS = 1_000;
    private static final int VALUE_BYTES = 100;

    private final List<String> endpoints;
    private final AtomicLong calls = new AtomicLong();

    WarmupLoad(List<String> endpoints) {
        this.endpoints = endpoints;
    }

    /// Runs the load, and returns how many rounds succeeded.
    long run(Duration time) {
        var channels =
                endpoints.stream()
                        .map(e -> Grpc.newChannelBuilder(e, InsecureChannelCredentials.create()))
                        .<ManagedChannel>map(ManagedChannelBuilder::build)
                        .toList();
        var end = Deadline.in(time);
        try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int client = 0; client < CLIENTS_PER_NODE * channels.size(); client++) {
                int number = client;
                var stub = KVGrpc.newBlockingStub(channels.get(client % channels.size()));
                clients.execute(() -> call(stub, number, end));
            }
            channels.forEach(channel -> clients.execute(() -> useOtherCalls(channel)));
        }
        channels.forEach(ManagedChannel::shutdownNow);
        return calls.get();
    }

    private void call(KVGrpc.KVBlockingStub kv, int client, Deadline end) {
        for (int round = client; !end.hasPassed(); round++) {
            var key = ByteString.copyFromUtf8("warmup/" + (round * 31 % KEYS));
            var put =
                    PutRequest.newBuilder()
                            .setKey(key)
                            .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
                            .build();
            try {
                var _ = kv.put(put);
                var _ = kv.range(RangeRequest.newBuilder().setKey(key).build());
                if (round % 8 == 0) {
                    var _ = kv.txn(ifItIsThere(key, put));
                }
                calls.incrementAndGet();
            } catch (StatusRuntimeException _) {
                // No leader for a moment: the next round will do.
            }
        }
    }

    /// Makes the calls that Kubernetes sends first to a new node: a watch, a lease, and paged
    /// lists.
    private static void useOtherCalls(ManagedChannel channel) {
        var prefix = ByteString.copyFromUtf8("warmup/");
        var end = ByteString.copyFromUtf8("warmup0");
        var watched = WatchCreateRequest.newBuilder().setKey(prefix).setRangeEnd(end);
        watched.setPrevKv(true).setProgressNotify(true);
        try {
            WatchGrpc.newStub(channel)
                    .watch(new IgnoringObserver<>())
                    .onNext(WatchRequest.newBuilder().setCreateRequest(watched).build());
            var leases = LeaseGrpc.newBlockingStub(channel);
            long lease =
                    leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()).getID();
            LeaseGrpc.newStub(channel)
                    .leaseKeepAlive(new IgnoringObserver<>())
                    .onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            var kv = KVGrpc.newBlockingStub(channel);
            var page = RangeRequest.newBuilder().setKey(prefix).setRangeEnd(end).setLimit(10);
            for (int i = 0; i < 100; i++) {
                var _ = kv.range(page.build());
            }
            var _ = kv.range(page.setCountOnly(true).build());
            var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
        } catch (StatusRuntimeException _) {
            // The cache then merely lacks some classes.
        }
    }

    private static final class IgnoringObserver<T> implements StreamObserver<T> {

        @Override
        public void onNext(T answer) {}

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {}
    }

    private static TxnRequest ifItIsThere(ByteString key, PutRequest put) {
        return TxnRequest.newBuilder()
                .addCompare(
                        Compare.newBuilder()
                                .setKey(key)
                                .setTarget(Compare.CompareTarget.VERSION)
                                .setResult(Compare.CompareResult.GREATER)
                                .setVersion(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .build();
    }
}
