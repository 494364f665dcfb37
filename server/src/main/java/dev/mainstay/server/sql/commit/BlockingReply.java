package dev.mainstay.server.sql.commit;

import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One answer for the thread that has made this and waits for it; given once, on any thread. A
/// queue for it would cost two locks, and each statement waits at least once.
final class BlockingReply<T> implements Consumer<T> {

    private static final long CHECK_NANOS = 25_000_000;

    private final Thread waiter = Thread.currentThread();
    private volatile @Nullable T value;

    @Override
    public void accept(T given) {
        value = given;
        LockSupport.unpark(waiter);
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

    /// As [#take()], but `check` may throw now and then while there is no answer.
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
