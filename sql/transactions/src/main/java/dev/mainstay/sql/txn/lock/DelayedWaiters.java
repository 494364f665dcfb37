package dev.mainstay.sql.txn.lock;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Finds out whether the owners of one node delay the sessions of other nodes.
public final class DelayedWaiters {

    /// An owner that has taken no lock for so long keeps its locks because its client wants to.
    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private DelayedWaiters() {}

    /// Returns whether an active owner of the node blocks another node's request for a row or an
    /// advisory lock, and that request has waited longer than `patience`.
    ///
    /// @param ofNode all owners of the node
    public static boolean exist(LockTable table, Set<LockTable.Owner> ofNode, Duration patience) {
        return table.read(() ->
                table.waitingSessions.values().stream()
                        .anyMatch(waiter -> isDelayed(waiter, ofNode, patience)));
    }

    private static boolean isDelayed(
            LockQueue.Waiter waiter, Set<LockTable.Owner> ofNode, Duration patience) {
        long now = System.nanoTime();
        return now - waiter.sinceNanos > patience.toNanos()
                && !waiter.request.isTable()
                && !ofNode.contains(waiter.owner)
                && waiter.blockingHolders().stream()
                        .anyMatch(one ->
                                ofNode.contains(one) && now - one.grantedNanos < ACTIVE_NANOS);
    }
}
