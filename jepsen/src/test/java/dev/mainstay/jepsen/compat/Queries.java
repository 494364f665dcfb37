package dev.mainstay.jepsen.compat;

import dev.mainstay.jepsen.cluster.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/// SQL by pgjdbc to a port of this machine. A row is its values with `|` between them.
public final class Queries {

    /// For [#connect].
    static final String ROUTED = "&options=-c%20ha.route=leader";

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private Queries() {}

    /// For [#connect]: a level of `synchronous_commit`.
    static String committing(String level) {
        return "&options=-c%20synchronous_commit=" + level;
    }

    /// @param options of the driver, each after an `&`
    static Connection connect(int port, String options) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres&socketTimeout=90%s"
                        .formatted(port, options));
    }

    /// In a session of its own.
    public static List<String> rows(int port, String text) throws SQLException {
        try (var connection = connect(port, "")) {
            return rows(connection, text);
        }
    }

    public static List<String> rows(Connection connection, String text) throws SQLException {
        try (var statement = connection.createStatement()) {
            return statement.execute(text) ? rows(statement.getResultSet()) : List.of();
        }
    }

    static List<String> rows(ResultSet found) throws SQLException {
        var rows = new ArrayList<String>();
        while (found.next()) {
            var row = new StringJoiner("|");
            for (int column = 1; column <= found.getMetaData().getColumnCount(); column++) {
                var value = found.getString(column);
                row.add(value == null ? "" : value);
            }
            rows.add(row.toString());
        }
        return rows;
    }

    /// Runs it, and answers what the server warned of.
    static List<String> warnings(Connection connection, String text) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(text);
            var warnings = new ArrayList<String>();
            for (var one = statement.getWarnings(); one != null; one = one.getNextWarning()) {
                warnings.add(String.valueOf(one.getMessage()));
            }
            return warnings;
        }
    }

    /// On a thread of its own, for what is going to wait.
    static <T> CompletableFuture<T> begin(Callable<T> work) {
        var end = new CompletableFuture<T>();
        Thread.ofVirtual()
                .start(() -> {
                    try {
                        end.complete(work.call());
                    } catch (Exception | AssertionError e) {
                        end.completeExceptionally(e);
                    }
                });
        return end;
    }

    /// Assertions that may be made again.
    @FunctionalInterface
    public interface Claim {
        void check() throws IOException, SQLException;
    }

    /// Waits, bounded, until it holds; fails with what was wrong last.
    public static void eventually(Claim claim) {
        eventually(PATIENCE, claim);
    }

    /// Waits like the other overload, for work that may take longer than a minute.
    public static void eventually(Duration atMost, Claim claim) {
        var last = new AtomicReference<Throwable>();
        try {
            Await.until("it holds", atMost, () -> holds(claim, last));
        } catch (Await.Overdue _) {
            throw new AssertionError(String.valueOf(last.get()), last.get());
        }
    }

    private static boolean holds(Claim claim, AtomicReference<Throwable> problem) {
        try {
            claim.check();
            return true;
        } catch (AssertionError | SQLException e) {
            problem.set(e);
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
