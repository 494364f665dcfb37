package dev.mainstay.server.peer;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// One connection per member, opened when it is first needed.
final class PeerChannels {

    private final ConcurrentHashMap<String, ManagedChannel> byAddress = new ConcurrentHashMap<>();
    private final Function<String, ManagedChannel> connect;
    private final Consumer<String> disconnected;

    /// @param disconnected gets the address when new calls no longer use its last connection
    PeerChannels(Function<String, ManagedChannel> connect, Consumer<String> disconnected) {
        this.disconnected = disconnected;
        this.connect = connect;
    }

    ManagedChannel to(String address) {
        return byAddress.computeIfAbsent(address, this::open);
    }

    /// Opens a connection that is not shared, and which the caller shuts down.
    ManagedChannel openOwn(String address) {
        return connect.apply(address);
    }

    private ManagedChannel open(String address) {
        var channel = connect.apply(address);
        watch(address, channel);
        return channel;
    }

    private void watch(String address, ManagedChannel channel) {
        var state = channel.getState(false);
        if (state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(
                    state,
                    () -> {
                        if (state == ConnectivityState.READY && !channel.isShutdown()) {
                            disconnected.accept(address);
                        }
                        watch(address, channel);
                    });
        }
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
