package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Threads;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the locks of one [OwnedLocks] at whichever node leads.
///
/// When the leader changes, the locks are reclaimed from the next leader. If that fails they are
/// forfeited, and [#checkKept] throws from then on.
///
/// The session's thread records and releases locks. Other threads cancel waits, list the locks and
/// reclaim them. `held` and `owner` change only under `mutex`, which is never held during a wait
/// for a lock.
final class LockKeeper {
    private final LocalLockOwners owners;
    private final int session;
    private final boolean isOnNode;
    private final ReentrantLock mutex = new ReentrantLock();
    private final AtomicBoolean isRecovering = new AtomicBoolean();
    private final HeldLocks held;

    /// The commit with which a remote leader releases the locks. Volatile: written by the session's
    /// thread.
    volatile @Nullable TxnId releasingCommit;

    /// The id of the load if the transaction stores rows ahead of its commit, else 0.
    long announced;

    /// When the first request was made, by [System#nanoTime]; null before. The session's thread
    /// only, like the next field.
    @Nullable Long firstAsked;

    /// The [#firstAsked] of the transaction that this one probably retries, or null.
    @Nullable Long retriedSince;

    /// The last LSN at which [#isBehindLog] found the tenure intact. The session's thread only.
    private long checkedLsn = -1;

    /// Volatile, like the next two: written under `mutex` or by a canceller, read by any thread.
    private volatile @Nullable LockOwner owner;

    private volatile LockLoss loss = LockLoss.NONE;

    private volatile boolean isCancelled;

    /// Whether an advisory lock was granted since the last release. Volatile: the session's thread
    /// writes it before [#record] checks the grant's term.
    volatile boolean hasAdvisory;

    /// The owner through which spilled locks are being reclaimed, once it has reserved them.
    private volatile @Nullable LockOwner reserver;

    LockKeeper(LocalLockOwners owners, int session, boolean isOnNode, HeldLocks held) {
        this.owners = owners;
        this.session = session;
        this.isOnNode = isOnNode;
        this.held = held;
    }

    /// Returns the last owner, which may be lost, or null before the first request.
    @Nullable LockOwner owner() {
        return owner;
    }

    void cancel() {
        isCancelled = true;
        var present = owner;
        if (present != null) {
            present.cancel();
        }
    }

    void resume() {
        if (isCancelled) {
            isCancelled = false;
            var present = owner;
            if (present != null) {
                present.resume();
            }
        }
    }

    /// Repeats `work` until a leader has served it. Fails with 57P03 if no leader does for ten
    /// seconds.
    <T> T atLeader(Function<LockOwner, T> work) {
        var retry = new LeaderRetry();
        long began = retriedSince != null ? retriedSince : System.nanoTime();
        if (firstAsked == null) {
            firstAsked = began;
        }
        for (boolean isRepeated = false; ; isRepeated = true) {
            try {
                var present = currentOwner();
                present.setFirstAsked(isRepeated || retriedSince != null ? began : null);
                return work.apply(present);
            } catch (LostException _) {
                retry.pause(isCancelled);
            }
        }
    }

    void reduce(Map<Key, Integer> kept) {
        mutex.lock();
        try {
            var forgotten = held.reduce(kept);
            var present = owner;
            if (present != null && !forgotten.isEmpty()) {
                present.reduce(forgotten);
            }
        } catch (LostException _) {
            // The reclaim at the next leader names only what is still held.
        } finally {
            mutex.unlock();
        }
    }

    /// Records granted locks. A grant from a leader that has been lost since does not count,
    /// because a reclaim may have missed it.
    void record(LockOwner granter, List<LockRequest> requests) {
        mutex.lock();
        try {
            if (!granter.equals(owner)
                    || granter.isLost()
                    || !owners.acceptsGrantsOf(granter.tenure().term())) {
                throw new LostException();
            }
            for (var request : requests) {
                assert hasAdvisory || !request.isAdvisory() : "no lease limits " + request;
                held.add(request);
            }
        } finally {
            mutex.unlock();
        }
    }

    boolean hasLost() {
        return loss != LockLoss.NONE || hasExpired();
    }

    private boolean hasExpired() {
        var present = advisoryOwner();
        return present != null && !present.lease().isValid() && held.size() > 0;
    }

    /// Returns the owner if it was granted an advisory lock. Any thread.
    @Nullable LockOwner advisoryOwner() {
        return hasAdvisory ? owner : null;
    }

    /// Whether the session believes in an advisory lock that the leader of `term` does not know.
    /// Any thread.
    boolean reliesOnTermBefore(long term) {
        var present = advisoryOwner();
        return !isOnNode
                && present != null
                && (present.tenure().term() < term || loss != LockLoss.NONE);
    }

    /// Throws 40001 if locks were forfeited.
    ///
    /// @param needsReadLocks if false, the loss of read locks is ignored
    void checkKept(boolean needsReadLocks) {
        (hasExpired() ? LockLoss.OTHERS : loss).check(needsReadLocks);
    }

    /// Returns whether this node has applied entries of a leader that may not know of the locks.
    /// Throws 40001 if the applied log shows that they were revoked.
    boolean isBehindLog(boolean needsReadLocks) {
        var present = owner;
        if (present == null) {
            return false;
        }
        var store = owners.store;
        long lsn = store.lsn();
        if (lsn == checkedLsn) {
            return false;
        }
        var tenure = present.tenure();
        var lease = tenure.lease();
        boolean isRevoked = lease != null && store.status(lease) != null;
        if (!isRevoked && store.appliedTerm() <= tenure.term()) {
            checkedLsn = lsn;
            return false;
        }
        if (held.hasOnlyReadLocks() && (!needsReadLocks || held.size() == 0)) {
            return false;
        }
        if (isRevoked) {
            throw LockLoss.error();
        }
        return true;
    }

    LockOwner currentOwner() {
        var present = owner;
        while (present == null || present.isLost()) {
            moveFrom(present);
            present = owner;
            if (present != null && present.isLost()) {
                throw new LostException();
            }
        }
        return present;
    }

    /// Replaces a lost owner by one at the current leader, unless another thread already has.
    private void moveFrom(@Nullable LockOwner former) {
        // The former leader may have passed the locks of a committed transaction on.
        var commit = releasingCommit;
        boolean isCommitted = commit != null && owners.hasCommitted(commit);
        var next = owners.open(session, isOnNode);
        if (former != null) {
            // This also keeps the wait for an unreachable leader outside the mutex.
            next.requireLease();
        }
        mutex.lock();
        try {
            if (Objects.equals(former, owner)) {
                if (former == null) {
                    owners.add(this);
                } else if (!isCommitted) {
                    reclaim(former, next);
                }
                owner = next;
                if (isCancelled) {
                    next.cancel();
                }
            }
        } finally {
            boolean isUsed = next.equals(owner);
            reserver = null;
            mutex.unlock();
            var unused = isUsed ? former : next;
            if (unused != null) {
                unused.release();
            }
        }
    }

    private void reclaim(LockOwner former, LockOwner next) {
        // The load comes first, because the leader waits for spilled locks only until they are
        // reserved.
        if (announced != 0) {
            next.guard(announced);
        }
        if (!held.reclaim(former.tenure(), next, () -> reserver = next)) {
            loss = loss.and(held);
            held.clear();
        }
    }

    /// Whether a reclaim is running that needs no grace period any more. Any thread.
    boolean hasReserved() {
        var next = reserver;
        return next != null && !next.isLost();
    }

    /// Starts to reclaim the locks in the background if their leader is lost. Any thread.
    void followLeader() {
        var present = owner;
        if (present != null && present.isLost() && isRecovering.compareAndSet(false, true)) {
            Threads.virtual("sql-locks").start(this::recoverInBackground);
        }
    }

    private void recoverInBackground() {
        try {
            recover();
        } finally {
            isRecovering.set(false);
        }
    }

    /// Tries once to reclaim the locks if their leader is lost. Any thread.
    void recover() {
        var present = owner;
        try {
            if (present != null && present.isLost()) {
                moveFrom(present);
            }
        } catch (LostException | SqlException _) {
            // No leader responds yet; the next attempt follows soon.
        }
    }

    /// Adds the held table and advisory locks and the awaited lock to a list. Any thread.
    void listInto(List<LockStatus> shown) {
        if (session != 0) {
            held.listInto(shown, session);
            var present = owner;
            var awaited = present == null ? null : present.awaited();
            if (awaited != null) {
                shown.add(awaited);
            }
        }
    }

    /// Gives the owner away, so that its locks are no longer reclaimed.
    @Nullable LockOwner leave() {
        if (owner == null) {
            return null;
        }
        mutex.lock();
        try {
            var present = owner;
            owner = null;
            owners.remove(this);
            return present;
        } finally {
            mutex.unlock();
        }
    }

    void takeBack(LockOwner detached) {
        assert owner == null : "session " + session + " has taken locks while it was detached";
        owner = detached;
        owners.add(this);
    }

    void release() {
        hasAdvisory = false;
        var present = leave();
        if (present != null) {
            present.release();
        }
        held.clear();
        held.forgetMarks();
        releasingCommit = null;
        loss = LockLoss.NONE;
    }
}
