package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.AdvisoryLocks;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.owner.SessionLocks;
import dev.mainstay.sql.txn.owner.SessionLocks.Kept;
import dev.mainstay.sql.txn.owner.SessionLocks.Name;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/// Counts the advisory locks of one session as PostgreSQL does: a session lock is held until it has
/// been unlocked as often as it was taken, and a transaction lock until its transaction or
/// savepoint ends. [SessionLocks] holds a lock for as long as either kind needs it.
public final class HeldAdvisoryLocks implements AdvisoryLocks {
    private final SessionContext context;
    private final SessionLocks locks;
    private final Map<Lock, Hold> ofSession = new HashMap<>();

    /// The transaction locks, in the order in which they were first taken.
    private final SequencedSet<Lock> ofTransaction = new LinkedHashSet<>();

    /// Whether any lock is held. Volatile: other threads read it in [#mustEndSession].
    private volatile boolean hasLocks;

    /// Outlasts a late renewal of the lease. Volatile: set by any thread.
    volatile boolean isEndingSession;

    private record Lock(Name name, boolean isShared) {
        Lock(LockNumber number, boolean isShared) {
            this(new Name(number.number(), number.isPair()), isShared);
        }
    }

    /// @param count how often the session has taken the lock
    /// @param since the number of the [StatementAttempt] when the session first took the lock
    private record Hold(int count, long since) {}

    HeldAdvisoryLocks(SessionContext context, SessionLocks locks) {
        this.context = context;
        this.locks = locks;
    }

    @Override
    public boolean lock(
            LockNumber number, boolean isShared, boolean isOfTransaction, boolean waits) {
        var lock = new Lock(number, isShared);
        boolean isOnNode =
                context.modes.isLocal()
                        && context.settings.get("ha.advisory_lock_scope").equals("node");
        if (!locks.take(
                lock.name,
                isShared,
                isOnNode,
                waits ? LockWait.BLOCK : LockWait.NEVER,
                context.settings.limits().lockTimeoutMillis(),
                context.cancellation::check)) {
            return false;
        }
        if (isOfTransaction) {
            ofTransaction.add(lock);
        } else {
            count(lock, 1);
        }
        publishHasLocks();
        return true;
    }

    @Override
    public boolean unlock(LockNumber number, boolean isShared) {
        var lock = new Lock(number, isShared);
        if (!ofSession.containsKey(lock)) {
            context.warn(
                    SqlState.WARNING,
                    "you don't own a lock of type " + (isShared ? "ShareLock" : "ExclusiveLock"));
            return false;
        }
        locks.checkKept();
        count(lock, -1);
        release(List.of(lock));
        return true;
    }

    @Override
    public void unlockAll() {
        locks.checkKept();
        var all = Map.copyOf(ofSession);
        all.forEach((lock, hold) -> count(lock, -hold.count));
        release(all.keySet());
    }

    /// Changes how often the session holds a lock. A retry takes the change back, unless it gives
    /// up a lock of an earlier statement: another session may get that lock at once.
    private void count(Lock lock, int change) {
        var attempt = context.attempt;
        var before = ofSession.getOrDefault(lock, new Hold(0, attempt.number()));
        attempt.save(lock, () -> () -> restore(lock, before));
        if (before.count + change > 0) {
            ofSession.put(lock, new Hold(before.count + change, before.since));
            return;
        }
        ofSession.remove(lock);
        if (before.since != attempt.number()) {
            attempt.forbid();
        }
    }

    private void restore(Lock lock, Hold hold) {
        ofSession.compute(lock, (_, _) -> hold.count == 0 ? null : hold);
        release(List.of(lock));
    }

    /// Releases the candidates that neither the session nor the transaction still holds.
    private void release(Collection<Lock> candidates) {
        publishHasLocks();
        var kept = new HashMap<Name, Kept>();
        for (var lock : candidates) {
            if (!isWanted(lock.name, lock.isShared)) {
                kept.put(
                        lock.name, new Kept(isWanted(lock.name, true), isWanted(lock.name, false)));
            }
        }
        locks.keep(kept);
    }

    private void publishHasLocks() {
        boolean has = !ofSession.isEmpty() || !ofTransaction.isEmpty();
        if (has && !hasLocks) {
            context.node.withAdvisoryLocks.add(context.processId);
        } else if (!has && hasLocks) {
            context.node.withAdvisoryLocks.remove(context.processId);
        }
        hasLocks = has;
    }

    private boolean isWanted(Name name, boolean isShared) {
        var lock = new Lock(name, isShared);
        return ofSession.containsKey(lock) || ofTransaction.contains(lock);
    }

    boolean holdsAny(boolean withTransactionLocks) {
        return !ofSession.isEmpty() || (withTransactionLocks && !ofTransaction.isEmpty());
    }

    /// Returns a mark for [#rollbackTo].
    int mark() {
        return ofTransaction.size();
    }

    /// Releases the transaction locks taken since the mark.
    void rollbackTo(int mark) {
        if (ofTransaction.size() > mark) {
            var later = new ArrayList<Lock>();
            while (ofTransaction.size() > mark) {
                later.add(ofTransaction.removeLast());
            }
            release(later);
        }
    }

    /// Releases all transaction locks. Call it after the commit or rollback.
    void endTransaction() {
        rollbackTo(0);
        if (ofSession.isEmpty()) {
            locks.forgetLoss();
        }
    }

    /// Whether the session believes that it holds a lock which another session may have had. As in
    /// PostgreSQL, a client can learn of that only through the end of its session. Any thread.
    boolean mustEndSession() {
        if (hasLocks && locks.hasLost()) {
            isEndingSession = true;
        }
        return isEndingSession;
    }

    /// Returns the error with which such a session ends.
    static SqlException lost() {
        return new SqlException(
                        SqlState.ADMIN_SHUTDOWN,
                        "terminating connection because it has lost an advisory lock")
                .withDetail(
                        "The leader was out of reach, and another session may have had the lock.");
    }
}
