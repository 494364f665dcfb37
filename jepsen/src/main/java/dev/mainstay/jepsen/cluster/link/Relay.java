package dev.mainstay.jepsen.cluster.link;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The relay of one port on one directed link: it passes the connections to its address on to the
/// same port of 127.0.0.1. One thread at a time calls its methods.
final class Relay {

    private final InetSocketAddress address;
    private final Link there;
    private final Link back;
    private final Set<RelayedConnection> connections = ConcurrentHashMap.newKeySet();
    private @Nullable ServerSocketChannel listener;
    private CompletableFuture<Void> accepting = CompletableFuture.completedFuture(null);

    Relay(InetSocketAddress address, Link there, Link back) {
        this.address = address;
        this.there = there;
        this.back = back;
    }

    int connections() {
        return connections.size();
    }

    /// Listens, unless the link is refused.
    void update() throws IOException {
        if (there.now().isRefused()) {
            if (!connections.isEmpty()) {
                there.count();
            }
            close();
        } else if (listener == null) {
            listen();
        }
    }

    private void listen() throws IOException {
        var socket = ServerSocketChannel.open();
        try {
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            socket.bind(address);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        listener = socket;
        accepting =
                CompletableFuture.runAsync(
                        () -> accept(socket), Thread.ofVirtual().name("relay " + address)::start);
    }

    private void accept(ServerSocketChannel socket) {
        try {
            var loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
            var target = new InetSocketAddress(loopback, address.getPort());
            while (true) {
                var connection =
                        new RelayedConnection(
                                socket.accept(), target, there, back, connections::remove);
                connections.add(connection);
                connection.open();
            }
        } catch (ClosedChannelException _) {
            // The relay was closed.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Closes the port first and then the connections, so that a node that notices their end is
    /// refused.
    void close() throws IOException {
        if (listener != null) {
            listener.close();
            listener = null;
        }
        try {
            // The port stays bound until the thread has left its call.
            accepting.join();
        } finally {
            connections.forEach(RelayedConnection::close);
        }
    }
}
