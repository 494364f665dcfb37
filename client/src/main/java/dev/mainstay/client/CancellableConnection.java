package dev.mainstay.client;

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

/// A JDBC connection whose statement ends when its thread is interrupted, or its owner cancels. A
/// thread that reads from a socket notices neither, so another thread watches for both.
final class CancellableConnection implements AutoCloseable {

    /// How often a wait is checked for an interrupt or a cancellation.
    static final int POLL_MILLIS = 250;

    private final Connection connection;

    /// pgjdbc's connection below a pool's wrapper, if the wrapper shows it.
    private final @Nullable BaseConnection physical;

    private final BooleanSupplier isCancelled;
    private final boolean hadAutoCommit;

    /// Counted down under this object's lock, so that no connection is aborted in its pool.
    private final CountDownLatch released = new CountDownLatch(1);

    // Written by the thread that uses the connection; null while none does.
    private volatile @Nullable Thread user = Thread.currentThread();

    private CancellableConnection(Connection connection, BooleanSupplier isCancelled)
            throws SQLException {
        this.connection = connection;
        this.isCancelled = isCancelled;
        physical =
                connection.isWrapperFor(BaseConnection.class)
                        ? connection.unwrap(BaseConnection.class)
                        : null;
        hadAutoCommit = connection.getAutoCommit();
    }

    /// Takes a connection over and turns its autocommit off. Closes the connection if that fails.
    static CancellableConnection start(Connection connection, BooleanSupplier isCancelled)
            throws SQLException {
        try {
            var started = new CancellableConnection(connection, isCancelled);
            connection.setAutoCommit(false);
            Threads.start("mainstay-watchdog", started::watch);
            return started;
        } catch (SQLException | RuntimeException e) {
            try (connection) {
                throw e;
            }
        }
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

    boolean isLost() {
        return physical != null && physical.getQueryExecutor().isClosed();
    }

    /// Ends a session that cannot write, or its pool would hand it out for each retry.
    void discardIfStandby() throws SQLException {
        if (physical != null && "on".equals(physical.getParameterStatus("in_hot_standby"))) {
            abort();
        }
    }

    private void watch() {
        try {
            while (!released.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                var waiter = user;
                if (waiter != null && (waiter.isInterrupted() || isCancelled.getAsBoolean())) {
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

    /// Closes the socket, unless the connection was released before.
    private synchronized void abort() throws SQLException {
        if (released.getCount() == 0) {
            return;
        }
        released.countDown();
        if (physical == null) {
            connection.abort(Runnable::run);
        } else {
            // An older pgjdbc's `abort` checks a permission, which always fails from Java 24 on.
            physical.getQueryExecutor().abort();
        }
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
