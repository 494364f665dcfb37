package dev.mainstay.sql.txn.lock;

import dev.mainstay.sql.txn.lock.LockTable.Owner;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/// The holders of one key and the requests that wait for it, in order. Guarded by the monitor of
/// its [LockTable].
final class LockQueue {
    final Key key;

    /// The set of modes that each owner holds.
    final Map<Owner, Integer> holders = new HashMap<>(2);

    final List<Waiter> waiters = new ArrayList<>(0);

    /// Lets the next writer have the row before its holders release it.
    EarlyGrants.@Nullable Offer offer;

    /// A superset of the held modes. It saves a scan of the many holders of a busy table.
    private int granted;

    /// A request that is not granted yet.
    static final class Waiter {
        final Owner owner;
        LockRequest request;
        LockQueue queue;
        final Condition wakeUp;
        final long sinceMillis = System.currentTimeMillis();
        final long sinceNanos = System.nanoTime();

        /// When the request was first made, perhaps to a former leader.
        final long askedNanos;

        boolean isGranted;

        /// Whether the request was taken from the queue to break a deadlock.
        boolean isVictim;

        /// Describes the deadlock of a victim.
        String cycle = "";

        /// The owners for which a [LockRequest#isWaitForHolders] waits; null for other requests.
        private @Nullable List<Owner> awaited;

        /// Made when a request first overtakes this one.
        private @Nullable StarvationGuard guard;

        /// The starving request for the row, which this one lets go first.
        @Nullable Waiter yieldsTo;

        Waiter(Owner owner, LockRequest request, LockQueue queue, Condition wakeUp) {
            this.owner = owner;
            this.request = request;
            this.queue = queue;
            this.wakeUp = wakeUp;
            askedNanos = Objects.requireNonNullElse(owner.firstAskedNanos, sinceNanos);
            awaited = request.isWaitForHolders() ? blockingHolders() : null;
        }

        boolean isWaiting() {
            return equals(owner.waiting);
        }

        boolean waitsIn(LockQueue expected) {
            return isWaiting() && !isGranted && !isVictim && queue.equals(expected);
        }

        /// Moves this request to another key, ahead of the requests that were made later.
        void moveTo(LockQueue next) {
            assert isWaiting() && awaited == null : request + " cannot follow a row to " + next.key;
            queue.waiters.remove(this);
            next.waiters.add(next.positionByAge(askedNanos), this);
            queue = next;
            request = new LockRequest(next.key, request.mode());
        }

        LockStatus status() {
            return new LockStatus(owner.session, request, sinceMillis);
        }

        /// Returns the sessions that hold the lock, or are ahead of this request in the queue.
        List<Integer> blockingSessions() {
            var found = new LinkedHashSet<Integer>();
            blockingHolders().forEach(holder -> found.add(holder.session));
            blockingWaiters().forEach(other -> found.add(other.owner.session));
            found.remove(0);
            return List.copyOf(found);
        }

        /// Returns the other owners that hold a conflicting mode.
        List<Owner> blockingHolders() {
            var found = new ArrayList<Owner>();
            queue.holders.forEach((other, modes) -> {
                if ((modes & request.conflicts()) != 0 && !other.equals(owner)) {
                    found.add(other);
                }
            });
            if (awaited != null) {
                found.retainAll(awaited);
            }
            return found;
        }

        /// Returns the conflicting requests ahead of this one in the queue.
        List<Waiter> blockingWaiters() {
            if (awaited != null) {
                return List.of();
            }
            return queue.waiters.subList(0, queue.waiters.indexOf(this)).stream()
                    .filter(other -> (request.conflicts() & other.request.bit()) != 0)
                    .toList();
        }

        /// Returns the requests that must be granted before this one.
        List<Waiter> predecessors() {
            if (!request.isRow()) {
                return blockingWaiters();
            }
            return isYielding() ? List.of(Objects.requireNonNull(yieldsTo)) : List.of();
        }

        boolean isYielding() {
            return yieldsTo != null && yieldsTo.isWaiting() && yieldsTo.queue.equals(queue);
        }

        /// Returns how much longer this request lets [#yieldsTo] go first.
        long yieldNanos() {
            return yieldsTo == null || yieldsTo.guard == null
                    ? Long.MAX_VALUE
                    : yieldsTo.guard.nanosLeft();
        }

        private boolean holdsBack() {
            var holders = blockingHolders();
            if (guard == null) {
                guard = new StarvationGuard(holders);
            }
            return guard.holdsBack(holders);
        }
    }

    LockQueue(Key key) {
        this.key = key;
    }

    void add(Owner owner, int modes) {
        assert !LockRequest.isAdvisory(key) || isFree(owner, LockRequest.conflicts(key, modes))
                : "the advisory lock "
                        + key
                        + " gets the modes "
                        + modes
                        + " beside "
                        + holders.values();
        holders.merge(owner, modes, (a, b) -> a | b);
        granted |= modes;
    }

    /// Adds the waiting requests to a list, and the held locks unless they are on a row.
    void listInto(List<LockStatus> shown) {
        if (!LockRequest.isRow(key)) {
            holders.forEach((owner, modes) -> LockStatus.addHeld(shown, owner.session, key, modes));
        }
        waiters.forEach(waiter -> shown.add(waiter.status()));
    }

    /// Whether no other owner holds any of the modes `conflicts`.
    boolean isFree(Owner owner, int conflicts) {
        if ((granted & conflicts) == 0) {
            return true;
        }
        int all = 0;
        for (var holder : holders.entrySet()) {
            if ((holder.getValue() & conflicts) != 0 && !holder.getKey().equals(owner)) {
                return false;
            }
            all |= holder.getValue();
        }
        granted = all;
        return true;
    }

    /// Returns where a new request of this owner joins the queue. As in PostgreSQL, it goes ahead
    /// of the first request that already waits for the owner, else last. Requests for a row are in
    /// the order of their age: they never block each other, so their order only decides whose turn
    /// is next.
    int positionFor(Owner owner) {
        if (owner.firstAskedNanos != null && LockRequest.isRow(key)) {
            return positionByAge(owner.firstAskedNanos);
        }
        int held = waiters.isEmpty() || LockRequest.isRow(key) ? 0 : holders.getOrDefault(owner, 0);
        for (int i = 0; held != 0 && i < waiters.size(); i++) {
            if ((waiters.get(i).request.conflicts() & held) != 0) {
                return i;
            }
        }
        return waiters.size();
    }

    private int positionByAge(long askedNanos) {
        return (int)
                waiters.stream().takeWhile(other -> other.askedNanos - askedNanos <= 0).count();
    }

    /// Returns the starving waiter that a request for a free row must not overtake, or null. An
    /// owner that has locked the row already is never held back.
    @Nullable Waiter starvedBy(Owner owner, LockRequest request) {
        if (waiters.isEmpty() || holders.containsKey(owner)) {
            return null;
        }
        for (var waiter : waiters) {
            if ((waiter.request.conflicts() & request.bit()) != 0 && waiter.holdsBack()) {
                return waiter;
            }
        }
        return null;
    }

    /// Whether one of the first `count` requests wants any of the modes `conflicts`.
    boolean isWanted(int count, int conflicts) {
        for (int i = 0; i < count; i++) {
            if ((waiters.get(i).request.bit() & conflicts) != 0) {
                return true;
            }
        }
        return false;
    }
}
