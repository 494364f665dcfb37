package dev.mainstay.jepsen.workload;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Runs SQL statements whose parameters and results are numbers.
final class SqlText {

    private SqlText() {}

    /// Runs the statements on the leader, and waits until every node has applied them.
    ///
    /// @param table a table that the statements create
    static void define(WorkloadTarget site, String table, String... statements)
            throws InterruptedException {
        atLeader(site, statements);
        var exists = "select 1 where to_regclass('%s') is not null".formatted(table);
        for (var node = 0; node < site.nodes(); node++) {
            try (var link = SqlLink.toNode(site, node)) {
                var _ =
                        SqlLink.insist(() ->
                                Optional.of(link.run(c -> rows(c, exists)))
                                        .filter(found -> !found.isEmpty()));
            }
        }
    }

    /// Runs the statements on the leader at least once.
    static void atLeader(WorkloadTarget site, String... statements) throws InterruptedException {
        try (var leader = SqlLink.toLeader(site, Connection.TRANSACTION_READ_COMMITTED)) {
            var _ = SqlLink.insist(() -> Optional.of(leader.run(c -> execute(c, statements))));
        }
    }

    /// Returns a short identifier that is specific to the run.
    static String name(WorkloadTarget site, String of) {
        return "torture_%s_%s".formatted(of, Integer.toHexString(site.prefix().hashCode()));
    }

    static boolean execute(Connection connection, String... statements) throws SQLException {
        try (var statement = connection.createStatement()) {
            for (var text : statements) {
                statement.execute(text);
            }
        }
        return true;
    }

    /// Runs a statement, and returns the number of changed rows.
    static int change(Connection connection, String text, long... values) throws SQLException {
        try (var statement = connection.prepareStatement(text)) {
            bind(statement, values);
            return statement.executeUpdate();
        }
    }

    static List<List<@Nullable Long>> rows(Connection connection, String text, long... values)
            throws SQLException {
        try (var statement = connection.prepareStatement(text)) {
            bind(statement, values);
            try (var found = statement.executeQuery()) {
                int columns = found.getMetaData().getColumnCount();
                List<List<@Nullable Long>> rows = new ArrayList<>();
                while (found.next()) {
                    List<@Nullable Long> row = new ArrayList<>();
                    for (int column = 1; column <= columns; column++) {
                        long value = found.getLong(column);
                        row.add(found.wasNull() ? null : (Long) value);
                    }
                    rows.add(row);
                }
                return rows;
            }
        }
    }

    /// Runs a query, and fails unless the node was the leader. A deposed leader may return stale
    /// data, but then reports itself as read-only.
    ///
    /// @param text a query whose first column is never null
    static List<List<@Nullable Long>> newestRows(Connection connection, String text, long... values)
            throws SQLException {
        var select =
                ("select (current_setting('transaction_read_only') = 'on')::int, found.* from"
                                + " (values (1)) one left join (%s) found on true")
                        .formatted(text);
        var rows = rows(connection, select, values);
        if (!Long.valueOf(0).equals(rows.getFirst().getFirst())) {
            throw new SQLException("the node does not lead any more", "25006");
        }
        List<List<@Nullable Long>> found = new ArrayList<>();
        for (var row : rows) {
            if (row.get(1) != null) {
                found.add(row.subList(1, row.size()));
            }
        }
        return found;
    }

    private static void bind(PreparedStatement statement, long... values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            statement.setLong(i + 1, values[i]);
        }
    }
}
