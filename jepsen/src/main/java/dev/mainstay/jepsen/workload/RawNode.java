package dev.mainstay.jepsen.workload;

import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.LeaseGrpc;
import dev.mainstay.client.proto.StoreGrpc;
import dev.mainstay.client.proto.WatchGrpc;
import dev.mainstay.jepsen.cluster.Channels;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// One node's gRPC services without the SDK: no retries, no routing, nothing hidden. Thread-safe.
final class RawNode implements AutoCloseable {

    private final ManagedChannel channel;

    RawNode(String endpoint) {
        channel = Channels.to(endpoint);
    }

    StoreGrpc.StoreBlockingStub store(Duration timeout) {
        return StoreGrpc.newBlockingStub(channel())
                .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    KVGrpc.KVBlockingStub kv(Duration timeout) {
        return KVGrpc.newBlockingStub(channel())
                .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    LeaseGrpc.LeaseBlockingStub leases(Duration timeout) {
        return LeaseGrpc.newBlockingStub(channel())
                .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Returns a stub for streams, without a deadline.
    LeaseGrpc.LeaseStub leaseStreams() {
        return LeaseGrpc.newStub(channel());
    }

    WatchGrpc.WatchStub watches() {
        return WatchGrpc.newStub(channel());
    }

    private ManagedChannel channel() {
        return Channels.withoutBackoff(channel);
    }

    @Override
    public void close() {
        var _ = channel.shutdownNow();
    }
}
