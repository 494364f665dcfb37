package dev.mainstay.jepsen.cluster;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/// Sends an operator's queries to a node, each over a new connection. Blocks its caller.
public final class NodeSql {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private NodeSql() {}

    /// Returns a node's SQL address, assuming the default layout: one port below its gRPC port.
    public static String address(String endpoint) {
        var port = endpoint.lastIndexOf(':') + 1;
        return endpoint.substring(0, port) + (Integer.parseInt(endpoint.substring(port)) - 1);
    }

    /// Returns the first value of the query's result; empty if there is none, or the query fails.
    ///
    /// @param endpoint the node's gRPC address
    public static Optional<String> value(String endpoint, String query) {
        return value(endpoint, "", query);
    }

    /// Works like [#value], but reads the node's own data whatever `ha.read_leases` says.
    public static Optional<String> localValue(String endpoint, String query) {
        return value(endpoint, "&options=-c%20ha.read_mode%3Dlocal", query);
    }

    private static Optional<String> value(String endpoint, String parameters, String query) {
        try (var connection = connect(endpoint, TIMEOUT, parameters);
                var statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            return rows.next() ? Optional.ofNullable(rows.getString(1)) : Optional.empty();
        } catch (SQLException e) {
            return Optional.empty();
        }
    }

    /// Runs statements that return no rows, in one session.
    ///
    /// @param endpoint the node's gRPC address
    public static void execute(String endpoint, String... texts) throws SQLException {
        execute(endpoint, TIMEOUT, texts);
    }

    /// @param timeout how long each statement may take
    public static void execute(String endpoint, Duration timeout, String... texts)
            throws SQLException {
        try (var connection = connect(endpoint, timeout, "");
                var statement = connection.createStatement()) {
            for (var text : texts) {
                statement.execute(text);
            }
        }
    }

    private static Connection connect(String endpoint, Duration timeout, String parameters)
            throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://%s/postgres?user=postgres&connectTimeout=2&socketTimeout=%d"
                                .formatted(address(endpoint), timeout.toSeconds())
                        + parameters);
    }
}
