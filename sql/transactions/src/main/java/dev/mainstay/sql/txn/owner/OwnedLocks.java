package dev.mainstay.sql.txn.owner;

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
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The locks of one transaction, or the advisory locks of one session, on whichever node leads. The
/// session's thread takes and releases locks, and other threads cancel waits. [LockKeeper] takes
/// the locks to a new leader. See [LeaderLocks] for the leader's side.
public final class OwnedLocks {

    private final LongSupplier deadlockMillis;

    final LockKeeper keeper;
    private final HeldLocks held;
    private final PrefetchedLocks prefetched;

    /// Not null during a dry run, which neither takes nor releases a lock.
    private @Nullable AssumedLocks assumed;

    private final PipelinedLocks pipelined = new PipelinedLocks(this);

    private long timeoutNanos;
    private boolean usesCache;

    /// @param session the session's process id; 0 for the node's own work
    /// @param isOnNode see [LeaderLocks#openOnNode]
    public OwnedLocks(
            LocalLockOwners owners, int session, boolean isOnNode, LongSupplier deadlockMillis) {
        this.deadlockMillis = deadlockMillis;
        held = new HeldLocks(owners.temp, owners.heapLimit);
        prefetched = new PrefetchedLocks(held);
        keeper = new LockKeeper(owners, session, isOnNode, held);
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
        keeper.resume();
    }

    public void cancel() {
        keeper.cancel();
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
            keeper.checkKept(!request.isForReading());
            present.setDeadlockTimeout(deadlockMillis.getAsLong());
            boolean isTaken =
                    prefetched.claim(present, request)
                            || (isCacheable(request) && present.takeCached(request))
                            || askLeader(present, request, wait);
            if (isTaken && request.isAdvisory()) {
                present.requireLease();
                keeper.hasAdvisory = true;
            }
            if (isTaken) {
                keeper.record(present, List.of(request));
            }
            return isTaken;
        });
    }

    private boolean fetchTable(LockRequest table) {
        return timed(() -> prefetched.fetchTable(keeper.currentOwner(), table, isCacheable(table)));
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
            return timed(() -> prefetched.fetch(keeper.currentOwner(), batch, isPrediction));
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
            keeper.checkKept(true);
            present.setDeadlockTimeout(deadlockMillis.getAsLong());
            prefetched.release();
            var locked = present.takeFollowing(row, mode, wait == LockWait.BLOCK, timeoutNanos);
            if (locked != null) {
                keeper.record(present, List.of(new LockRequest(locked.key(), mode)));
            }
            return Optional.ofNullable(locked);
        });
    }

    /// See [LockOwner#takeEarly].
    public Optional<QueuedCommit> takeEarly(LockRequest request) {
        return request(present -> {
            keeper.checkKept(true);
            present.setDeadlockTimeout(deadlockMillis.getAsLong());
            prefetched.release();
            var requests = List.of(request);
            var predecessor =
                    prefetched.undoIfFailed(present, requests, () -> takeEarly(present, request));
            keeper.record(present, requests);
            return predecessor;
        });
    }

    private Optional<QueuedCommit> takeEarly(LockOwner present, LockRequest request) {
        long began = System.nanoTime();
        var predecessor = present.takeEarly(request, timeoutNanos);
        if (predecessor == null || predecessor.isUndoubted()) {
            return Optional.ofNullable(predecessor);
        }
        declineOffer(present, request, began);
        return Optional.empty();
    }

    /// Returns a row whose offer is void, which a remote leader cannot know, and waits for all its
    /// holders. The request keeps its place in the queue.
    private void declineOffer(LockOwner present, LockRequest request, long askedNanos) {
        present.reduceSoon(Map.of(request.key(), held.modes(request.key())));
        present.setFirstAsked(askedNanos);
        var _ = present.take(request, true, timeoutNanos);
        present.setFirstAsked(null);
    }

    /// See [LockOwner#releaseEarly]. Does nothing if the term that the commit names is over.
    public void releaseEarly(QueuedCommit commit, long term) {
        var present = keeper.owner();
        if (present != null && !present.isLost() && present.tenure().term() == term) {
            present.releaseEarly(commit);
        }
    }

    /// Tries to take locks without waiting. Returns false if it has taken only some.
    public boolean takeFree(List<LockRequest> requests) {
        if (assumed != null || requests.stream().allMatch(prefetched::isFree)) {
            return requests.stream().allMatch(request -> take(request, LockWait.NEVER));
        }
        return request(present -> {
            keeper.checkKept(true);
            var taken =
                    prefetched.undoIfFailed(present, requests, () -> present.takeFree(requests));
            keeper.record(present, taken);
            return taken.size() == requests.size();
        });
    }

    public boolean takePipelined(LockRequest request) {
        var present = keeper.owner();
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
        keeper.reduce(kept);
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
        return keeper.hasLost();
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
        keeper.releasingCommit = null;
        if (keeper.owner() == null && advisory.keeper.owner() == null) {
            return 0;
        }
        return atLeader(present -> {
            var other = advisory.keeper.owner() == null ? present : advisory.keeper.currentOwner();
            keeper.checkKept(true);
            advisory.keeper.checkKept(true);
            if (commit.high() != 0) {
                present.commitUnder(commit);
            }
            long term = present.guard(number);
            if (term != other.tenure().term() || other.isLost() || present.isLost()) {
                throw new LostException();
            }
            if (present.tenure().lease() != null) {
                keeper.releasingCommit = commit;
                present.releaseWhenCommitted(commit);
            }
            return term;
        });
    }

    /// See [LockOwner#expectCommitUnder]. Does nothing before the first lock.
    public void expectCommitUnder(TxnId id) {
        var present = keeper.owner();
        if (present != null) {
            present.expectCommitUnder(id);
        }
    }

    /// See [LockOwner#guardedId].
    public long guardedId() {
        var present = keeper.owner();
        return present == null ? 0 : present.guardedId();
    }

    /// Throws 40001 if a lock other than a read lock is lost. For a commit that writes nothing,
    /// which the log does not check. A new leader waits for no lease before it grants rows and
    /// tables, so those locks need a proof.
    public void checkAtEnd() {
        keeper.checkKept(false);
        var present = keeper.owner();
        if (present != null
                && (present.isLost()
                        ? !held.hasOnlyReadLocks()
                        : !keeper.hasAdvisory && held.hasRowOrDdlLocks())) {
            confirm();
            keeper.checkKept(false);
        }
    }

    /// Throws 40001 if what this node has applied may hold another transaction's commit under one
    /// of the locks. Must follow each read that is newer than the locks. It asks the leader only
    /// after a change of leader, and only if the locks have not been reclaimed yet.
    ///
    /// @param needsReadLocks whether ACCESS SHARE locks count
    public void checkAfterRead(boolean needsReadLocks) {
        if (assumed == null) {
            if (keeper.isBehindLog(needsReadLocks)) {
                confirm();
            }
            keeper.checkKept(needsReadLocks);
        }
    }

    private void confirm() {
        var _ =
                atLeader(current -> {
                    current.confirm();
                    return true;
                });
    }

    /// Tells the leader, and every later leader, that a transaction stores rows ahead of its
    /// commit, so that they are not deleted as leftovers.
    public void announce(long number) {
        var _ =
                atLeader(present -> {
                    present.guard(number);
                    keeper.record(present, List.of());
                    keeper.announced = number;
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

    /// See [LockKeeper#atLeader]. Ends a dry run.
    private <T> T atLeader(Function<LockOwner, T> work) {
        if (assumed != null) {
            throw assumed.stop();
        }
        return keeper.atLeader(work);
    }

    /// Returns the awaited lock, or null. Any thread.
    public @Nullable LockStatus awaited() {
        var present = keeper.owner();
        return present == null ? null : present.awaited();
    }

    /// Hands the locks to the caller, who releases them once a commit is decided. They are not
    /// reclaimed after a change of leader, since the commit is void under another leader.
    public @Nullable LockOwner detach() {
        var present = keeper.leave();
        if (present != null) {
            present.detach();
        }
        return present;
    }

    /// Undoes [#detach].
    public void takeBack(LockOwner detached) {
        keeper.takeBack(detached);
    }

    /// Releases all locks. The object can then be used again.
    public void release() {
        pipelined.clear();
        keeper.release();
        prefetched.clear();
    }
}
