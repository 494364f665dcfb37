package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.WakeUp;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A single result that any thread delivers to the thread that created this object. A blocking
/// queue would cost two locks, and every statement waits at least once.
final class BlockingReply<T> implements WakeUp<T> {

    private static final long CHECK_NANOS = 25_000_000;

    private final Thread waiter = Thread.currentThread();
    private volatile @Nullable T value;

    @Override
    public void accept(T given) {
        value = given;
        if (!waiter.equals(Thread.currentThread())) {
            LockSupport.unpark(waiter);
        }
    }

    T take() throws InterruptedException {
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
        boolean isInterrupted = false;
        while (value == null) {
            LockSupport.park(this);
            isInterrupted |= Thread.interrupted();
        }
        if (isInterrupted) {
            waiter.interrupt();
        }
    }

    /// Like [#take()], but runs `check`, which may throw, every 25 ms while it waits.
    T take(Runnable check) throws InterruptedException {
        var given = value;
        while (given == null) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            check.run();
            LockSupport.parkNanos(this, CHECK_NANOS);
            given = value;
        }
        return given;
    }
}
