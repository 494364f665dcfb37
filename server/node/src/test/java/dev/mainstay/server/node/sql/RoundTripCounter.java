package dev.mainstay.server.node.sql;

import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.Node;
import dev.mainstay.support.Deadline;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/// Counts the round trips between the nodes that a statement of one session causes; see
/// [Node#roundTrips].
///
/// A commit's command travels to the leader beside the request that releases its locks, so that
/// request counts for both.
final class RoundTripCounter implements AutoCloseable {
    /// A count is too high while a cache is cold or a lease is missing, and beside the nodes' own
    /// work.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final List<Node> nodes;
    private final Connection connection;

    /// @param options for the driver, each beginning with `&`
    RoundTripCounter(List<Node> nodes, InProcessNode connected, String options)
            throws SQLException {
        this.nodes = nodes;
        connection =
                DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:"
                                + connected.config().listen().sqlPort()
                                + "/counted?user=postgres&sslmode=disable&options=-c%20ha.route=leader"
                                + options);
    }

    /// Runs a statement with 1 for each parameter.
    void run(String sql) throws SQLException {
        try (var statement = connection.prepareStatement(sql)) {
            for (int i = 1; i <= sql.chars().filter(c -> c == '?').count(); i++) {
                statement.setInt(i, 1);
            }
            statement.execute();
        }
    }

    /// Returns the fewest round trips that a statement takes. Stops trying at `expected`.
    ///
    /// @param before the statements that precede each try; a rollback follows it
    long fewest(List<String> before, String sql, long expected) throws SQLException {
        long fewest = Long.MAX_VALUE;
        for (var end = Deadline.in(PATIENCE); fewest > expected && !end.hasPassed(); ) {
            for (var earlier : before) {
                run(earlier);
            }
            long began = total();
            run(sql);
            fewest = Math.min(fewest, total() - began);
            run("rollback");
        }
        return fewest;
    }

    private long total() {
        return nodes.stream().mapToLong(Node::roundTrips).sum();
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
