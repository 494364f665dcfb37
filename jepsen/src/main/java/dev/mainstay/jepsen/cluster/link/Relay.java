package dev.mainstay.jepsen.cluster.link;

import dev.mainstay.jepsen.nemesis.PeerPorts.Rule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The relay of one port on one directed link: it passes the connections to its address on to the
/// same port of 127.0.0.1. One thread at a time calls its methods.
final class Relay {

    // Linux queues one connection more than the backlog.
    private static final int BACKLOG_FILLERS = 2;

    private final InetSocketAddress address;
    private final Link there;
    private final Link back;
    private final Set<RelayedConnection> connections = ConcurrentHashMap.newKeySet();
    // Is cut while the port's traffic is dropped.
    private final Link firewall = new Link();
    private final List<SocketChannel> fillers = new ArrayList<>();
    private Rule rule = Rule.ACCEPT;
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

    void filter(Rule next) throws IOException {
        if (next != rule) {
            rule = next;
            stopListening();
            firewall.change(
                    _ -> next == Rule.DROP ? LinkImpairment.NONE.cut() : LinkImpairment.NONE);
        }
        update();
    }

    /// Resets all connections, and returns their number.
    int reset() {
        int count = connections.size();
        connections.forEach(RelayedConnection::close);
        return count;
    }

    /// Listens, unless the link is refused or the port rejects connections.
    void update() throws IOException {
        if (there.now().isRefused() || rule == Rule.REJECT) {
            if (!connections.isEmpty()) {
                there.count();
            }
            close();
        } else if (listener == null && rule != Rule.REJECT_NEW) {
            listen();
        }
    }

    private void listen() throws IOException {
        var socket = ServerSocketChannel.open();
        try {
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            socket.bind(address, rule == Rule.DROP ? 1 : 0);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        listener = socket;
        if (rule == Rule.DROP) {
            fillBacklog();
            return;
        }
        accepting =
                CompletableFuture.runAsync(
                        () -> accept(socket),
                        Thread.ofPlatform().daemon().name("relay " + address)::start);
    }

    /// Makes the kernel drop attempts to connect, as it does when a listener's backlog is full.
    private void fillBacklog() throws IOException {
        for (int i = 0; i < BACKLOG_FILLERS; i++) {
            var filler = SocketChannel.open();
            fillers.add(filler);
            filler.configureBlocking(false);
            filler.connect(address);
        }
    }

    private void accept(ServerSocketChannel socket) {
        try {
            var loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
            var target = new InetSocketAddress(loopback, address.getPort());
            while (true) {
                var connection =
                        new RelayedConnection(
                                socket.accept(),
                                target,
                                there,
                                back,
                                firewall,
                                connections::remove);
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
        try {
            stopListening();
        } finally {
            var _ = reset();
        }
    }

    private void stopListening() throws IOException {
        if (listener != null) {
            listener.close();
            listener = null;
        }
        for (var filler : fillers) {
            filler.close();
        }
        fillers.clear();
        // The port stays bound until the thread has left its call.
        accepting.join();
    }
}
