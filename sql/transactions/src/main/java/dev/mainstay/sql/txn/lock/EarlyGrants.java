package dev.mainstay.sql.txn.lock;

import dev.mainstay.sql.txn.lock.LockQueue.Waiter;
import dev.mainstay.sql.txn.lock.LockTable.Owner;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The lock table's part in early lock release. Thread-safe.
///
/// An owner with a [QueuedCommit] remains a holder of its rows, and leaves an [Offer] in each row's
/// queue. One request that accepts offers takes the offer, and becomes a further holder. Every
/// other request waits for all holders, as it would without offers. An offer is only for owners of
/// the same node and stream, because no other node learns how the commit's transaction ends.
///
/// The invariant: the owner of an offer is the last writer that was granted the row.
public final class EarlyGrants {

    /// Lets one writer have a row beside the holders whose commits are queued.
    record Offer(Owner owner, QueuedCommit commit) {}

    private EarlyGrants() {}

    /// Offers the rows of an owner's commit to their next writers.
    public static void offer(LockTable table, Owner owner, QueuedCommit commit) {
        var offer = new Offer(owner, commit);
        table.change(() -> {
            for (var key : commit.keys()) {
                var queue = table.completeQueue(key);
                if (queue.holders.containsKey(owner)) {
                    assert (queue.holders.get(owner) & LockRequest.WRITE_MODES) != 0
                            : commit.id() + " offers " + key + " without a write lock";
                    queue.offer = offer;
                }
                table.wake(queue);
            }
        });
    }

    /// Runs one request of an owner, which accepts an offer. Returns the commit that has made the
    /// offer, or null if the row was free.
    public static @Nullable QueuedCommit accept(Owner owner, Runnable request) {
        assert !owner.acceptsOffer : "session " + owner.session + " runs two requests at once";
        owner.acceptsOffer = true;
        try {
            request.run();
            return owner.predecessor;
        } finally {
            owner.acceptsOffer = false;
            owner.predecessor = null;
        }
    }

    /// Whether an owner that reclaims a row has shared the row with all its conflicting holders. A
    /// leader never takes a lock from its own sessions, and takes those of another node only
    /// together with their lease. So two owners with the same lease, or without one, have the same
    /// row only through offers. Call it under the table's monitor.
    static boolean wasShared(LockQueue queue, Owner owner, int conflicts) {
        return LockRequest.isRow(queue.key)
                && queue.holders.entrySet().stream()
                        .filter(holder -> (holder.getValue() & conflicts) != 0)
                        .allMatch(holder -> hadSameLease(owner, holder.getKey()));
    }

    private static boolean hadSameLease(Owner one, Owner other) {
        return one.former != null
                && other.former != null
                && Objects.equals(one.former.lease(), other.former.lease());
    }

    /// Takes a queue's offer for a request, which the caller must then grant. Only the first
    /// request of a queue gets an offer: a chain of early writers would starve the other requests.
    /// Call it under the table's monitor.
    ///
    /// @param waiter null for a request that has not joined the queue
    static boolean takeOffer(LockQueue queue, Owner owner, @Nullable Waiter waiter) {
        var offer = queue.offer;
        if (offer == null
                || !owner.acceptsOffer
                || !Objects.equals(owner.stream, offer.owner.stream)
                || !(queue.waiters.isEmpty() || queue.waiters.getFirst().equals(waiter))
                || !queue.holders.containsKey(offer.owner)
                || !offer.commit.isUndoubted()) {
            return false;
        }
        assert LockRequest.isRow(queue.key) : queue.key + " is released early, but is no row";
        assert owner.predecessor == null : "a request takes a second offer, for " + queue.key;
        queue.offer = null;
        owner.predecessor = offer.commit;
        return true;
    }
}
