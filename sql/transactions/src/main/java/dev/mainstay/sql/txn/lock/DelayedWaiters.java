package dev.mainstay.sql.txn.lock;

import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Protects the waiters of other nodes from the owners of a slow or silent node.
public final class DelayedWaiters {

    /// An owner that has taken no lock for so long keeps its locks because its client wants to.
    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private DelayedWaiters() {}

    /// @param slow all owners of the node
    /// @param isBehind whether the node lags now. If not, only an owner counts that got a lock
    ///   during the wait
    public static boolean exist(
            LockTable table, Set<LockTable.Owner> slow, boolean isBehind, Duration tolerated) {
        return table.read(() ->
                table.waitingSessions.values().stream()
                        .anyMatch(waiter -> isDelayed(waiter, slow, isBehind, tolerated)));
    }

    /// Lets all present waiters for a row go before these owners. Waiters for a row never block
    /// each other, so no deadlock comes of it.
    public static void letPass(LockTable table, Collection<LockTable.Owner> silent) {
        table.change(() -> {
            for (var owner : silent) {
                var waiter = owner.waiting;
                if (waiter != null
                        && waiter.request.isRow()
                        && waiter.queue.waiters.remove(waiter)) {
                    waiter.queue.waiters.add(waiter);
                }
            }
        });
    }

    private static boolean isDelayed(
            LockQueue.Waiter waiter,
            Set<LockTable.Owner> slow,
            boolean isBehind,
            Duration tolerated) {
        long now = System.nanoTime();
        long waited = now - waiter.sinceNanos;
        long recent = isBehind ? ACTIVE_NANOS : Math.min(waited, ACTIVE_NANOS);
        return waited > tolerated.toNanos()
                && !waiter.request.isTable()
                && !slow.contains(waiter.owner)
                && waiter.blockingHolders().stream()
                        .anyMatch(one -> slow.contains(one) && now - one.grantedNanos < recent);
    }
}
