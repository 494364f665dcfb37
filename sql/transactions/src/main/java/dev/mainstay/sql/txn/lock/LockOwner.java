package dev.mainstay.sql.txn.lock;

import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import java.io.Serial;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One lock owner in the lock table of one leader, for one term. When another node leads, or the
/// leader cannot be reached, every method may throw [LostException]. `OwnedLocks` remembers what is
/// held, and reclaims it from the next leader.
///
/// One thread requests locks; any thread may call [#cancel], [#release], [#awaited] and [#isLost].
public interface LockOwner {
    /// The `deadlock_timeout` of an owner that has not set one.
    long DEFAULT_DEADLOCK_MILLIS = 1_000;

    /// Identifies the leader that granted locks, and the connection to it.
    ///
    /// @param lease the id that the leader annuls in the log before it revokes another node's
    ///   locks; null on the leader itself
    /// @param confirmed a revision from before any such annulment; -1 if none is known
    record Tenure(long term, @Nullable TxnId lease, long confirmed) {}

    Tenure tenure();

    /// Returns the lease of this owner's node with this leader.
    LockLease lease();

    /// Proves that no leader has given the locks away before this call, and renews the lease.
    /// Throws [LostException] if there is no proof now.
    void confirm();

    /// Renews the lease, unless it is valid.
    default void requireLease() {
        if (!lease().isValid()) {
            confirm();
        }
    }

    /// Sets `deadlock_timeout` for later requests; see [DeadlockVictim].
    void setDeadlockTimeout(long millis);

    /// Sets when later requests were first made to a former leader, by [System#nanoTime], or null
    /// if they are new. A request for a row thus keeps its place in the queue.
    void setFirstAsked(@Nullable Long nanos);

    /// Takes a lock. Returns false if it is not free and `isWaiting` is false. After true, this
    /// node has applied what earlier holders of the lock have committed.
    ///
    /// @param timeoutNanos 0 for no limit
    boolean take(LockRequest request, boolean isWaiting, long timeoutNanos);

    /// Takes a weak table lock from the cache of this node, and asks the leader only to fill that
    /// cache. Returns false if the caller must use [#take].
    default boolean takeCached(LockRequest request) {
        return false;
    }

    /// Like [#take], for a row under whichever key it has when the lock is granted: see
    /// [FollowingRequests]. Returns where the row is locked, or null if it is not free.
    @Nullable RowPosition takeFollowing(
            RowPosition row, int mode, boolean isWaiting, long timeoutNanos);

    /// Like [#take] with a wait, but the wait may end as soon as the commit of the row's holder is
    /// queued: see [EarlyGrants]. Returns that commit, or null if the row was free.
    default @Nullable QueuedCommit takeEarly(LockRequest request, long timeoutNanos) {
        var _ = take(request, true, timeoutNanos);
        return null;
    }

    /// Lets one call of [#takeEarly] on this node have each row of this owner's commit.
    default void releaseEarly(QueuedCommit commit) {}

    /// Requests a lock without waiting for the reply. Returns false and requests nothing if that
    /// would save no round trip.
    default boolean takePipelined(LockRequest request, long timeoutNanos) {
        return false;
    }

    /// Tries to take locks without waiting, in one round trip. Returns those that it has taken.
    default List<LockRequest> takeFree(List<LockRequest> requests) {
        return requests.stream().takeWhile(request -> take(request, false, 0)).toList();
    }

    /// Serves a batch in one round trip. An owner may leave the proof and the draws to its caller.
    default LockBatch.Reply takeBatch(LockBatch batch) {
        return batch.take(_ -> new byte[0], request -> take(request, false, 0), this::reduce);
    }

    /// Waits for all locks that [#takePipelined] requested.
    ///
    /// @param isWanted if false, abandons the requests that still wait, and never fails
    default void awaitPipelined(boolean isWanted) {}

    /// Takes the locks that the owner held under an earlier leader. Returns false if another owner
    /// may have had one of them in the meantime.
    ///
    /// @param locks the modes of each key, as a bit set
    boolean reclaim(Tenure former, Map<Key, Integer> locks);

    /// Releases all but the given modes of the given keys. When it returns, other owners can take
    /// them.
    void reduce(Map<Key, Integer> kept);

    /// Like [#reduce], but does not wait for a remote leader.
    default void reduceSoon(Map<Key, Integer> kept) {
        reduce(kept);
    }

    /// Announces that the transaction with this id is about to write to the log, so that the leader
    /// annuls it before it revokes the locks. Returns the term in which the locks are held.
    long guard(long number);

    /// Returns a new transaction id for which [#guard] needs no round trip, or 0 if there is none.
    /// No id is returned twice.
    default long guardedId() {
        return 0;
    }

    /// Has a remote leader release the locks as soon as it has applied this commit, and not if the
    /// commit fails. The caller must still call [#release].
    default void releaseWhenCommitted(TxnId id) {}

    /// Like [#guard], for a commit whose log id differs from the transaction's id.
    void commitUnder(TxnId id);

    /// Names the id of [#commitUnder] early, so that the next request for a row can carry it.
    default void expectCommitUnder(TxnId id) {}

    /// Separates the locks from their session, which continues while they stay held.
    void detach();

    /// Cancels the current wait, and all further waits until [#resume].
    void cancel();

    void resume();

    /// Releases all locks and ends this owner. When it returns, other owners can take them. Never
    /// fails.
    void release();

    /// Returns the awaited lock, or null.
    @Nullable LockStatus awaited();

    /// Whether the locks are known to be lost.
    boolean isLost();

    /// Another node leads now, or the leader cannot be reached.
    final class LostException extends RuntimeException {
        @Serial private static final long serialVersionUID = 1;

        public LostException() {
            super("the leader that kept the locks is lost", null, false, false);
        }
    }
}
