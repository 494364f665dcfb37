package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.session.AdvisoryLocks;
import dev.mainstay.sql.txn.LocksInUse;
import dev.mainstay.sql.txn.NodeLocks;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.Transaction.Strength;
import dev.mainstay.sql.txn.Transaction.Wait;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The advisory locks of one session. Those of its transaction are held by the store's transaction;
/// each of the session's own by a keeper, a transaction that does nothing else. One that is both
/// goes over to a keeper when the transaction ends.
final class HeldLocks implements AdvisoryLocks {

    private final Context context;

    /// Held by whoever changes what is held: the session, or a thread that renews it.
    private final ReentrantLock use = new ReentrantLock();

    /// Read by other sessions, for `pg_locks`.
    private final Map<LockNumber, Held> held = new ConcurrentHashMap<>();

    /// The transaction that is waited in, for those who cancel.
    private volatile @Nullable Transaction waiting;

    /// The keeper of all that a standby's transaction has locked on its node alone: one, so that
    /// deadlocks are found. Such a transaction writes nothing that others see, so it may give them
    /// back before its commit.
    private @Nullable Transaction beside;

    private static final class Held {

        /// Null while the store's transaction holds it. Volatile: others look whether it is lost.
        private volatile @Nullable Transaction keeper;

        private int exclusive;
        private int shared;
        private boolean isExclusiveInTransaction;
        private boolean isSharedInTransaction;

        private boolean isOfSession() {
            return exclusive + shared > 0;
        }

        private boolean isExclusive() {
            return exclusive > 0 || isExclusiveInTransaction;
        }

        private boolean isShared() {
            return shared > 0 || isSharedInTransaction;
        }
    }

    HeldLocks(Context context) {
        this.context = context;
    }

    @Override
    public boolean lock(
            LockNumber number, boolean isShared, boolean isOfTransaction, boolean waits) {
        use.lock();
        try {
            return isTaken(number, isShared, isOfTransaction, waits);
        } finally {
            use.unlock();
        }
    }

    private boolean isTaken(
            LockNumber number, boolean isShared, boolean isOfTransaction, boolean waits) {
        var known = held.get(number);
        if (known != null && known.keeper == null && !isOfTransaction) {
            // A savepoint may give back what the transaction holds.
            keep(number, known, context.transaction());
        }
        var strength = isShared ? Strength.SHARE : Strength.UPDATE;
        var keeper = known == null ? firstKeeper(isOfTransaction) : known.keeper;
        if (!take(keeper, known == null, number, strength, waits ? Wait.BLOCK : Wait.NEVER)) {
            return false;
        }
        var kept = held.computeIfAbsent(number, _ -> new Held());
        kept.keeper = keeper;
        if (isOfTransaction) {
            kept.isSharedInTransaction |= isShared;
            kept.isExclusiveInTransaction |= !isShared;
        } else if (isShared) {
            kept.shared++;
        } else {
            kept.exclusive++;
        }
        return true;
    }

    /// Null where the transaction itself holds a new lock: its place is in the table of the leader.
    private @Nullable Transaction firstKeeper(boolean isOfTransaction) {
        if (!context.block.isLocal()
                || !context.settings.get("ha.advisory_lock_scope").equals("node")) {
            return isOfTransaction ? null : begin();
        }
        if (isOfTransaction && beside == null) {
            beside = beginOnNode();
        }
        return isOfTransaction ? beside : beginOnNode();
    }

    private Transaction beginOnNode() {
        return context.node.database().beginOnNode(context.settings.limits().lockTimeoutMillis());
    }

    /// @param keeper null for the transaction itself
    private boolean take(
            @Nullable Transaction keeper,
            boolean isNew,
            LockNumber number,
            Strength strength,
            Wait wait) {
        if (keeper == null) {
            return context.transaction().lock(key(number), strength, wait);
        }
        boolean isTaken = false;
        waiting = keeper;
        try {
            context.cancellation.check();
            isTaken = keeper.lock(key(number), strength, wait);
            return isTaken;
        } finally {
            waiting = null;
            if (!isTaken && isNew && !keeper.equals(beside)) {
                context.node.database().rollback(keeper);
            }
        }
    }

    private Transaction begin() {
        return context.node
                .database()
                .begin(
                        Transaction.Isolation.READ_COMMITTED,
                        true,
                        context.settings.limits().lockTimeoutMillis());
    }

    /// The transaction is about to end, and to give up all that it holds.
    void endTransaction() {
        if (held.isEmpty() && beside == null) {
            return;
        }
        use.lock();
        try {
            handOver();
        } finally {
            use.unlock();
        }
    }

    private void handOver() {
        var transaction = context.block.begun();
        for (var lock : held.entrySet()) {
            var kept = lock.getValue();
            kept.isExclusiveInTransaction = false;
            kept.isSharedInTransaction = false;
            if (!kept.isOfSession()) {
                release(lock.getKey(), kept);
            } else if (kept.keeper == null && transaction != null) {
                keep(lock.getKey(), kept, transaction);
            } else if (beside != null && beside.equals(kept.keeper)) {
                var keeper = beginOnNode();
                beside.handOver(key(lock.getKey()), keeper);
                kept.keeper = keeper;
            }
        }
        if (beside != null) {
            context.node.database().rollback(beside);
            beside = null;
        }
    }

    private void keep(LockNumber number, Held kept, Transaction transaction) {
        var keeper = begin();
        kept.keeper = keeper;
        transaction.handOver(key(number), keeper);
    }

    private void release(LockNumber number, Held kept) {
        held.remove(number);
        if (kept.keeper != null && !kept.keeper.equals(beside)) {
            context.node.database().rollback(kept.keeper);
        }
    }

    void cancel() {
        var keeper = waiting;
        if (keeper != null) {
            keeper.cancel();
        }
    }

    private static byte[] key(LockNumber number) {
        return ByteBuffer.allocate(10)
                .put(NodeLocks.ADVISORY)
                .put((byte) (number.isPair() ? 2 : 1))
                .putLong(number.number())
                .array();
    }

    /// Whether the session has locks that were lost with a leader.
    boolean hasLost() {
        for (var kept : held.values()) {
            if (isLost(kept.keeper)) {
                return true;
            }
        }
        return false;
    }

    private boolean isLost(@Nullable Transaction keeper) {
        return keeper != null && context.node.database().locksInUse(keeper).isLost();
    }

    /// Takes what was lost where locks are now. False if others were faster. Any thread.
    boolean renew() {
        use.lock();
        try {
            for (var lock : held.entrySet()) {
                var kept = lock.getValue();
                if (isLost(kept.keeper) && !isRenewed(lock.getKey(), kept)) {
                    return false;
                }
            }
            return true;
        } finally {
            use.unlock();
        }
    }

    private boolean isRenewed(LockNumber number, Held kept) {
        var next = begin();
        boolean isTaken = false;
        try {
            isTaken =
                    (!kept.isShared() || next.lock(key(number), Strength.SHARE, Wait.NEVER))
                            && (!kept.isExclusive()
                                    || next.lock(key(number), Strength.UPDATE, Wait.NEVER));
            return isTaken;
        } finally {
            var old = isTaken ? kept.keeper : next;
            if (isTaken) {
                kept.keeper = next;
            }
            if (old != null) {
                context.node.database().rollback(old);
            }
        }
    }

    @Override
    public boolean unlock(LockNumber number, boolean isShared) {
        use.lock();
        try {
            return isReleased(number, isShared);
        } finally {
            use.unlock();
        }
    }

    private boolean isReleased(LockNumber number, boolean isShared) {
        var known = held.get(number);
        if (known == null || (isShared ? known.shared : known.exclusive) == 0) {
            context.warn(
                    SqlState.WARNING,
                    "you don't own a lock of type " + (isShared ? "ShareLock" : "ExclusiveLock"));
            return false;
        }
        if (isShared) {
            known.shared--;
        } else {
            known.exclusive--;
        }
        if (!known.isExclusive() && !known.isShared()) {
            release(number, known);
        }
        return true;
    }

    @Override
    public void unlockAll() {
        use.lock();
        try {
            releaseAll();
        } finally {
            use.unlock();
        }
    }

    private void releaseAll() {
        for (var lock : held.entrySet()) {
            var kept = lock.getValue();
            kept.exclusive = 0;
            kept.shared = 0;
            if (!kept.isExclusive() && !kept.isShared()) {
                release(lock.getKey(), kept);
            }
        }
    }

    boolean isWaiting() {
        return waiting != null;
    }

    /// The locks of all keepers, and of the one that is waited in. Any thread.
    List<LocksInUse> kept() {
        var found = new ArrayList<LocksInUse>();
        var database = context.node.database();
        var keeper = waiting;
        if (keeper != null) {
            found.add(database.locksInUse(keeper));
        }
        for (var lock : held.values()) {
            var own = lock.keeper;
            if (own != null) {
                found.add(database.locksInUse(own));
            }
        }
        return found;
    }

    /// Tells each lock with PostgreSQL's name of its mode. Any thread.
    void forEach(BiConsumer<LockNumber, String> user) {
        held.forEach((number, kept) -> {
            if (kept.isExclusive()) {
                user.accept(number, "ExclusiveLock");
            }
            if (kept.isShared()) {
                user.accept(number, "ShareLock");
            }
        });
    }
}
