package dev.mainstay.sql.txn.lock;

import dev.mainstay.sql.txn.lock.LockTable.Owner;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Ends the wait of one request for a row that an endless stream of sharers would starve, such as a
/// DELETE of a parent that keeps getting children. Guarded by the monitor of its [LockTable].
///
/// As in PostgreSQL, a request for a row overtakes the waiters if it conflicts with no holder. A
/// strict queue would stop all inserts of children for as long as one idle sharer stays. So new
/// requests are held back only when the waiter is blocked by overtakers alone, and only for a
/// limited time. If the overtakers outlast that time, nobody is held back again until they are
/// gone, and the next limit is twice as long.
final class StarvationGuard {
    private static final int OVERTAKERS_MAX = 16;

    /// The holders that must be gone before overtakers count.
    private List<Owner> earlierHolders;

    private int overtakers;
    private Duration limit = Duration.ofSeconds(1);
    private Deadline deadline = Deadline.now();

    StarvationGuard(List<Owner> holders) {
        earlierHolders = holders;
    }

    /// Counts a request that would overtake the waiter. Returns whether it must wait instead.
    ///
    /// @param holders the owners that block the waiter now
    boolean holdsBack(List<Owner> holders) {
        if (overtakers > OVERTAKERS_MAX && deadline.hasPassed()) {
            earlierHolders = holders;
            overtakers = 0;
            limit = limit.multipliedBy(2);
        }
        if (overtakers <= OVERTAKERS_MAX
                && Collections.disjoint(earlierHolders, holders)
                && ++overtakers > OVERTAKERS_MAX) {
            deadline = Deadline.in(limit);
        }
        return overtakers > OVERTAKERS_MAX;
    }

    /// Returns how much longer requests are held back.
    long nanosLeft() {
        return deadline.remainingNanos();
    }
}
