package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.txn.lock.EarlyGrants;
import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.QueuedCommit;
import dev.mainstay.sql.txn.lock.RowPosition;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// An owner in the lock table of [LeaderLocks], for a session of this node or of another one.
public final class LeaderLockOwner implements LockOwner {
    /// The polling interval of blocked writers. It is long because all of them poll while the
    /// election needs the processor.
    private static final Duration TURN = Duration.ofMillis(10);

    final LockTable.Owner owner;

    /// The ids under which another node may commit with these locks.
    final Set<TxnId> guarded;

    private final LeaderLocks locks;
    private final LockTable table;
    private final SwitchoverDrain drain;
    private final LockTerm term;
    private final boolean isForeign;
    private final AtomicBoolean isCommitting = new AtomicBoolean();

    /// Volatile, like the next field: another node's requests are served by several threads.
    private volatile boolean isWriting;

    private volatile boolean hasAdvisory;

    LeaderLockOwner(LeaderLocks locks, LockTerm term, int session, boolean isForeign) {
        assert !isForeign || term.number != LockTable.EVERY_TERM
                : "session " + session + " of another node has locks that outlast the term";
        this.locks = locks;
        table = locks.table;
        drain = locks.drain;
        this.owner = new LockTable.Owner(term.number, session);
        this.term = term;
        this.isForeign = isForeign;
        guarded = isForeign ? ConcurrentHashMap.newKeySet() : Set.of();
        owner.stream = isForeign ? this : null;
    }

    /// Lets this owner of another node exchange offers with the owners of the same lock stream: see
    /// [EarlyGrants]. Must precede its first request.
    public void setStream(Object stream) {
        assert isForeign : "an owner on the leader gets the offers of " + stream;
        owner.stream = stream;
    }

    @Override
    public Tenure tenure() {
        return new Tenure(term.number, null, 0);
    }

    @Override
    public LockLease lease() {
        return term.lease;
    }

    @Override
    public void confirm() {
        var proof = term.confirm();
        var _ = ClusterWait.of(WaitEvent.READ_BARRIER, LockLease.HOLD).untilDone(proof);
        if (!proof.getNow(false) || isLost()) {
            throw new LostException();
        }
    }

    @Override
    public void setDeadlockTimeout(long millis) {
        owner.deadlockTimeoutMillis = millis;
    }

    @Override
    public void setFirstAsked(@Nullable Long nanos) {
        owner.firstAskedNanos = nanos;
    }

    @Override
    public boolean take(LockRequest request, boolean isWaiting, long timeoutNanos) {
        if (isHeldBack(request)) {
            pauseWhile(() -> isHeldBack(request));
        }
        checkNotLost();
        if (!request.isStrong()) {
            return acquire(request, isWaiting, timeoutNanos);
        }
        return locks.cached.take(
                request,
                this,
                isWaiting,
                timeoutNanos,
                this::checkWanted,
                left -> acquire(request, isWaiting, left));
    }

    /// Whether the owner has asked for more than a read lock.
    public boolean isWriting() {
        return isWriting;
    }

    /// Creates another owner of this owner's node, in the same term.
    public LeaderLockOwner newSibling(int session) {
        assert isForeign : "session " + session + " on the leader inherits from a cache";
        return new LeaderLockOwner(locks, term, session, isForeign);
    }

    /// Makes this owner a holder of the modes that it has taken from its node's cache.
    public void inherit(Key locked, int modes) {
        assert isForeign : "an owner on the leader has " + locked + " from a cache";
        isWriting |= modes != 1 << TableLockMode.ACCESS_SHARE;
        table.addHolder(owner, locked, modes);
    }

    @Override
    public @Nullable RowPosition takeFollowing(
            RowPosition row, int mode, boolean isWaiting, long timeoutNanos) {
        return locks.following.acquire(
                owner, row, mode, request -> take(request, isWaiting, timeoutNanos));
    }

    @Override
    public @Nullable QueuedCommit takeEarly(LockRequest request, long timeoutNanos) {
        return EarlyGrants.accept(owner, () -> take(request, true, timeoutNanos));
    }

    @Override
    public void releaseEarly(QueuedCommit commit) {
        // A switchover should find each row with one holder.
        if (!drain.isUnderWay()) {
            EarlyGrants.offer(table, owner, commit);
        }
    }

    /// Takes a lock without waiting. Returns false if it would have to wait for anything.
    public boolean takeNow(LockRequest request) {
        checkNotLost();
        return !isHeldBack(request) && !request.isStrong() && acquire(request, false, 0);
    }

    private boolean acquire(LockRequest request, boolean isWaiting, long timeoutNanos) {
        if (request.isWaitForHolders() && isWaiting) {
            // Later holders must see what the waiting session has committed on another node.
            locks.store.awaitCaughtUp();
        }
        assert !term.holdsBack(request) : "term " + term.number + " is not ready for " + request;
        hasAdvisory |= request.isAdvisory();
        isWriting |= !request.isForReading();
        boolean isGranted = table.acquire(owner, request, isWaiting, timeoutNanos);
        // When the term ends, a holder leaves this table and keeps its lock at the next leader.
        // A waiter that is woken by that has not got the lock.
        checkNotLost();
        return isGranted;
    }

    /// Whether the request must wait until a change of leader is complete.
    private boolean isHeldBack(LockRequest request) {
        return term.holdsBack(request)
                || table.isReserved(request)
                || (drain.isUnderWay()
                        && !isWriting
                        && !request.isForReading()
                        && term.number != LockTable.EVERY_TERM);
    }

    private void checkWanted() {
        checkNotLost();
        table.check(owner);
    }

    /// This is one wait, so that its polls grow rarer while the change of leader lacks a processor.
    private void pauseWhile(BooleanSupplier mustWait) {
        var wait = ClusterWait.withoutDeadline(WaitEvent.LEADER_SEARCH);
        BooleanSupplier mayGoOn =
                () -> {
                    checkWanted();
                    return !mustWait.getAsBoolean();
                };
        var _ =
                wait.until(nanos ->
                        mayGoOn.getAsBoolean() || term.grace.await(nanos, TimeUnit.NANOSECONDS));
        var _ = wait.until(TURN, mayGoOn);
    }

    private void checkNotLost() {
        if (isLost()) {
            throw new LostException();
        }
    }

    @Override
    public boolean reclaim(Tenure former, Map<Key, Integer> held) {
        checkNotLost();
        isWriting = true;
        hasAdvisory |= held.keySet().stream().anyMatch(LockRequest::isAdvisory);
        owner.former = former;
        return term.wereKept(former, held, table) && table.reclaim(owner, held);
    }

    @Override
    public void reduce(Map<Key, Integer> kept) {
        showCommits();
        reduceApplied(kept);
    }

    /// Like [#reduce], once this node has applied the owner's commits.
    public void reduceApplied(Map<Key, Integer> kept) {
        table.reduce(owner, kept);
    }

    /// Waits until this node has applied what a remote owner committed under its locks, since the
    /// next holder must see that.
    private void showCommits() {
        if (isForeign && isWriting) {
            locks.store.catchUp();
        }
    }

    @Override
    public long guard(long number) {
        while (!drain.tryBeginCommit(isCommitting)) {
            pauseWhile(drain::isSealed);
        }
        checkNotLost();
        if (isForeign) {
            guarded.add(new TxnId(0, number));
            locks.foreign.put(number, this);
        }
        return term.number;
    }

    @Override
    public void commitUnder(TxnId id) {
        checkNotLost();
        if (isForeign) {
            guarded.add(id);
        }
    }

    @Override
    public void detach() {
        table.detach(owner);
    }

    @Override
    public void cancel() {
        table.setCancelled(owner, true);
    }

    @Override
    public void resume() {
        table.setCancelled(owner, false);
    }

    @Override
    public void release() {
        showCommits();
        releaseApplied();
    }

    /// Releases the locks of a revoked owner, whose commits are annulled. An owner with an advisory
    /// lock keeps its locks until its node can no longer rely on them.
    void releaseRevoked(Deadline leaseEnd) {
        assert isForeign : "the leader revokes the locks of its own session";
        assert awaited() == null : "a revoked owner waits for " + awaited();
        if (hasAdvisory && !leaseEnd.hasPassed()) {
            CompletableFuture.delayedExecutor(
                            leaseEnd.remainingNanos(),
                            TimeUnit.NANOSECONDS,
                            Threads.virtual("sql-locks"))
                    .execute(() -> releaseRevoked(leaseEnd));
        } else {
            release();
        }
    }

    /// Like [#release], once this node has applied the owner's commit.
    public void releaseApplied() {
        try {
            locks.following.moveWaitersOf(owner);
        } finally {
            table.release(owner);
            drain.endCommit(isCommitting);
            guarded.forEach(id -> locks.foreign.remove(id.low(), this));
        }
    }

    @Override
    public @Nullable LockStatus awaited() {
        return table.awaited(owner);
    }

    @Override
    public boolean isLost() {
        return term.isOver();
    }
}
