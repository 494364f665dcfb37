package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.WakeUp;
import dev.mainstay.support.SessionPolls;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A single result that any thread delivers to the one thread that waits for it. A blocking queue
/// would cost two locks, and every statement waits at least once.
final class BlockingReply<T> implements WakeUp<T> {

    private static final long CHECK_NANOS = 25_000_000;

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

    T take() throws InterruptedException {
        waiter = Thread.currentThread();
        var given = value;
        while (given == null) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            LockSupport.park(this);
            given = value;
        }
        return given;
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

    /// Like [#take()], but runs `check`, which may throw, every 25 ms while it waits, or less often
    /// if many threads wait.
    T take(Runnable check) throws InterruptedException {
        waiter = Thread.currentThread();
        var given = value;
        while (given == null) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            check.run();
            SessionPolls.park(CHECK_NANOS);
            given = value;
        }
        return given;
    }
}
