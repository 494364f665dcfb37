package dev.mainstay.sql.txn.lock;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockQueue.Waiter;
import java.util.List;
import java.util.StringJoiner;

/// Chooses the request of a deadlock that fails.
///
/// In PostgreSQL each waiter searches for a cycle once, when its `deadlock_timeout` ends, and fails
/// if it finds one. This class predicts that waiter when the cycle forms, so nobody sleeps. The
/// caller holds the lock table's monitor.
final class DeadlockVictim {
    /// A timeout up to this length counts as over once the wait has begun. The victim then does not
    /// depend on how threads are scheduled.
    private static final long NEGLIGIBLE_MILLIS = 10;

    /// The most members of a cycle that an error lists.
    private static final int SHOWN_MAX = 20;

    private DeadlockVictim() {}

    /// Returns the member of a cycle whose `deadlock_timeout` is the next to end.
    ///
    /// @param closer the request that has just completed the cycle
    static Waiter choose(Waiter closer, List<Waiter> members) {
        if (isMutualUpgrade(closer)) {
            return closer;
        }
        var victim = closer;
        long earliest = LockTable.nanos(closer.owner.deadlockTimeoutMillis);
        for (var member : members) {
            long millis = member.owner.deadlockTimeoutMillis;
            long left = LockTable.nanos(millis) - (closer.sinceNanos - member.sinceNanos);
            boolean isToCome = millis > NEGLIGIBLE_MILLIS && left > 0;
            if (isToCome && left < earliest && !hasOutlasted(member, closer)) {
                victim = member;
                earliest = left;
            }
        }
        return victim;
    }

    /// Whether the closer and another holder of the same table or advisory lock wait for each other
    /// to get a stronger mode. PostgreSQL sees that without a search, and fails the closer.
    private static boolean isMutualUpgrade(Waiter closer) {
        if (closer.request.isRow() || closer.request.isWaitForHolders()) {
            return false;
        }
        var holders = closer.blockingHolders();
        return closer.queue.waiters.stream()
                .filter(other -> !other.request.isWaitForHolders() && holders.contains(other.owner))
                .anyMatch(other -> other.blockingHolders().contains(closer.owner));
    }

    /// Whether the closer's owner was a victim during the member's wait. Its pipelined requests
    /// still arrive until its session hears of the failure, and must not cost a second victim.
    private static boolean hasOutlasted(Waiter member, Waiter closer) {
        var failed = closer.owner.deadlockedAtNanos;
        return failed != null && failed - member.sinceNanos >= 0;
    }

    /// Makes the victim's thread fail. The caller removes the request from its queue.
    ///
    /// @param members the cycle, in which each member waits for the one before it
    static void mark(Waiter victim, List<Waiter> members) {
        var cycle = new StringJoiner("\n");
        int first = members.indexOf(victim);
        assert first >= 0 && !victim.isGranted : victim.request + " does not wait in the cycle";
        for (int i = 0; i < Math.min(members.size(), SHOWN_MAX); i++) {
            var waiter = members.get(Math.floorMod(first - i, members.size()));
            int blocker = members.get(Math.floorMod(first - i - 1, members.size())).owner.session;
            var lock = new LockStatus(waiter.owner.session, waiter.request, 0);
            cycle.add(
                    "Process "
                            + lock.session()
                            + " waits for "
                            + lock.describe(blocker)
                            + "; blocked by process "
                            + blocker
                            + ".");
        }
        victim.cycle = cycle.toString();
        victim.isVictim = true;
        victim.owner.deadlockedAtNanos = System.nanoTime();
    }

    static SqlException error(Waiter victim) {
        return new SqlException(SqlState.T_R_DEADLOCK_DETECTED, "deadlock detected")
                .withDetail(victim.cycle)
                .withHint("See server log for query details.");
    }
}
