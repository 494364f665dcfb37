package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Enforces `transaction_timeout`: terminates a client's session whose transaction lasts too long,
/// whether the session works or waits. Used by the session's thread.
///
/// The timer stops before the commit is proposed, so 25P04 always means a rollback.
final class TransactionTimeout {

    /// @param isDecided set by whichever comes first, the expiry or [#stop]
    private record Timer(Future<?> task, AtomicBoolean isDecided) {}

    private final SessionContext context;
    private @Nullable Timer timer;

    /// Volatile: written by the node's timer thread too.
    private volatile boolean hasExpired;

    TransactionTimeout(SessionContext context) {
        this.context = context;
    }

    /// Obeys the current value of the setting. As in PostgreSQL, 0 stops the timer, and another
    /// value starts the timer only if it is not running.
    void follow(long millis) {
        if (millis == 0) {
            stop();
        } else if (timer == null && context.login.address() != null) {
            var isDecided = new AtomicBoolean();
            Runnable expiry = () -> expire(isDecided);
            var task = context.node.timer().schedule(expiry, millis, TimeUnit.MILLISECONDS);
            timer = new Timer(task, isDecided);
        }
    }

    private void expire(AtomicBoolean isDecided) {
        if (isDecided.compareAndSet(false, true)) {
            hasExpired = true;
            context.client.terminate();
            context.cancellation.request(Cancellation.BY_USER);
        }
    }

    void stop() {
        var running = timer;
        if (running != null) {
            timer = null;
            running.task.cancel(false);
            if (!running.isDecided.compareAndSet(false, true)) {
                hasExpired = true;
            }
        }
    }

    /// Stops the timer, and throws 25P04 if the transaction must not commit.
    void stopForCommit() {
        stop();
        var error = error();
        if (error != null) {
            throw error;
        }
    }

    /// Returns the error that ends the session, or null if the timer has not expired.
    @Nullable SqlException error() {
        return hasExpired
                ? new SqlException(
                        SqlState.TRANSACTION_TIMEOUT,
                        "terminating connection due to transaction timeout")
                : null;
    }
}
