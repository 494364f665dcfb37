package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.txn.lock.LockBatch;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The row locks that the leader has granted to an [OwnedLocks] before its statement asked for
/// them. They do not count as held: they are not reclaimed, and no commit depends on them. Belongs
/// to the session's thread.
///
/// They must be released before the statement waits for any lock. It would otherwise hold a later
/// row while it waits for an earlier one, and could deadlock where PostgreSQL does not.
final class PrefetchedLocks {
    private final HeldLocks held;

    /// True for a granted lock, and false for one that the statement will skip.
    private final Map<LockRequest, Boolean> results = new HashMap<>(0);

    private @Nullable LockOwner granter;

    PrefetchedLocks(HeldLocks held) {
        this.held = held;
    }

    /// Replaces the prefetched locks by those of a batch.
    LockBatch.Reply fetch(LockOwner owner, LockBatch batch) {
        release();
        var reply = owner.takeBatch(batch);
        granter = owner;
        var requests = batch.requestsAfter(reply.drawn());
        for (int i = 0; i < reply.taken().size(); i++) {
            if (reply.taken().get(i) || batch.skipUntil() > 0) {
                results.merge(requests.get(i), reply.taken().get(i), Boolean::logicalOr);
            }
        }
        return reply;
    }

    /// Returns whether the leader has found a lock free.
    boolean isFree(LockRequest request) {
        return Boolean.TRUE.equals(result(request));
    }

    /// Returns whether the leader has skipped a lock that another owner had.
    boolean isBusy(LockRequest request) {
        return Boolean.FALSE.equals(result(request));
    }

    private @Nullable Boolean result(LockRequest request) {
        return (results.isEmpty() || granter == null || granter.isLost())
                ? null
                : results.get(request);
    }

    /// Hands a lock over to the caller, if this owner has been granted it.
    boolean claim(LockOwner owner, LockRequest request) {
        return isFree(request)
                && owner.equals(granter)
                && !LockBatch.isProbe(request)
                && results.remove(request, true);
    }

    /// Forgets the locks of keys that the caller is about to reduce at the leader.
    void forget(Map<Key, Integer> reduced) {
        if (!results.isEmpty()) {
            results.keySet().removeIf(request -> reduced.containsKey(request.key()));
        }
    }

    /// Forgets all locks, because their owner ends.
    void clear() {
        results.clear();
        granter = null;
    }

    /// Releases the locks that were not claimed. Never fails.
    void release() {
        var owner = granter;
        if (owner == null) {
            return;
        }
        var kept = new HashMap<Key, Integer>();
        results.forEach((request, isTaken) -> {
            if (isTaken && !LockBatch.isProbe(request)) {
                kept.put(request.key(), held.modes(request.key()));
            }
        });
        clear();
        if (!kept.isEmpty() && !owner.isLost()) {
            owner.reduce(kept);
        }
    }
}
