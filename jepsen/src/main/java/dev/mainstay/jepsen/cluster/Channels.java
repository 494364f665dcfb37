package dev.mainstay.jepsen.cluster;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.util.concurrent.TimeUnit;

/// Creates gRPC channels for black-box tests, with plain text and quick reconnects.
public final class Channels {

    private static final int ANSWER_BYTES_MAX = 64 << 20;

    private Channels() {}

    public static ManagedChannel to(String endpoint) {
        return NettyChannelBuilder.forTarget(endpoint)
                .usePlaintext()
                .maxInboundMessageSize(ANSWER_BYTES_MAX)
                .build();
    }

    /// Returns the channel with its backoff reset. gRPC would wait up to two minutes before
    /// reconnecting to a restarted node, and fail every call meanwhile.
    public static ManagedChannel withoutBackoff(ManagedChannel channel) {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        return channel;
    }

    public static void close(ManagedChannel channel) {
        channel.shutdownNow();
        try {
            channel.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
