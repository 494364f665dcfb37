package dev.mainstay.client;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Runs SQL transactions with retries, and commits each at most once. Thread-safe.
///
/// The body runs again after a serialization failure (40001) or a lost connection, even if it has
/// wrapped or caught the error. If the response to a commit is lost, the cluster is asked for the
/// outcome, and the body runs again only if it was not committed.
public final class SqlTransactions {

    private static final Duration USUAL_PATIENCE = Duration.ofSeconds(30);
    private static final String UNKNOWN = "08007";

    /// With this prefix of an idempotency key, a transaction that changes nothing is not logged.
    private static final String KEY_PREFIX = "ha.if_written:";

    private static final String READ_BACK =
            "SELECT pg_catalog.current_setting('ha.idempotency_key'), ha.snapshot_lsn()";

    private final ConnectionSource connections;
    private final Duration patience;

    private SqlTransactions(ConnectionSource connections, Duration patience) {
        this.connections = connections;
        this.patience = patience;
    }

    /// Connects to a URL such as `jdbc:mainstay://db1:7400,db2:7400/postgres?user=app`. Mainstay's
    /// driver opens a `jdbc:postgresql:` URL too. Each transaction opens a new connection, so for
    /// many transactions pass a pool to [#over(DataSource)] instead.
    public static SqlTransactions over(String url) {
        return new SqlTransactions(
                new ConnectionSource(url, /* isReadOnly= */ false), USUAL_PATIENCE);
    }

    /// Takes connections from a data source, whose own timeout limits the wait for them. Give it a
    /// `jdbc:mainstay:` URL: PostgreSQL's driver leaves a frozen node only at its `socketTimeout`.
    public static SqlTransactions over(DataSource source) {
        return new SqlTransactions(new ConnectionSource(source), USUAL_PATIENCE);
    }

    /// Returns a copy that stops retrying after the given time. The default is 30 seconds. A run on
    /// a node that answers is not cut off; `statement_timeout` limits that.
    public SqlTransactions withPatience(Duration other) {
        return new SqlTransactions(connections, Mainstay.positive(other));
    }

    /// The work of one transaction. It may run several times, so it must have no effects outside
    /// the database. To change the isolation level, begin with a statement such as `SET TRANSACTION
    /// ISOLATION LEVEL SERIALIZABLE`. To go on after an error, use a savepoint.
    ///
    /// The connection's `commit`, `setAutoCommit` and `close` do nothing, and its `rollback()`
    /// makes the whole transaction fail. So does COMMIT or ROLLBACK as SQL, which is refused.
    @FunctionalInterface
    public interface Body<T extends @Nullable Object> {
        T run(Connection connection) throws SQLException;
    }

    /// Runs `body` in a transaction, commits it, and returns the result of the committed run.
    ///
    /// @throws SQLException the last error. With SQLSTATE 08007 the outcome is still unknown; with
    ///   any other the transaction was not committed
    /// @throws InterruptedException only if the transaction was not committed. An interrupt during
    ///   the commit gives 08007, and leaves the thread's interrupt status set
    public <T extends @Nullable Object> T inTransaction(Body<T> body)
            throws SQLException, InterruptedException {
        long deadline = System.nanoTime() + Mainstay.nanos(patience);
        var key = KEY_PREFIX + UUID.randomUUID();
        for (int number = 0; true; number++) {
            var attempt = new Attempt<T>(key, deadline);
            try {
                return attempt.run(body);
            } catch (SQLException | RuntimeException e) {
                if (attempt.mayHaveCommitted) {
                    throw e;
                }
                boolean isTransient = attempt.wasLost || SqlFailures.isTransient(e);
                if (isTransient || !SqlFailures.state(e).isEmpty()) {
                    SqlFailures.checkInterrupt();
                }
                if (!isTransient || !SqlFailures.backOff(number, deadline)) {
                    throw e;
                }
            }
        }
    }

    /// One run of a body. All runs have the same idempotency key, under which the cluster stores
    /// the outcome.
    private final class Attempt<T extends @Nullable Object> {

        private final long deadline;
        private final String key;

        /// The key belongs to this role. Another connection of a pool may have another.
        private String user = "";

        /// The key that was set last, which may be the body's own.
        private String lastKey = "";

        /// A position in the log from before the commit.
        private String since = "";

        private boolean mayHaveCommitted;
        private boolean wasLost;

        Attempt(String key, long deadline) {
            this.key = key;
            this.deadline = deadline;
        }

        T run(Body<T> body) throws SQLException, InterruptedException {
            T result;
            SQLException doubt;
            try (var connection = connections.connect(deadline, () -> false)) {
                try {
                    begin(connection.jdbc());
                    var shown = new BodyConnection(connection.jdbc());
                    result = body.run(shown.proxy());
                    checkStillOpen(connection.jdbc());
                    doubt = commit(connection.jdbc(), shown);
                } catch (SQLException | RuntimeException e) {
                    examine(connection, e);
                    throw e;
                }
            }
            // The connection is back in its pool, which may have no other for this question.
            if (doubt != null) {
                settle(doubt);
            }
            return result;
        }

        private void begin(Connection connection) throws SQLException {
            try (var statement = connection.createStatement()) {
                statement.execute(
                        "SHOW session_authorization; SET LOCAL ha.idempotency_key = '" + key + "'");
                try (var row = statement.getResultSet()) {
                    user = row.next() ? row.getString(1) : "";
                }
                for (var note = statement.getWarnings();
                        note != null;
                        note = note.getNextWarning()) {
                    // A node of release 0.5 only warns.
                    if (String.valueOf(note.getMessage()).contains("was committed before")) {
                        throw endedByBody();
                    }
                }
            } catch (SQLException e) {
                throw "23505".equals(e.getSQLState()) ? endedByBody() : e;
            }
        }

        /// Throws 25P02 if the body has caught an error, after which JDBC's `commit` would roll
        /// back and report success.
        private void checkStillOpen(Connection connection) throws SQLException {
            try (var statement = connection.createStatement();
                    var row = statement.executeQuery(READ_BACK)) {
                if (!row.next() || row.getString(1).isEmpty()) {
                    throw endedByBody();
                }
                lastKey = row.getString(1);
                since = row.getString(2);
            }
        }

        /// The body has got round [BodyConnection], and may have committed anything.
        private SQLException endedByBody() {
            mayHaveCommitted = true;
            return unknown(new SQLException("the body has ended it by itself", "2D000"));
        }

        /// Commits, and returns the error that leaves the outcome open, or null on success.
        private @Nullable SQLException commit(Connection connection, BodyConnection shown)
                throws SQLException, InterruptedException {
            if (shown.isRollbackOnly()) {
                throw new SQLException("the body has rolled the transaction back", "40000");
            }
            SqlFailures.checkInterrupt();
            try {
                connection.commit();
                return null;
            } catch (SQLException e) {
                if (isDoubtful(e)) {
                    return e;
                }
                throw e;
            }
        }

        private void examine(CancellableConnection connection, Exception failure)
                throws SQLException {
            var state = SqlFailures.state(failure);
            // A pool reports the use of a lost connection without a SQLSTATE.
            wasLost =
                    state.isEmpty()
                            && connection.isLost()
                            && SqlFailures.causes(failure).stream()
                                    .anyMatch(SQLException.class::isInstance);
            if (state.equals("25006")) {
                connection.discardIfStandby();
            }
        }

        /// Returns only if this attempt was committed.
        private void settle(SQLException doubt) throws SQLException {
            mayHaveCommitted = true;
            try {
                if (isCommitted(key)) {
                    return;
                }
                // During an upgrade, only the last key is recorded.
                if (!lastKey.equals(key) && isCommitted(lastKey)) {
                    throw new SQLException("another transaction may have committed " + lastKey);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw unknown(doubt);
            } catch (SQLException | RuntimeException e) {
                doubt.addSuppressed(e);
                throw unknown(doubt);
            }
            mayHaveCommitted = false;
            if (!SqlFailures.isTransient(doubt) && !SqlFailures.state(doubt).isEmpty()) {
                throw doubt;
            }
            throw new SQLException(
                    "the commit was interrupted, and is rolled back", "40001", doubt);
        }

        /// Asks `ha.outcome` until a node responds, for some seconds even after the deadline.
        private boolean isCommitted(String asked) throws SQLException, InterruptedException {
            long now = System.nanoTime();
            long end = now + Math.max(deadline - now, ConnectionSource.LOGIN_NANOS_MIN);
            var outcome = connections.retry(end, connection -> outcome(connection, asked));
            if (!"committed".equals(outcome) && !"aborted".equals(outcome)) {
                throw new SQLException("the cluster does not know the outcome");
            }
            return "committed".equals(outcome);
        }

        private @Nullable String outcome(CancellableConnection connection, String asked)
                throws SQLException {
            try {
                return connection.ask(
                        "SELECT ha.outcome(?, ?::pg_lsn) WHERE session_user = ?",
                        asked,
                        since,
                        user);
            } catch (SQLException e) {
                if (!"42883".equals(e.getSQLState())) {
                    throw e;
                }
                // A node of release 0.5 takes no position.
                connection.jdbc().rollback();
                return connection.ask("SELECT ha.outcome(?)", asked);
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
        return state.isEmpty() || SqlStateException.isDoubtful(state);
    }
}
