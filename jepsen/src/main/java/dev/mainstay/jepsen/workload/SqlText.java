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

    /// Sees to it that a leader carries them out, and that every node has done so.
    ///
    /// @param table that is there afterwards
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

    /// Sees to it that a leader carries them out, at least once.
    static void atLeader(WorkloadTarget site, String... statements) throws InterruptedException {
        try (var leader = SqlLink.toLeader(site, Connection.TRANSACTION_READ_COMMITTED)) {
            var _ = SqlLink.insist(() -> Optional.of(leader.run(c -> execute(c, statements))));
        }
    }

    /// A name of its own for each run, and short enough for one.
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

    /// Answers how many rows were changed.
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

    /// The same from a node that led when it answered. An old leader that knows that it does not
    /// lead any more may answer with the past, and says so.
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
