package dev.mainstay.client;

import dev.mainstay.client.internal.Liveness;
import dev.mainstay.client.internal.Threads;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;

/// A JDBC connection with a watchdog. A thread that reads from a socket notices neither a frozen
/// node nor an interrupt, so the watchdog closes the socket in both cases. A slow statement on a
/// node that answers may take any time.
final class WatchedConnection implements AutoCloseable {

    /// A pool may hold many connections to a node that is known to be silent. Each gets this long.
    private static final int KNOWN_SILENT_MILLIS = 50;

    private final Connection connection;
    private final @Nullable BaseConnection physical;
    private final @Nullable Liveness node;
    private final BooleanSupplier isCancelled;
    private final boolean hadAutoCommit;

    /// Counted down under this object's lock, so that no connection is aborted in its pool.
    private final CountDownLatch released = new CountDownLatch(1);

    // Written by the thread that uses the connection; null while none does.
    private volatile @Nullable Thread user = Thread.currentThread();

    private WatchedConnection(
            Connection connection,
            @Nullable BaseConnection physical,
            @Nullable Liveness node,
            BooleanSupplier isCancelled)
            throws SQLException {
        this.connection = connection;
        this.physical = physical;
        this.node = node;
        this.isCancelled = isCancelled;
        hadAutoCommit = connection.getAutoCommit();
    }

    /// @param physical pgjdbc's connection below a pool's wrapper, if the wrapper shows it
    static WatchedConnection start(
            Connection connection,
            @Nullable BaseConnection physical,
            @Nullable Liveness node,
            BooleanSupplier isCancelled)
            throws SQLException {
        var watched = new WatchedConnection(connection, physical, node, isCancelled);
        connection.setAutoCommit(false);
        Threads.start("mainstay-watchdog", watched::watch);
        return watched;
    }

    Connection jdbc() {
        return connection;
    }

    /// Says whether the calling thread is using the connection. An unused one is not watched.
    void setInUse(boolean isInUse) {
        user = isInUse ? Thread.currentThread() : null;
    }

    /// Runs a statement, and returns its first value.
    @Nullable String ask(String text, String... parameters) throws SQLException {
        try (var statement = connection.prepareStatement(text)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            try (var row = statement.executeQuery()) {
                return row.next() ? row.getString(1) : null;
            }
        }
    }

    boolean isNodeSilent() {
        return node != null && node.isSilent();
    }

    boolean isLost() {
        return physical != null && physical.getQueryExecutor().isClosed();
    }

    /// Ends a session that cannot write, or its pool would hand it out for each retry.
    void discardIfStandby() throws SQLException {
        if (physical != null && "on".equals(physical.getParameterStatus("in_hot_standby"))) {
            abort();
        }
    }

    /// Ends the session if its node is cut off from the leader, and one of `hosts` may not be. Such
    /// a node answers probes and queries, but gets no new commits. Returns true if it has ended.
    boolean discardIfStale(JdbcHosts hosts) throws SQLException {
        if (physical == null || hosts.all().size() < 2) {
            return false;
        }
        boolean isStale;
        try {
            isStale = "true".equals(ask("SELECT (ha.staleness() > interval '3 s')::text"));
        } catch (SQLException e) {
            // The user may lack the privilege. A lost connection fails again below.
            isStale = false;
        }
        connection.rollback();
        return isStale && hosts.avoid(physical.getQueryExecutor().getHostSpec()) && abort();
    }

    private void watch() {
        try {
            while (!released.await(
                    isNodeSilent() ? KNOWN_SILENT_MILLIS : Liveness.PROBE_MILLIS,
                    TimeUnit.MILLISECONDS)) {
                var waiter = user;
                if (waiter == null) {
                    continue;
                }
                if (node != null) {
                    node.probe();
                }
                if (isNodeSilent()) {
                    abort();
                } else if (waiter.isInterrupted() || isCancelled.getAsBoolean()) {
                    cancel();
                }
            }
        } catch (InterruptedException | SQLException e) {
            // The connection is already lost, or the process is ending.
        }
    }

    /// Cancels the statement, which would otherwise run on and keep its locks, and then aborts.
    private synchronized void cancel() throws SQLException, InterruptedException {
        if (physical != null && released.getCount() > 0) {
            var request =
                    new FutureTask<>(() -> {
                        physical.cancelQuery();
                        return true;
                    });
            Threads.start("mainstay-cancel", request);
            try {
                request.get(1, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                // The node may be frozen.
            }
        }
        abort();
    }

    /// Closes the socket. Returns false if the connection was released before.
    private synchronized boolean abort() throws SQLException {
        if (released.getCount() == 0) {
            return false;
        }
        released.countDown();
        if (physical == null) {
            connection.abort(Runnable::run);
        } else {
            // An older pgjdbc's `abort` checks a permission, which always fails from Java 24 on.
            physical.getQueryExecutor().abort();
        }
        return true;
    }

    /// Rolls back what is open, and returns the connection as it was. Errors are ignored, because
    /// they say nothing about a transaction's outcome.
    @Override
    public void close() {
        setInUse(true);
        try (connection) {
            try {
                connection.rollback();
            } finally {
                synchronized (this) {
                    released.countDown();
                }
            }
            // This sends nothing. It fails after an abort, and the pool then drops the connection.
            connection.setAutoCommit(hadAutoCommit);
        } catch (SQLException e) {
            // The connection is lost, and its transaction with it.
        }
    }
}
