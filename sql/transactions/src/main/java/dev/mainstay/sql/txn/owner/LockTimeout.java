package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.txn.lock.LockTable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies `lock_timeout` to each [ClusterWait] of a request for locks: for a leader, for its
/// reply, and for the last holder's commit. These waits may always take a second, so that a
/// switchover fails no statement. The leader times the wait in its lock table exactly. One thread.
final class LockTimeout implements ClusterWait.Waiter {
    private static final long NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    /// The most that the time between two checks counts, so that a pause of this process fails
    /// nobody.
    private static final long STEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private final long limitNanos;
    private final boolean isForEachWait;
    private ClusterWait.Waiter session = _ -> null;
    private long checkedNanos = System.nanoTime();
    private long waitedNanos;

    private LockTimeout(long timeoutNanos, boolean isForEachWait) {
        limitNanos = Math.max(timeoutNanos, NANOS_MIN);
        this.isForEachWait = isForEachWait;
    }

    /// @param timeoutNanos 0 for no limit
    /// @param isForEachWait whether each wait is for another lock, and so gets the full time
    static <T> T run(long timeoutNanos, boolean isForEachWait, Supplier<T> request) {
        if (timeoutNanos == 0) {
            return request.get();
        }
        var timeout = new LockTimeout(timeoutNanos, isForEachWait);
        timeout.session = ClusterWait.setWaiter(timeout);
        try {
            return request.get();
        } finally {
            var _ = ClusterWait.setWaiter(timeout.session);
        }
    }

    @Override
    public @Nullable WaitEvent show(@Nullable WaitEvent event) {
        if (isForEachWait) {
            waitedNanos = 0;
        }
        return session.show(event);
    }

    @Override
    public void checkWait() {
        session.checkWait();
        long now = System.nanoTime();
        waitedNanos += Math.min(now - checkedNanos, STEP_NANOS_MAX);
        checkedNanos = now;
        if (waitedNanos > limitNanos && !Interrupts.areHeld()) {
            throw LockTable.timedOut();
        }
    }
}
