package dev.mainstay.sql.txn.lock;

import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import java.io.Serial;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One lock owner in the lock table of one leader, for one term. When another node leads, or the
/// leader cannot be reached, every method may throw [LostException]. [OwnedLocks] remembers what is
/// held, and reclaims it from the next leader.
///
/// One thread asks for locks; [#cancel], [#release], [#awaited] and [#isLost] are for any thread.
public interface LockOwner {
    /// Under which leader locks were granted, and over which connection to it.
    ///
    /// @param lease the id that the leader annuls in the log before it takes the locks of another
    ///   node away; null on the leader itself
    /// @param confirmed a revision from before any such annulment; -1 if none is known
    record Tenure(long term, @Nullable TxnId lease, long confirmed) {}

    Tenure tenure();

    /// False if the lock is not free and `isWaiting` is not set. When it returns true, this node
    /// shows what the earlier holders of the lock have committed.
    ///
    /// @param timeoutNanos 0 is none
    boolean take(LockRequest request, boolean isWaiting, long timeoutNanos);

    /// Asks for a lock without waiting for the answer, if that saves a round trip. Else it returns
    /// false, and nothing was asked for.
    default boolean takeSoon(LockRequest request, long timeoutNanos) {
        return false;
    }

    /// Waits for all locks that [#takeSoon] asked for.
    ///
    /// @param isWanted else the requests that are still waiting are given up, and nothing fails
    default void awaitTaken(boolean isWanted) {}

    /// Takes the locks that the owner held under an earlier leader. False if somebody else may have
    /// had one of them meanwhile.
    ///
    /// @param locks the set of modes for each key
    boolean reclaim(Tenure former, Map<Key, Integer> locks);

    /// Keeps only these modes of these keys. When it returns, others can have the rest.
    void reduce(Map<Key, Integer> kept);

    /// The transaction of this number is about to write to the log. The leader annuls it before it
    /// takes the locks away. Answers the term in which the locks are held.
    ///
    /// @param descriptor of a table that must get a new revision, see [DescriptorRenewals]; else
    ///   empty
    long guard(long number, byte[] descriptor);

    /// As [#guard], for a commit under an id that is not the transaction's number.
    void commitUnder(TxnId id);

    /// The session goes on while the locks stay, so they no longer count as the session's.
    void detach();

    /// Ends the present wait, and all further waits until [#resume].
    void cancel();

    void resume();

    /// Gives back everything, for good. When it returns, others can have the locks. Never fails.
    void release();

    /// The lock that is waited for, or null.
    @Nullable LockStatus awaited();

    /// Whether the locks are known to be lost.
    boolean isLost();

    /// Another node leads now, or the one that leads cannot be reached.
    final class LostException extends RuntimeException {
        @Serial private static final long serialVersionUID = 1;

        public LostException() {
            super("the leader that kept the locks is lost", null, false, false);
        }
    }
}
