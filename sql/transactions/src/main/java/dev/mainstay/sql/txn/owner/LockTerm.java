package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.PastGrants;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/// A term in which this node leads: when it may begin to grant locks, which locks of earlier terms
/// it takes over, and the lease of its own sessions. Thread-safe.
final class LockTerm {
    /// How long a new leader keeps the history of its locks.
    private static final Duration HISTORY = Duration.ofMinutes(2);

    /// How long a new leader keeps the rows of loads that it does not know, if a member was late to
    /// reclaim its locks.
    private static final Duration LATE_LOADS = Duration.ofSeconds(15);

    private static final Duration POLL = Duration.ofMillis(10);

    final long number;
    final LockLease lease;
    final Deadline historyEnd = Deadline.in(HISTORY);

    /// Opens once the members have reclaimed their locks.
    final CountDownLatch grace;

    private final ReplicatedStore store;

    /// The term of the previous leader; 0 if unknown.
    private final long previous;

    /// Whether a session may still rely on an advisory lock that this leader does not know.
    /// Volatile, like the next field: written by the thread of the grace period.
    private volatile boolean hasOlderLeases;

    private volatile Deadline lateLoadsEnd = Deadline.now();

    /// Volatile: written by any caller of [#renewLease]. A lost update costs one more renewal.
    private volatile Deadline nextRenewal;

    /// The renewals since the last one that a majority has confirmed.
    private final AtomicLong unconfirmed = new AtomicLong();

    /// @param number [LockTable#EVERY_TERM] for node-local locks, which wait for nobody
    LockTerm(long number, ReplicatedStore store) {
        this.number = number;
        this.store = store;
        boolean isLocal = number == LockTable.EVERY_TERM;
        var peers = store.lockPeers();
        lease = new LockLease(peers::nanoTime, () -> isLocal || peers.isOnlyVoter());
        nextRenewal = new Deadline(peers.nanoTime());
        previous = isLocal ? 0 : store.termBefore(number);
        assert isLocal || previous < number : "term " + number + " follows " + previous;
        grace = new CountDownLatch(isLocal ? 0 : 1);
        hasOlderLeases = !isLocal;
    }

    /// Lets the members reclaim their locks, and then waits for the leases of those that have not.
    void runGracePeriod(LocalLockOwners own) {
        assert grace.getCount() == 1 : "term " + number + " grants locks before its grace period";
        var leasesEnd = Deadline.in(LockLease.WAIT);
        try {
            if (!store.awaitReclaims(number)) {
                lateLoadsEnd = Deadline.in(LATE_LOADS);
            }
            own.reclaimAll();
        } finally {
            grace.countDown();
        }
        store.lockPeers().awaitOlderLeases(number, leasesEnd);
        var _ =
                leasesEnd.awaitUninterruptibly(
                        POLL, () -> isOver() || own.hasLeftTermsBefore(number));
        hasOlderLeases = false;
    }

    boolean isOver() {
        return number != LockTable.EVERY_TERM && store.term() != number;
    }

    boolean holdsBack(LockRequest request) {
        return grace.getCount() > 0 || (request.isAdvisory() && hasOlderLeases);
    }

    boolean awaitsLateLoads() {
        return !lateLoadsEnd.hasPassed();
    }

    /// Returns whether no earlier leader has revoked these locks, or granted a conflicting one.
    boolean wereKept(LockOwner.Tenure former, Map<Key, Integer> locks, LockTable table) {
        var id = former.lease();
        // The status is read first, because the log may forget it between the two calls.
        if (id != null
                && (store.status(id) != null
                        || !store.remembersOutcomesSince(former.confirmed()))) {
            return false;
        }
        long missed = previous;
        while (missed > former.term() && pastGrants(missed, locks, table) == PastGrants.NONE) {
            missed = store.termBefore(missed);
        }
        return missed == former.term();
    }

    private PastGrants pastGrants(long term, Map<Key, Integer> locks, LockTable table) {
        assert term < number : "term " + term + " is not before " + number;
        var own = table.pastGrants(term, locks);
        return own == PastGrants.UNKNOWN ? store.lockPeers().pastGrants(term, locks) : own;
    }

    /// Renews the lease if that is due, and ends it early if this node is cut off. Never blocks.
    ///
    /// @param isHandingOver whether a switchover explains why no majority confirms the term
    void renewLease(boolean isHandingOver) {
        var peers = store.lockPeers();
        long now = peers.nanoTime();
        if (!nextRenewal.hasPassedAt(now)) {
            return;
        }
        nextRenewal = new Deadline(now + LockLease.RENEWAL.toNanos());
        if (!isHandingOver
                && !peers.followsAnother()
                && unconfirmed.incrementAndGet() == LockLease.UNCONFIRMED_MAX) {
            lease.expire();
        }
        var _ = confirm();
    }

    /// Renews the lease now. Completes with false if this node may no longer lead.
    CompletableFuture<Boolean> confirm() {
        if (number == LockTable.EVERY_TERM) {
            return CompletableFuture.completedFuture(true);
        }
        var renewal = lease.beginRenewal();
        return store.lockPeers()
                .confirmTerm(number)
                .thenApply(isConfirmed -> {
                    if (isConfirmed) {
                        unconfirmed.set(0);
                        renewal.run();
                    }
                    return isConfirmed;
                });
    }
}
