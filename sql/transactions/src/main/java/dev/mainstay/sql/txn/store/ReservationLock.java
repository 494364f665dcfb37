package dev.mainstay.sql.txn.store;

import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.error.WaitEvent;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// A reentrant mutex whose holder may wait for the log, as when it reserves a block of numbers.
/// Behind a monitor, the other sessions could not be cancelled, and would wait for a missing leader
/// one after another. Thread-safe.
public final class ReservationLock {
    private final ReplicatedStore store;
    private final ReentrantLock mutex = new ReentrantLock();

    /// How often a holder has found no leader.
    private final AtomicLong failures = new AtomicLong();

    public ReservationLock(ReplicatedStore store) {
        this.store = store;
    }

    /// Runs work under the mutex. Fails with 57P03 after the store's timeout, if a holder has found
    /// no leader meanwhile.
    public <T> T call(Supplier<T> work) {
        if (!mutex.tryLock()) {
            awaitMutex();
        }
        try {
            return work.get();
        } catch (SqlException e) {
            if (e.state() == SqlState.CANNOT_CONNECT_NOW) {
                failures.incrementAndGet();
            }
            throw e;
        } finally {
            mutex.unlock();
        }
    }

    public void run(Runnable work) {
        var _ =
                call(() -> {
                    work.run();
                    return work;
                });
    }

    private void awaitMutex() {
        long before = failures.get();
        while (!ClusterWait.of(WaitEvent.WAL_WRITE, store.timeout())
                .until(nanos -> mutex.tryLock(nanos, TimeUnit.NANOSECONDS))) {
            if (failures.get() != before) {
                throw StatementErrors.noLeader().withDetail("No new numbers can be reserved.");
            }
        }
    }
}
