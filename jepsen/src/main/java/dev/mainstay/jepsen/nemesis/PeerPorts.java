package dev.mainstay.jepsen.nemesis;

import java.io.IOException;

/// Injects faults into single ports on which the nodes listen for each other. Clients are not
/// affected. [Links#heal] opens all ports again.
public interface PeerPorts {

    enum Port {
        GRPC,
        RAFT
    }

    /// What a firewall does with the traffic to a port.
    enum Rule {
        ACCEPT,
        /// Open connections fall silent, and attempts to connect time out.
        DROP,
        /// Open connections are reset, and attempts to connect are refused.
        REJECT,
        /// Open connections go on, and attempts to connect are refused.
        REJECT_NEW
    }

    /// Applies the rule to the connections of all other nodes to one port of `node`.
    void filter(int node, Port port, Rule rule) throws IOException;

    /// Tries to connect to the port as another node would, and returns true on success.
    boolean canConnect(int node, Port port);

    /// Resets the connections that `from` has opened to a port of `to`, and returns their number.
    int reset(int from, int to, Port port);
}
