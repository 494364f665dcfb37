package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.lock.LockBatch;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.QueuedCommit;
import dev.mainstay.sql.txn.lock.RowPosition;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The locks of one transaction, or the advisory locks of one session, on whichever node leads.
///
/// When the leader changes, the locks are reclaimed from the next leader. If that fails they are
/// forfeited, and [#checkKept] throws from then on. See [LeaderLocks] for the leader's side.
///
/// The session's thread takes and releases locks. Other threads cancel waits, list the locks and
/// reclaim them. `held` and `owner` change only under `mutex`, which is never held during a wait
/// for a lock.
public final class OwnedLocks {

    private final LocalLockOwners owners;
    private final int session;
    private final boolean isOnNode;
    private final LongSupplier deadlockMillis;
    private final ReentrantLock mutex = new ReentrantLock();
    private final AtomicBoolean isRecovering = new AtomicBoolean();

    private final HeldLocks held;
    private final PrefetchedLocks prefetched;

    /// Not null during a dry run, which neither takes nor releases a lock.
    private @Nullable AssumedLocks assumed;

    private final PipelinedLocks pipelined = new PipelinedLocks(this);

    private long timeoutNanos;
    private boolean usesCache;

    /// The commit with which a remote leader releases the locks. Volatile: written by the session's
    /// thread.
    private volatile @Nullable TxnId releasingCommit;

    /// The id of the load if the transaction stores rows ahead of its commit, else 0.
    private long announced;

    /// Volatile, like the next three: written under `mutex` or by a canceller, read by any thread.
    private volatile @Nullable LockOwner owner;

    private volatile LockLoss loss = LockLoss.NONE;
    private volatile boolean isCancelled;

    /// Whether an advisory lock was granted since the last release. Volatile: the session's thread
    /// writes it before [#record] checks the grant's term.
    private volatile boolean hasAdvisory;

    /// The owner through which spilled locks are being reclaimed, once it has reserved them.
    private volatile @Nullable LockOwner reserver;

    /// @param session the session's process id; 0 for the node's own work
    /// @param isOnNode see [LeaderLocks#openOnNode]
    public OwnedLocks(
            LocalLockOwners owners, int session, boolean isOnNode, LongSupplier deadlockMillis) {
        this.deadlockMillis = deadlockMillis;
        this.owners = owners;
        held = new HeldLocks(owners.temp, owners.heapLimit);
        prefetched = new PrefetchedLocks(held);
        this.session = session;
        this.isOnNode = isOnNode;
    }

    /// Sets `lock_timeout` for later waits; 0 for no limit.
    public void setTimeoutMillis(long millis) {
        timeoutNanos = LockTable.nanos(millis);
    }

    /// Sets whether weak table locks may come from this node's cache. Such a lock does not bring
    /// the node up to date with the leader, as others do.
    public void setUsesCache(boolean usesCache) {
        this.usesCache = usesCache;
    }

    /// Clears an earlier cancellation, so that the new statement can wait for locks.
    public void beginStatement() {
        // A dry run has predicted the locks of the statement's functions too.
        if (!prefetched.hasPredicted()) {
            prefetched.release();
        }
        if (isCancelled) {
            isCancelled = false;
            var present = owner;
            if (present != null) {
                present.resume();
            }
        }
    }

    public void cancel() {
        isCancelled = true;
        var present = owner;
        if (present != null) {
            present.cancel();
        }
    }

    int size() {
        return held.size();
    }

    public int modes(Key key) {
        return held.modes(key) | (assumed == null ? 0 : assumed.modes(key));
    }

    public boolean holds(LockRequest request) {
        return assumed == null
                ? held.includes(request)
                : request.isIncludedIn(modes(request.key()));
    }

    /// Begins a dry run, or ends it with null.
    public void assume(@Nullable AssumedLocks locks) {
        assumed = locks;
    }

    /// Takes a lock unless it is already held. Returns false only with [LockWait#NEVER].
    public boolean take(LockRequest request, LockWait wait) {
        return holds(request) || ask(request, wait);
    }

    /// Takes a lock even if a stronger one includes it.
    public boolean ask(LockRequest request, LockWait wait) {
        if (assumed != null) {
            assumed.take(request, this::fetchTable);
            return true;
        }
        return request(present -> {
            checkKept(!request.isForReading());
            present.setDeadlockTimeout(deadlockMillis.getAsLong());
            boolean isTaken =
                    prefetched.claim(present, request)
                            || (isCacheable(request) && present.takeCached(request))
                            || askLeader(present, request, wait);
            if (isTaken && request.isAdvisory()) {
                present.requireLease();
                hasAdvisory = true;
            }
            if (isTaken) {
                record(present, List.of(request));
            }
            return isTaken;
        });
    }

    private boolean fetchTable(LockRequest table) {
        return timed(() -> prefetched.fetchTable(currentOwner(), table, isCacheable(table)));
    }

    private boolean askLeader(LockOwner present, LockRequest request, LockWait wait) {
        if (wait == LockWait.NEVER) {
            return !prefetched.isBusy(request) && prefetched.take(present, request, false, 0);
        }
        prefetched.release();
        return prefetched.take(present, request, true, timeoutNanos);
    }

    /// Asks for locks that the statement will probably take; see [PrefetchedLocks]. Tries only
    /// once, and gets nothing if the leader is lost.
    public LockBatch.Reply prefetch(LockBatch batch, boolean isPrediction) {
        try {
            return timed(() -> prefetched.fetch(currentOwner(), batch, isPrediction));
        } catch (LostException _) {
            return LockBatch.Reply.NONE;
        }
    }

    public PrefetchedLocks prefetched() {
        return prefetched;
    }

    /// Releases the locks of [#prefetch] that the statement has not taken. A dry run ends here,
    /// because the real run would give up whatever is predicted beyond this point.
    public void releasePrefetched() {
        if (assumed == null) {
            prefetched.release();
        } else {
            assumed.stopSoon();
        }
    }

    /// The leader would refuse to cache a table on which this owner has a strong lock.
    private boolean isCacheable(LockRequest request) {
        return usesCache && request.isWeak() && modes(request.key()) < 1 << TableLockMode.SHARE;
    }

    /// See [LockOwner#takeFollowing].
    public Optional<RowPosition> takeFollowing(RowPosition row, int mode, LockWait wait) {
        return request(present -> {
            checkKept(true);
            present.setDeadlockTimeout(deadlockMillis.getAsLong());
            prefetched.release();
            var locked = present.takeFollowing(row, mode, wait == LockWait.BLOCK, timeoutNanos);
            if (locked != null) {
                record(present, List.of(new LockRequest(locked.key(), mode)));
            }
            return Optional.ofNullable(locked);
        });
    }

    /// See [LockOwner#takeEarly].
    public Optional<QueuedCommit> takeEarly(LockRequest request) {
        return request(present -> {
            checkKept(true);
            present.setDeadlockTimeout(deadlockMillis.getAsLong());
            prefetched.release();
            var predecessor = present.takeEarly(request, timeoutNanos);
            record(present, List.of(request));
            return Optional.ofNullable(predecessor);
        });
    }

    /// See [LockOwner#releaseEarly].
    public void releaseEarly(QueuedCommit commit) {
        var present = owner;
        if (present != null) {
            present.releaseEarly(commit);
        }
    }

    /// Tries to take locks without waiting. Returns false if it has taken only some.
    public boolean takeFree(List<LockRequest> requests) {
        if (assumed != null || requests.stream().allMatch(prefetched::isFree)) {
            return requests.stream().allMatch(request -> take(request, LockWait.NEVER));
        }
        return request(present -> {
            checkKept(true);
            var taken =
                    prefetched.undoIfFailed(present, requests, () -> present.takeFree(requests));
            record(present, taken);
            return taken.size() == requests.size();
        });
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
            requests.forEach(held::add);
        } finally {
            mutex.unlock();
        }
    }

    public boolean takePipelined(LockRequest request) {
        var present = owner;
        if (present == null || assumed != null || holds(request) || prefetched.isFree(request)) {
            return false;
        }
        prefetched.release();
        present.setDeadlockTimeout(deadlockMillis.getAsLong());
        return pipelined.send(present, request, timeoutNanos);
    }

    public void awaitPipelined(boolean isWanted) {
        pipelined.await(isWanted, timeoutNanos);
    }

    public long mark() {
        return held.mark();
    }

    /// Releases all locks taken since the mark.
    public void rollbackTo(long mark) {
        held.undoSince(mark, this::reduce);
    }

    /// Invalidates all marks.
    public void forgetMarks() {
        held.forgetMarks();
    }

    /// Releases all but the given modes of the given keys. Never fails.
    public void reduce(Map<Key, Integer> kept) {
        if (assumed != null) {
            assumed.reduce(kept);
            return;
        }
        prefetched.forget(kept);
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

    /// Runs `taking`, then releases the modes that it added to the key.
    public void passThrough(Key key, Runnable taking) {
        int before = modes(key);
        taking.run();
        if (modes(key) != before) {
            reduce(Map.of(key, before));
        }
    }

    /// Whether locks were forfeited, or the lease of advisory locks has ended. Any thread.
    public boolean hasLost() {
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
    /// @param isWriting if false, the loss of read locks is ignored
    void checkKept(boolean isWriting) {
        (hasExpired() ? LockLoss.OTHERS : loss).check(isWriting);
    }

    /// Prepares a commit: ensures that the transaction and its session hold all their locks at one
    /// leader, which will annul the commit before it revokes them. Returns the term that the commit
    /// must name, or 0 if there are no locks. If the commit succeeds, a remote leader releases the
    /// transaction's locks at once.
    ///
    /// @param advisory the session's locks
    /// @param commit the commit's id in the log, which differs from `number` if there is an
    ///   idempotency key
    public long lockTerm(OwnedLocks advisory, long number, TxnId commit) {
        releasingCommit = null;
        if (owner == null && advisory.owner == null) {
            return 0;
        }
        return atLeader(present -> {
            var other = advisory.owner == null ? present : advisory.currentOwner();
            checkKept(true);
            advisory.checkKept(true);
            if (commit.high() != 0) {
                present.commitUnder(commit);
            }
            long term = present.guard(number);
            if (term != other.tenure().term() || other.isLost() || present.isLost()) {
                throw new LostException();
            }
            if (present.tenure().lease() != null) {
                releasingCommit = commit;
                present.releaseWhenCommitted(commit);
            }
            return term;
        });
    }

    /// See [LockOwner#expectCommitUnder]. Does nothing before the first lock.
    public void expectCommitUnder(TxnId id) {
        var present = owner;
        if (present != null) {
            present.expectCommitUnder(id);
        }
    }

    /// See [LockOwner#guardedId].
    public long guardedId() {
        var present = owner;
        return present == null ? 0 : present.guardedId();
    }

    /// Throws 40001 if a lock other than a read lock is lost. For a commit that writes nothing,
    /// which the log does not check. A new leader waits for no lease before it grants rows and
    /// tables, so those locks need a proof.
    public void checkAtEnd() {
        checkKept(false);
        var present = owner;
        if (present != null
                && (present.isLost()
                        ? !held.hasOnlyReadLocks()
                        : !hasAdvisory && held.hasRowOrDdlLocks())) {
            var _ =
                    atLeader(current -> {
                        current.confirm();
                        return true;
                    });
            checkKept(false);
        }
    }

    /// Tells the leader, and every later leader, that a transaction stores rows ahead of its
    /// commit, so that they are not deleted as leftovers.
    public void announce(long number) {
        var _ =
                atLeader(present -> {
                    present.guard(number);
                    record(present, List.of());
                    announced = number;
                    return true;
                });
    }

    private <T> T timed(Supplier<T> work) {
        return LockTimeout.run(timeoutNanos, false, work);
    }

    /// Like [#atLeader], within `lock_timeout`.
    private <T> T request(Function<LockOwner, T> work) {
        return timed(() -> atLeader(work));
    }

    /// Repeats `work` until a leader has served it. Fails with 57P03 if no leader does for ten
    /// seconds.
    private <T> T atLeader(Function<LockOwner, T> work) {
        if (assumed != null) {
            throw assumed.stop();
        }
        var retry = new LeaderRetry();
        while (true) {
            try {
                return work.apply(currentOwner());
            } catch (LostException _) {
                retry.pause(isCancelled);
            }
        }
    }

    private LockOwner currentOwner() {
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
            Thread.ofVirtual().name("sql-locks").start(this::recoverInBackground);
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
            var awaited = awaited();
            if (awaited != null) {
                shown.add(awaited);
            }
        }
    }

    /// Returns the awaited lock, or null. Any thread.
    public @Nullable LockStatus awaited() {
        var present = owner;
        return present == null ? null : present.awaited();
    }

    /// Hands the locks to the caller, who releases them once a commit is decided. They are not
    /// reclaimed after a change of leader, since the commit is void under another leader.
    public @Nullable LockOwner detach() {
        var present = leave();
        if (present != null) {
            present.detach();
        }
        return present;
    }

    /// Undoes [#detach].
    public void takeBack(LockOwner detached) {
        owner = detached;
        owners.add(this);
    }

    private @Nullable LockOwner leave() {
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

    /// Releases all locks. The object can then be used again.
    public void release() {
        pipelined.clear();
        hasAdvisory = false;
        var present = leave();
        if (present != null) {
            present.release();
        }
        held.clear();
        held.forgetMarks();
        prefetched.clear();
        releasingCommit = null;
        loss = LockLoss.NONE;
    }
}
