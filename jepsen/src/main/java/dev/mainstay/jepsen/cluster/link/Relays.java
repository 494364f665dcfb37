package dev.mainstay.jepsen.cluster.link;

import dev.mainstay.jepsen.nemesis.PeerPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;

/// A TCP relay for every directed link between nodes that listen on 127.0.0.1. Each relay has its
/// own loopback address, and uses its target node's port numbers. Needs no privileges.
///
/// A connection from node a to node b goes through the relay a to b. Its requests belong to the
/// link a to b, and its responses to the link b to a.
public final class Relays implements PeerPorts, AutoCloseable {

    private static final int CONNECT_MILLIS = 200;

    private record Route(int from, int to, int port) {}

    private final IntFunction<List<Integer>> ports;

    // Guarded by this.
    private final Map<Route, Relay> relays = new LinkedHashMap<>();

    private Relays(IntFunction<List<Integer>> ports) {
        this.ports = ports;
    }

    /// @param ports on which a node listens for other nodes: first gRPC, then Raft
    public static Relays open(LinkTable table, IntFunction<List<Integer>> ports)
            throws IOException {
        var relays = new Relays(ports);
        try {
            for (var from = 0; from < table.nodes(); from++) {
                for (var to = 0; to < table.nodes(); to++) {
                    for (var port : from == to ? List.<Integer>of() : ports.apply(to)) {
                        relays.relays.put(
                                new Route(from, to, port),
                                new Relay(
                                        new InetSocketAddress(address(from, to), port),
                                        table.link(from, to),
                                        table.link(to, from)));
                    }
                }
            }
            relays.update();
            table.attach(relays);
            return relays;
        } catch (IOException e) {
            relays.close();
            throw e;
        }
    }

    /// Returns the address at which node `from` reaches node `to`.
    public static InetAddress address(int from, int to) {
        try {
            return InetAddress.getByAddress(
                    new byte[] {127, (byte) (100 + from), 0, (byte) (1 + to)});
        } catch (java.net.UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    /// Returns the number of open and pending connections.
    public synchronized int connections() {
        return relays.values().stream().mapToInt(Relay::connections).sum();
    }

    @Override
    public synchronized void close() throws IOException {
        for (var relay : relays.values()) {
            relay.close();
        }
        relays.clear();
    }

    @Override
    public synchronized void filter(int node, Port port, Rule rule) throws IOException {
        for (var relay : relays.entrySet()) {
            if (relay.getKey().to() == node && relay.getKey().port() == number(node, port)) {
                relay.getValue().filter(rule);
            }
        }
    }

    @Override
    public boolean canConnect(int node, Port port) {
        var relay = new InetSocketAddress(address(node == 0 ? 1 : 0, node), number(node, port));
        try (var socket = new Socket()) {
            socket.connect(relay, CONNECT_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public synchronized int reset(int from, int to, Port port) {
        return Objects.requireNonNull(relays.get(new Route(from, to, number(to, port)))).reset();
    }

    private int number(int node, Port port) {
        return switch (port) {
            case GRPC -> ports.apply(node).getFirst();
            case RAFT -> ports.apply(node).getLast();
        };
    }

    /// Removes all filters, and opens the relays of links that are no longer refused.
    synchronized void heal() throws IOException {
        for (var relay : relays.values()) {
            relay.filter(Rule.ACCEPT);
        }
    }

    /// Closes the relays of refused links, and opens all others.
    synchronized void update() throws IOException {
        for (var relay : relays.values()) {
            relay.update();
        }
    }
}
