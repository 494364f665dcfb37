package dev.mainstay.sql.txn.lock;

import dev.mainstay.sql.txn.lock.LockQueue.Waiter;
import dev.mainstay.sql.txn.lock.LockTable.Owner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Searches for a cycle of waiting sessions through one request, as PostgreSQL's `deadlock.c` does.
///
/// A request waits for the holders of conflicting modes (a hard edge) and for conflicting requests
/// ahead of it in the queue (a soft edge). A cycle with a soft edge is broken by letting the later
/// request go first. The caller holds the lock table's monitor.
final class DeadlockDetector {
    /// A cycle that was found.
    ///
    /// @param soft its last soft edge; null if all edges are hard
    record Cycle(List<Waiter> members, @Nullable SoftEdge soft) {}

    record SoftEdge(Waiter later, Waiter earlier) {}

    private record Step(Waiter waiter, @Nullable SoftEdge soft, @Nullable Step previous) {
        List<Waiter> path() {
            var waiters = new ArrayList<Waiter>();
            for (var step = this; step != null; step = step.previous) {
                waiters.add(step.waiter);
            }
            return waiters;
        }
    }

    private final Waiter start;
    private final Function<Owner, @Nullable Waiter> waitOf;
    private final Set<Waiter> seen = new HashSet<>();

    /// The requests all of whose predecessors were found as those of a later request. Listing them
    /// again would make the search quadratic in the length of a queue.
    private final Set<Waiter> covered = new HashSet<>();

    private final ArrayDeque<Step> open = new ArrayDeque<>();

    private DeadlockDetector(Waiter start, Function<Owner, @Nullable Waiter> waitOf) {
        this.start = start;
        this.waitOf = waitOf;
    }

    /// Returns a cycle, or null. Prefers a cycle of hard edges, which no reordering of queues can
    /// break.
    ///
    /// @param waitOf returns the request that an owner's session waits for
    static @Nullable Cycle find(Waiter start, Function<Owner, @Nullable Waiter> waitOf) {
        var hard = new DeadlockDetector(start, waitOf).search(false);
        return hard != null ? hard : new DeadlockDetector(start, waitOf).search(true);
    }

    private @Nullable Cycle search(boolean followsSoft) {
        open.add(new Step(start, null, null));
        while (!open.isEmpty()) {
            var step = open.remove();
            for (var holder : step.waiter.blockingHolders()) {
                if (isBack(waitOf.apply(holder), step.soft, step)) {
                    return new Cycle(step.path(), step.soft);
                }
            }
            if (followsSoft && !covered.contains(step.waiter)) {
                int conflicts = step.waiter.request.conflicts();
                // The last request comes first, because it may cover all the others.
                for (var earlier : step.waiter.predecessors().reversed()) {
                    if (!earlier.request.isRow()
                            && (earlier.request.conflicts() & ~conflicts) == 0) {
                        covered.add(earlier);
                    }
                    var soft = new SoftEdge(step.waiter, earlier);
                    if (isBack(earlier, soft, step)) {
                        return new Cycle(step.path(), soft);
                    }
                }
            }
        }
        return null;
    }

    private boolean isBack(@Nullable Waiter next, @Nullable SoftEdge soft, Step from) {
        if (next != null && seen.add(next)) {
            open.add(new Step(next, soft, from));
        }
        return start.equals(next);
    }
}
