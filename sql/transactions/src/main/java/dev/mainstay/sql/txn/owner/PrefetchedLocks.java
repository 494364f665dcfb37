package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.lock.LockBatch;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The locks that the leader has granted to an [OwnedLocks] before its statement asked for them.
/// They do not count as held: they are not reclaimed, and no commit depends on them. Belongs to the
/// session's thread.
///
/// They must be released before the statement waits for any lock. It would otherwise hold a later
/// row while it waits for an earlier one, and could deadlock where PostgreSQL does not.
public final class PrefetchedLocks {
    private final HeldLocks held;

    /// True for a granted lock, and false for one that the statement will skip.
    private final Map<LockRequest, Boolean> results = new HashMap<>(0);

    /// The locks that a dry run has predicted, and that the statement has yet to ask for.
    private final Set<LockRequest> predicted = new HashSet<>(0);

    private @Nullable LockOwner granter;

    private long batchTerm;

    PrefetchedLocks(HeldLocks held) {
        this.held = held;
    }

    /// Adds the locks of a batch.
    ///
    /// @param isPrediction whether they are those of a dry run; else they replace all others
    LockBatch.Reply fetch(LockOwner owner, LockBatch batch, boolean isPrediction) {
        if (!isPrediction) {
            release();
        }
        var reply = undoIfFailed(owner, batch.requests(), () -> owner.takeBatch(batch));
        batchTerm = owner.tenure().term();
        for (int i = 0; i < reply.taken().size(); i++) {
            boolean isTaken = reply.taken().get(i);
            if (isTaken || batch.skipUntil() > 0) {
                add(owner, batch.request(i, reply.drawn()), isTaken, isPrediction);
            }
        }
        return reply;
    }

    /// Returns the term of the leader that has served the last batch.
    public long batchTerm() {
        return batchTerm;
    }

    /// Takes a table lock for a dry run. Returns false if the lock is not free.
    boolean fetchTable(LockOwner owner, LockRequest request, boolean isCacheable) {
        boolean isTaken =
                (isCacheable && owner.takeCached(request)) || take(owner, request, false, 0);
        if (isTaken) {
            add(owner, request, true, true);
        }
        return isTaken;
    }

    /// Runs [LockOwner#take] within [#undoIfFailed].
    boolean take(LockOwner owner, LockRequest request, boolean isWaiting, long timeoutNanos) {
        assert !isWaiting || results.isEmpty() : request + " waits with the prefetched " + results;
        return undoIfFailed(
                owner, List.of(request), () -> owner.take(request, isWaiting, timeoutNanos));
    }

    /// Asks for locks, and releases them if the session gives up its wait. The leader may grant
    /// them anyway, and ROLLBACK TO releases only the locks that count as held.
    <T> T undoIfFailed(LockOwner owner, List<LockRequest> requests, Supplier<T> taking) {
        try {
            return taking.get();
        } catch (SqlException e) {
            var kept = new HashMap<Key, Integer>();
            requests.forEach(request -> kept.put(request.key(), held.modes(request.key())));
            forget(kept);
            if (!kept.isEmpty() && !owner.isLost()) {
                owner.reduceSoon(kept);
            }
            throw e;
        }
    }

    private void add(LockOwner owner, LockRequest request, boolean isTaken, boolean isPredicted) {
        if (!owner.equals(granter)) {
            clear();
            granter = owner;
        }
        results.merge(request, isTaken, Boolean::logicalOr);
        if (isPredicted) {
            predicted.add(request);
        }
    }

    public boolean hasPredicted() {
        return !predicted.isEmpty();
    }

    public boolean hasPredictedRows() {
        return hasPredicted() && predicted.stream().anyMatch(request -> !request.isTable());
    }

    /// Like [#isFree], for a probe that the statement makes now.
    public boolean claimProbe(LockRequest request) {
        predicted.remove(request);
        return isFree(request);
    }

    /// Returns whether the leader has found a lock free.
    public boolean isFree(LockRequest request) {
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
        predicted.remove(request);
        return isFree(request)
                && owner.equals(granter)
                && !LockBatch.isProbe(request)
                && results.remove(request, true);
    }

    /// Forgets the locks of keys that the caller is about to reduce at the leader.
    void forget(Map<Key, Integer> reduced) {
        if (!results.isEmpty()) {
            results.keySet().removeIf(request -> reduced.containsKey(request.key()));
            predicted.retainAll(results.keySet());
        }
    }

    /// Forgets all locks, because their owner ends.
    void clear() {
        results.clear();
        predicted.clear();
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
        if (kept.isEmpty() || owner.isLost()) {
            return;
        }
        if (kept.keySet().stream().anyMatch(LockRequest::isRow)) {
            owner.reduce(kept);
        } else {
            owner.reduceSoon(kept);
        }
    }
}
