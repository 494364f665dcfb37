package dev.mainstay.client;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Runs SQL transactions with retries, and commits each at most once. Thread-safe.
///
/// It uses PostgreSQL's JDBC driver. Give the data source the addresses of all nodes and
/// `targetServerType=primary`. The body runs again after a serialization failure (40001) or a lost
/// connection. If the response to a commit is lost (08007), the cluster is asked for the outcome,
/// and the body runs again only if it was not committed.
public final class SqlTransactions {

    private static final Duration USUAL_PATIENCE = Duration.ofSeconds(30);
    private static final String UNKNOWN = "08007";

    private final DataSource source;
    private final Duration patience;

    private SqlTransactions(DataSource source, Duration patience) {
        this.source = source;
        this.patience = patience;
    }

    /// Connects through PostgreSQL's JDBC driver to a URL such as
    /// `jdbc:postgresql://db1:7400,db2:7400/postgres?user=app&targetServerType=primary`. Each
    /// transaction opens a new connection, so for many transactions pass a pool to
    /// [#over(DataSource)] instead.
    public static SqlTransactions over(String url) {
        return over(new UrlSource(url));
    }

    public static SqlTransactions over(DataSource source) {
        return new SqlTransactions(source, USUAL_PATIENCE);
    }

    /// Returns a copy that stops retrying after the given time. The default is 30 seconds.
    public SqlTransactions withPatience(Duration other) {
        return new SqlTransactions(source, Mainstay.positive(other));
    }

    /// The work of one transaction. It may run several times, so it must have no effects outside
    /// the database. It must not commit or roll back. To change the isolation level, begin with a
    /// statement such as `SET TRANSACTION ISOLATION LEVEL SERIALIZABLE`.
    @FunctionalInterface
    public interface Body<T extends @Nullable Object> {
        T run(Connection connection) throws SQLException;
    }

    /// Runs `body` in a transaction, commits it, and returns the result of the committed run.
    ///
    /// @throws SQLException the last error. With SQLSTATE 08007 the outcome is still unknown; with
    ///   any other the transaction was not committed
    public <T extends @Nullable Object> T inTransaction(Body<T> body)
            throws SQLException, InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        for (int number = 0; true; number++) {
            var attempt = new Attempt<>(body);
            var failure = attempt.run();
            var returned = attempt.returned;
            if (returned != null
                    && (failure == null
                            || (isDoubtful(failure) && isCommitted(attempt, deadline, failure)))) {
                return returned.value;
            }
            if (failure == null) {
                throw new AssertionError("committed without a result");
            }
            if (!SqlFailures.isTransient(failure) || !SqlFailures.backOff(number, deadline)) {
                throw failure;
            }
        }
    }

    /// Wraps the result of a body, which may be null.
    private record Returned<T extends @Nullable Object>(T value) {}

    /// One run of a body. The cluster stores its outcome under the idempotency key.
    private final class Attempt<T extends @Nullable Object> {

        private final String key = UUID.randomUUID().toString();
        private final Body<T> body;

        /// Null until the body has returned.
        private @Nullable Returned<T> returned;

        Attempt(Body<T> body) {
            this.body = body;
        }

        /// Runs and commits the body. Returns the error, or null on success.
        @Nullable SQLException run() {
            Connection connection;
            try {
                connection = source.getConnection();
            } catch (SQLException e) {
                return e;
            }
            boolean isCommitted = false;
            try {
                connection.setAutoCommit(false);
                try (var statement = connection.createStatement()) {
                    statement.execute("SET LOCAL ha.idempotency_key = '" + key + "'");
                }
                returned = new Returned<>(body.run(connection));
                connection.commit();
                isCommitted = true;
                return null;
            } catch (SQLException e) {
                return e;
            } finally {
                release(connection, isCommitted);
            }
        }
    }

    /// Resets and closes the connection. Errors are ignored, because they say nothing about the
    /// transaction's outcome.
    private static void release(Connection connection, boolean isCommitted) {
        try (connection) {
            if (!isCommitted) {
                connection.rollback();
            }
            connection.setAutoCommit(true);
        } catch (SQLException e) {
            // The connection is lost, and its transaction with it.
        }
    }

    /// Asks `ha.outcome` until a node responds. Throws 08007 if none does before the deadline.
    private boolean isCommitted(Attempt<?> attempt, long deadline, SQLException why)
            throws SQLException, InterruptedException {
        for (int number = 0; true; number++) {
            try (var connection = source.getConnection();
                    var question = connection.prepareStatement("SELECT ha.outcome(?)")) {
                question.setString(1, attempt.key);
                try (var answer = question.executeQuery()) {
                    if (answer.next()) {
                        return "committed".equals(answer.getString(1));
                    }
                }
            } catch (SQLException e) {
                if (!SqlFailures.isTransient(e)) {
                    why.addSuppressed(e);
                    throw unknown(why);
                }
            }
            if (!SqlFailures.backOff(number, deadline)) {
                throw unknown(why);
            }
        }
    }

    private static SQLException unknown(SQLException why) {
        return UNKNOWN.equals(why.getSQLState())
                ? why
                : new SQLException(
                        "not known whether the transaction was committed: " + why.getMessage(),
                        UNKNOWN,
                        why);
    }

    /// Returns true if a commit that failed with this error may have succeeded.
    private static boolean isDoubtful(SQLException e) {
        var state = SqlFailures.state(e);
        return state.isEmpty() || state.startsWith("08") || state.startsWith("57P");
    }
}
