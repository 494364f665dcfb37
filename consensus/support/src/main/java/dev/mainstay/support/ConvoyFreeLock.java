package dev.mainstay.support;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/// A mutex for state that all sessions share. Its waiters do not depend on each other.
///
/// A plain [ReentrantLock] wakes only its first waiter, and the second one after the first has run.
/// While the processors are busy, each waiter needs tens of milliseconds to get one. So a holder
/// that is preempted once leaves a queue that takes seconds to drain, although the lock is free.
/// Here each waiter also wakes by itself and tries again, at intervals that double.
@SuppressWarnings("serial") // never serialized
public final class ConvoyFreeLock extends ReentrantLock {
    private static final long RETRY_MILLIS_MIN = 1;
    private static final long RETRY_MILLIS_MAX = 256;

    @Override
    public void lock() {
        if (!tryLock()) {
            await();
        }
    }

    private void await() {
        boolean isInterrupted = false;
        boolean isHeld = false;
        for (long millis = RETRY_MILLIS_MIN;
                !isHeld;
                millis = Math.min(2 * millis, RETRY_MILLIS_MAX)) {
            try {
                isHeld = tryLock(millis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException ignored) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
