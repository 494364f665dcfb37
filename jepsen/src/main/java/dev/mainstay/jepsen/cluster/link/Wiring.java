package dev.mainstay.jepsen.cluster.link;

import java.io.IOException;
import java.util.List;

/// Connects the nodes of one machine: to each other by links that can be impaired, and to clients
/// by paths that never are.
public interface Wiring extends AutoCloseable {

    /// Returns a one-word name for the report.
    String name();

    LinkTable links();

    /// Returns the address to which a node binds its ports.
    String listenHost();

    /// Returns the address at which clients reach the node.
    String clientHost(int node);

    /// Returns the address at which node `from` reaches node `to`, which may be the same node.
    String address(int from, int to);

    /// Returns the words to put before the command that runs the node.
    List<String> prefix(int node);

    @Override
    void close() throws IOException;
}
