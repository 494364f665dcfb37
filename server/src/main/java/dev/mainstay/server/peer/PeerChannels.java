package dev.mainstay.server.peer;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// One connection per member, opened when it is first needed.
final class PeerChannels {

    private final ConcurrentHashMap<String, ManagedChannel> byAddress = new ConcurrentHashMap<>();
    private final Function<String, ManagedChannel> connect;

    PeerChannels(Function<String, ManagedChannel> connect) {
        this.connect = connect;
    }

    ManagedChannel to(String address) {
        return byAddress.computeIfAbsent(address, connect);
    }

    /// Resets the backoff of failed connections. gRPC would wait up to two minutes, and a restarted
    /// member must be found sooner.
    void reconnect() {
        for (var channel : byAddress.values()) {
            if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                channel.resetConnectBackoff();
            }
        }
    }

    void close() {
        byAddress.values().forEach(ManagedChannel::shutdownNow);
    }
}
