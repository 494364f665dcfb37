package dev.mainstay.client;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;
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

    /// How long one query waits for new changes. An interrupt can take this long to be noticed.
    private static final Duration WAIT = Duration.ofSeconds(1);

    private final DataSource source;
    private final List<String> tables;

    /// Held while the connection is used.
    private final ReentrantLock turn = new ReentrantLock();

    private volatile String position;
    private volatile boolean isClosed;

    /// Guarded by `turn`.
    private @Nullable ChangeQuery query;

    SqlFeed(DataSource source, List<String> tables, String position) {
        this.source = source;
        this.tables = tables;
        this.position = position;
    }

    /// Returns the position after the newest commit.
    static String now(DataSource source) throws SQLException, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        for (int number = 0; true; number++) {
            try (var connection = source.getConnection()) {
                connection.setAutoCommit(false);
                var lsn = newest(connection);
                connection.commit();
                connection.setAutoCommit(true);
                return lsn;
            } catch (SQLException e) {
                if (!SqlFailures.isTransient(e) || !SqlFailures.backOff(number, deadline)) {
                    throw e;
                }
            }
        }
    }

    private static String newest(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            // A follower may lack what others have committed.
            statement.execute("SET LOCAL ha.read_mode = 'strict'");
            try (var answer = statement.executeQuery("SELECT ha.snapshot_lsn()")) {
                answer.next();
                return answer.getString(1);
            }
        }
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
            var commit = next(WAIT);
            if (commit.isPresent()) {
                return commit.get();
            }
        }
    }

    /// Like [#next()], but returns empty if nothing arrives within about `patience`.
    public Optional<SqlCommit> next(Duration patience) throws SQLException, InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        long giveUp = System.nanoTime() + PATIENCE.toNanos();
        turn.lockInterruptibly();
        try {
            for (int failures = 0; true; ) {
                try {
                    // The end of a query that began before this call does not prove that there is
                    // nothing newer.
                    boolean isFresh = query == null || !query.isBegun();
                    var commit = read(deadline - System.nanoTime());
                    if (commit != null || (isFresh && deadline - System.nanoTime() <= 0)) {
                        return Optional.ofNullable(commit);
                    }
                    failures = 0;
                    giveUp = System.nanoTime() + PATIENCE.toNanos();
                } catch (SQLException e) {
                    closeQuery();
                    if (SqlFailures.state(e).equals(PositionTooOldException.STATE)) {
                        throw new PositionTooOldException(e);
                    }
                    if (!SqlFailures.isTransient(e) || !SqlFailures.backOff(failures++, giveUp)) {
                        throw e;
                    }
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
        } finally {
            if (isClosed) {
                closeQuery();
            }
            turn.unlock();
        }
    }

    /// Returns the next transaction, or null if the query ends without one.
    private @Nullable SqlCommit read(long nanos) throws SQLException {
        if (isClosed) {
            throw new IllegalStateException("the feed is closed");
        }
        var open = query;
        if (open == null) {
            open = new ChangeQuery(source.getConnection());
            query = open;
        }
        if (!open.isBegun()) {
            long millis = Math.max(0, Math.min(WAIT.toMillis(), nanos / 1_000_000));
            open.begin(position, tables, millis);
        }
        var commit = open.next();
        position = open.position();
        return commit;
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
