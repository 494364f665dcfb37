package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/// Lets the running writers finish before a planned change of leader. New writers wait for the next
/// leader. Then commits are held back too, so that none is in flight when the term changes.
/// Thread-safe.
final class SwitchoverDrain {
    private static final Duration POLL = Duration.ofMillis(1);

    /// A transaction that neither takes nor releases a lock for this long is assumed to wait for
    /// its client.
    private static final Duration STILL = Duration.ofMillis(200);

    private enum Phase {
        NONE,
        /// Transactions that have not begun to write wait.
        DRAINING,
        /// Commits that call [LeaderLockOwner#guard] wait too.
        SEALED
    }

    private final ReplicatedStore store;
    private final LockTable table;

    /// The number of owners that have begun to write to the log.
    private final AtomicInteger committing = new AtomicInteger();

    /// Volatile: written by the thread that hands the leadership over.
    private volatile Phase phase = Phase.NONE;

    SwitchoverDrain(ReplicatedStore store, LockTable table) {
        this.store = store;
        this.table = table;
    }

    /// Waits for the writers until `end`, unless they wait for their clients, and then for the
    /// commits. Returns the action that lets all go on.
    Runnable run(Deadline end) {
        phase = Phase.DRAINING;
        for (long held = table.rowLocks(); held > 0 && !end.hasPassed(); held = table.rowLocks()) {
            long before = held;
            if (!awaitUntil(Deadline.in(STILL).earlier(end), () -> table.rowLocks() != before)) {
                break;
            }
        }
        phase = Phase.SEALED;
        var _ = awaitUntil(Deadline.in(STILL), () -> committing.get() == 0);
        return () -> phase = Phase.NONE;
    }

    /// Waits for a condition. Returns false at the deadline, or if another node leads.
    private boolean awaitUntil(Deadline end, BooleanSupplier condition) {
        return end.awaitUninterruptibly(POLL, () -> store.term() == 0 || condition.getAsBoolean())
                && store.term() != 0;
    }

    boolean isUnderWay() {
        return phase != Phase.NONE;
    }

    boolean isSealed() {
        return phase == Phase.SEALED;
    }

    /// Counts an owner's commit, unless commits are held back. The count comes before the check, so
    /// that [#run] cannot miss the commit.
    ///
    /// @param isCounted belongs to the owner, which counts only once
    boolean tryBeginCommit(AtomicBoolean isCounted) {
        if (isCounted.compareAndSet(false, true)) {
            committing.incrementAndGet();
        }
        if (!isSealed()) {
            return true;
        }
        endCommit(isCounted);
        return false;
    }

    void endCommit(AtomicBoolean isCounted) {
        if (isCounted.compareAndSet(true, false)) {
            committing.decrementAndGet();
        }
    }
}
