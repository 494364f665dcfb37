package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.WakeUp;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.WaitEvent;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A single result that any thread delivers to the one thread that waits for it. A blocking queue
/// would cost two locks, and every statement waits at least once.
final class BlockingReply<T> implements WakeUp<T> {

    /// Volatile: written by the thread that begins to wait. A session may have sent its command
    /// from another thread, during an earlier statement.
    private volatile Thread waiter = Thread.currentThread();

    private volatile @Nullable T value;

    @Override
    public void accept(T given) {
        value = given;
        if (!waiter.equals(Thread.currentThread())) {
            LockSupport.unpark(waiter);
        }
    }

    /// Returns the result, or null at the deadline of the wait.
    ///
    /// @param check runs between the pauses, and may throw
    @Nullable T poll(ClusterWait wait, Runnable check) {
        waiter = Thread.currentThread();
        var _ =
                wait.untilWoken(() -> {
                    if (value == null) {
                        check.run();
                    }
                    return value != null;
                });
        return value;
    }

    /// Returns the outcome of a write, which the gateway delivers by the write's deadline. If this
    /// method throws, the write may still be applied.
    T takeOutcome() {
        var wait = ClusterWait.withoutDeadline(WaitEvent.WAL_WRITE).withGrace();
        return Objects.requireNonNull(poll(wait, () -> {}));
    }

    void awaitUninterruptibly() {
        waiter = Thread.currentThread();
        boolean isInterrupted = false;
        while (value == null) {
            LockSupport.park(this);
            isInterrupted |= Thread.interrupted();
        }
        if (isInterrupted) {
            waiter.interrupt();
        }
    }
}
