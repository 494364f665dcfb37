package dev.mainstay.server.cli.start;

import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/// Checks that a node's ports are free, to give a clear error before anything is started.
public final class PortCheck {

    private static final int BASES_TRIED = 20;

    /// More than the largest cluster needs.
    private static final int BASE_DISTANCE = 100;

    private PortCheck() {}

    /// Returns the configuration that a node of the new cluster would have.
    public interface Plan {
        NodeConfig node(int basePort, int number) throws BadConfig;
    }

    /// Returns a base port near `taken` with which the cluster could start; 0 if none is found
    /// soon.
    public static int freeBase(int taken, int nodes, Plan plan) throws BadConfig {
        for (int step = 1; step <= BASES_TRIED; step++) {
            int base = taken + step * BASE_DISTANCE;
            if (base + BASE_DISTANCE > 65_535) {
                return 0;
            }
            if (areFree(base, nodes, plan)) {
                return base;
            }
        }
        return 0;
    }

    private static boolean areFree(int base, int nodes, Plan plan) throws BadConfig {
        try {
            for (int k = 0; k < nodes; k++) {
                check(plan.node(base, k));
            }
            return true;
        } catch (CommandFailure e) {
            return false;
        }
    }

    public static void check(NodeConfig config) throws CommandFailure {
        var listen = config.listen();
        check(config, "SQL", listen.sqlPort());
        check(config, "gRPC", listen.grpcPort());
        check(config, "Raft", listen.raftPort());
        check(config, "HTTP", listen.httpPort());
    }

    private static void check(NodeConfig config, String use, int port) throws CommandFailure {
        var address = new InetSocketAddress(config.listen().host(), port);
        try (var socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
        } catch (IOException e) {
            throw new CommandFailure(
                    "cannot listen on %s, the %s port of node %s: %s"
                            .formatted(
                                    MemberAddresses.join(config.listen().host(), port),
                                    use,
                                    config.name(),
                                    e.getMessage()));
        }
    }
}
