package dev.mainstay.sql.txn.store;

import dev.mainstay.sql.txn.lock.PastGrants;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Deadline;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/// What the leader's lock table needs of the other members. The defaults suit a cluster of one.
public interface LockPeers {
    LockPeers NONE = new LockPeers() {};

    default boolean isOnlyVoter() {
        return true;
    }

    /// Returns whether this node has lately heard from another node that leads.
    default boolean followsAnother() {
        return false;
    }

    /// Returns the monotonic clock by which this node's leases end.
    default long nanoTime() {
        return System.nanoTime();
    }

    /// Returns the term in which this node is the elected leader, even if it cannot serve yet; or
    /// 0.
    default long electedTerm() {
        return 0;
    }

    /// Completes with true if no later leader than this node can have granted a lock before this
    /// call, and with false if no majority confirms that soon. Never blocks.
    default CompletableFuture<Boolean> confirmTerm(long term) {
        return CompletableFuture.completedFuture(true);
    }

    /// Waits until no other member relies on an advisory lock of a term before `term`, or until
    /// `end`. Returns early if this node stops leading.
    default void awaitOlderLeases(long term, Deadline end) {}

    /// Tells a new leader, once, that this node has left the terms before. The leader may be unable
    /// to ask, as when this node's port is blocked. Called often; never blocks.
    default void reportLeases(LongPredicate hasLeftTermsBefore) {}

    /// Receives another member's [#reportLeases].
    default void noteLeases(String member, long term) {}

    /// Asks the member that led in an earlier term whether it granted a conflicting lock.
    default PastGrants pastGrants(long term, Map<Key, Integer> locks) {
        return PastGrants.UNKNOWN;
    }
}
