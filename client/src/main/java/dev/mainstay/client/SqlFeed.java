package dev.mainstay.client;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A stream of committed table changes, opened by [SqlChanges]. It delivers each transaction once,
/// whole and in commit order. If its node fails, the feed resumes on another node after the last
/// delivered transaction.
///
/// Use a feed from one thread at a time; any thread may [#close] it. It holds a connection until it
/// is closed. Only the driver's next rows are read ahead, so a slow reader does not accumulate
/// memory in the client or on the nodes.
public final class SqlFeed implements AutoCloseable {

    /// How long to retry while no node responds, before the last error is thrown.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// How long one query waits for new changes.
    private static final Duration WAIT = Duration.ofSeconds(1);

    private final ConnectionSource source;
    private final List<String> tables;

    /// Held while the connection is used.
    private final ReentrantLock turn = new ReentrantLock();

    private volatile String position;
    private volatile boolean isClosed;

    /// Guarded by `turn`.
    private @Nullable ChangeQuery query;

    /// The time that calls have waited since a node last responded. Guarded by `turn`.
    private long outageNanos;

    SqlFeed(ConnectionSource source, List<String> tables, String position) {
        this.source = source;
        this.tables = tables;
        this.position = position;
    }

    /// Returns the position after the newest commit.
    static String now(ConnectionSource source) throws SQLException, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        return Objects.requireNonNull(
                source.retry(
                        deadline,
                        connection -> {
                            try (var statement = connection.jdbc().createStatement()) {
                                // A follower may lack what others have committed.
                                statement.execute("SET LOCAL ha.read_mode = 'strict'");
                            }
                            return connection.ask("SELECT ha.snapshot_lsn()");
                        }));
    }

    /// Returns the position up to which all changes have been delivered. It also advances when
    /// other tables change.
    public String position() {
        return position;
    }

    /// Waits for the next transaction that changes the followed tables. After an exception, another
    /// call tries again.
    ///
    /// @throws PositionTooOldException if the changes after the position are no longer kept
    /// @throws SQLException if no node has responded for 30 seconds, or on a permanent error such
    ///   as a missing privilege
    public SqlCommit next() throws SQLException, InterruptedException {
        while (true) {
            var commit = next(PATIENCE);
            if (commit.isPresent()) {
                return commit.get();
            }
        }
    }

    /// Like [#next()], but returns empty if nothing arrives within about `patience`. If the node
    /// fails, the call may take some seconds more to try the others.
    public Optional<SqlCommit> next(Duration patience) throws SQLException, InterruptedException {
        long deadline = System.nanoTime() + Mainstay.nanos(patience);
        turn.lockInterruptibly();
        try {
            return Optional.ofNullable(poll(deadline));
        } finally {
            if (query != null) {
                query.connection().setInUse(false);
            }
            turn.unlock();
            if (isClosed) {
                close();
            }
        }
    }

    private @Nullable SqlCommit poll(long deadline) throws SQLException, InterruptedException {
        long outageStart = System.nanoTime() - outageNanos;
        outageNanos = 0;
        for (int failures = 0; true; ) {
            checkNotCancelled();
            long giveUp = outageStart + PATIENCE.toNanos();
            boolean wasConnected = query != null;
            // The end of a query that began before this call does not prove that there is nothing
            // newer.
            boolean isFresh = query == null || !query.isBegun();
            try {
                var commit = read(deadline - giveUp < 0 ? deadline : giveUp);
                if (commit != null || (isFresh && deadline - System.nanoTime() <= 0)) {
                    return commit;
                }
                failures = 0;
                outageStart = System.nanoTime();
            } catch (SQLException e) {
                // The loss of a connection that has worked only begins an outage.
                outageStart = wasConnected ? System.nanoTime() : outageStart;
                backOffOrThrow(e, failures++, outageStart + PATIENCE.toNanos());
                if (!wasConnected && deadline - System.nanoTime() <= 0) {
                    outageNanos = System.nanoTime() - outageStart;
                    return null;
                }
            }
        }
    }

    private void backOffOrThrow(SQLException e, int failures, long giveUp)
            throws SQLException, InterruptedException {
        closeQuery();
        checkNotCancelled();
        if (SqlFailures.state(e).equals(PositionTooOldException.STATE)) {
            throw new PositionTooOldException(e);
        }
        if (!SqlFailures.isTransient(e) || !SqlFailures.backOff(failures, giveUp)) {
            throw e;
        }
    }

    /// Returns the next transaction, or null if the query ends without one.
    private @Nullable SqlCommit read(long deadline) throws SQLException, InterruptedException {
        var open = query;
        if (open == null) {
            open = new ChangeQuery(source.connect(deadline, () -> isClosed));
            query = open;
        }
        open.connection().setInUse(true);
        if (!open.isBegun()) {
            long nanos = deadline - System.nanoTime();
            long millis = Math.max(0, Math.min(WAIT.toMillis(), nanos / 1_000_000));
            open.begin(position, tables, millis);
        }
        var commit = open.next();
        position = open.position();
        return commit;
    }

    private void checkNotCancelled() throws InterruptedException {
        SqlFailures.checkInterrupt();
        if (isClosed) {
            throw new IllegalStateException("the feed is closed");
        }
    }

    private void closeQuery() {
        var open = query;
        query = null;
        if (open != null) {
            open.close();
        }
    }

    /// Closes the feed. A thread that waits in [#next] wakes within a second.
    @Override
    public void close() {
        isClosed = true;
        if (turn.tryLock()) {
            try {
                closeQuery();
            } finally {
                turn.unlock();
            }
        }
    }
}
