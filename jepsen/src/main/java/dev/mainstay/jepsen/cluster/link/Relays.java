package dev.mainstay.jepsen.cluster.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/// A TCP relay for every directed link between nodes that listen on 127.0.0.1. Each relay has its
/// own loopback address, and uses its target node's port numbers. Needs no privileges.
///
/// A connection from node a to node b goes through the relay a to b. Its requests belong to the
/// link a to b, and its responses to the link b to a.
public final class Relays implements AutoCloseable {

    // Guarded by this.
    private final List<Relay> relays = new ArrayList<>();

    private Relays() {}

    /// @param ports on which a node listens for other nodes
    public static Relays open(LinkTable table, IntFunction<List<Integer>> ports)
            throws IOException {
        var relays = new Relays();
        try {
            for (var from = 0; from < table.nodes(); from++) {
                for (var to = 0; to < table.nodes(); to++) {
                    for (var port : from == to ? List.<Integer>of() : ports.apply(to)) {
                        relays.relays.add(
                                new Relay(
                                        new InetSocketAddress(address(from, to), port),
                                        table.link(from, to),
                                        table.link(to, from)));
                    }
                }
            }
            relays.update();
            table.attach(relays::update);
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
        return relays.stream().mapToInt(Relay::connections).sum();
    }

    @Override
    public synchronized void close() throws IOException {
        for (var relay : relays) {
            relay.close();
        }
        relays.clear();
    }

    private synchronized void update() throws IOException {
        for (var relay : relays) {
            relay.update();
        }
    }
}
