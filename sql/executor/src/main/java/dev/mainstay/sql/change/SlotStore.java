package dev.mainstay.sql.change;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.ReplicationSlots.Definition;
import dev.mainstay.sql.txn.SlotLock;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.LsnText;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Replication slots, kept in the store. The leader reads them there before it discards history.
/// Each change commits at once, on any node. The caller holds the [SlotLock] of a slot that it
/// changes. Thread-safe.
public final class SlotStore {

    /// The lock timeout. The lock is only held for the duration of one commit.
    private static final long LOCK_MILLIS = 10_000;

    private final TransactionManager transactions;

    public SlotStore(TransactionManager transactions) {
        this.transactions = transactions;
    }

    /// Creates a slot, and returns its LSN.
    ///
    /// @param start where the slot begins to retain history; null if it retains none
    /// @param most the limit on the number of slots
    public long create(Definition slot, @Nullable Position start, long most) {
        var created = start == null ? used(slot, 0, 0) : used(slot, start.revision(), start.lsn());
        return change((transaction, view) -> add(transaction, view, created, most));
    }

    /// Creates a slot at the position of another, and returns that position.
    public long copy(String original, Definition copy, long most) {
        return change((transaction, view) -> {
            var slot = StoredSlot.find(view, original).settled(view);
            if (!slot.isKept(view)) {
                throw SqlErrors.wrongState(
                        "cannot copy a replication slot that doesn't reserve WAL");
            }
            var _ = slot.checkForks(view, 0);
            return add(transaction, view, used(copy, slot.revision(), slot.lsn()), most);
        });
    }

    private static StoredSlot used(Definition slot, long revision, long lsn) {
        return new StoredSlot(
                slot,
                revision,
                lsn,
                System.currentTimeMillis(),
                false,
                false,
                StoredSlot.Failures.NONE);
    }

    private static long add(Transaction transaction, ReadView view, StoredSlot slot, long most) {
        var present = StoredSlot.all(view);
        if (present.stream().anyMatch(other -> other.name().equals(slot.name()))) {
            throw exists(slot.name());
        }
        if (present.size() >= most) {
            throw new SqlException(
                            SqlState.CONFIGURATION_LIMIT_EXCEEDED,
                            "all replication slots are in use")
                    .withHint("Free one or increase max_replication_slots.");
        }
        transaction.put(slot.key(), slot.value());
        return slot.lsn();
    }

    /// Returns whether a permanent slot has this name. Asks the leader only to confirm that one
    /// has.
    public boolean isPermanent(String name) {
        try (var view = transactions.store().open()) {
            if (!StoredSlot.isPermanent(view, name)) {
                return false;
            }
        }
        try (var view = transactions.store().open(Recency.STRICT)) {
            return StoredSlot.isPermanent(view, name);
        }
    }

    public static SqlException exists(String name) {
        return SqlErrors.duplicateObject("replication slot \"" + name + "\" already exists");
    }

    /// Advances a slot, at most to the end of the log, and returns its new LSN.
    public long advance(String name, long lsn) {
        return change((transaction, view) -> {
            var slot = StoredSlot.find(view, name).settled(view);
            checkCanAdvance(slot, view, lsn);
            var _ = slot.checkForks(view, lsn);
            return move(transaction, view, slot, lsn, false);
        });
    }

    /// Stores the position that a consumer has confirmed. The slot never goes back, and a lost slot
    /// stays lost.
    ///
    /// @param isStreamed see [StoredSlot#settled]
    public void confirm(String name, long lsn, boolean isStreamed) {
        long _ =
                change((transaction, view) -> {
                    var slot = StoredSlot.find(view, name).settled(view);
                    return slot.isKept(view)
                            ? move(transaction, view, slot, Math.max(slot.lsn(), lsn), isStreamed)
                            : 0L;
                });
    }

    private static long move(
            Transaction transaction, ReadView view, StoredSlot slot, long lsn, boolean isStreamed) {
        long newest = view.position().lsn();
        long target = Long.compareUnsigned(lsn, newest) < 0 ? lsn : newest;
        var next =
                new StoredSlot(
                        slot.definition(),
                        view.history().revisionAt(target),
                        target,
                        System.currentTimeMillis(),
                        isStreamed,
                        false,
                        target > slot.lsn() ? StoredSlot.Failures.NONE : slot.failures());
        transaction.put(next.key(), next.value());
        return target;
    }

    private static void checkCanAdvance(StoredSlot slot, ReadView view, long lsn) {
        if (!slot.isKept(view)) {
            throw SqlErrors.wrongState(
                            "replication slot \"" + slot.name() + "\" cannot be advanced")
                    .withDetail(
                            "This slot has never previously reserved WAL, or it has been"
                                    + " invalidated.");
        }
        if (Long.compareUnsigned(lsn, slot.lsn()) < 0) {
            throw SqlErrors.wrongState(
                    "cannot advance replication slot to %s, minimum is %s"
                            .formatted(LsnText.of(lsn), LsnText.of(slot.lsn())));
        }
    }

    public void redefine(Definition changed) {
        change((transaction, view) -> {
            var slot = StoredSlot.find(view, changed.name());
            // A slot that is stored after a fork counts as checked against it.
            var _ = slot.checkForks(view, 0);
            transaction.put(slot.key(), slot.with(changed).value());
            return slot;
        });
    }

    public void drop(String name) {
        change((transaction, view) -> {
            transaction.delete(StoredSlot.find(view, name).key());
            return name;
        });
    }

    /// Drops the logical slots of a database as a part of the caller's transaction.
    public void dropAllOf(int database, Transaction transaction) {
        transaction.keyLocks().lock(StoredSlot.FROM, RowLockMode.UPDATE, LockWait.BLOCK);
        try (var view = transactions.store().open(Recency.STRICT)) {
            for (var slot : StoredSlot.all(view)) {
                if (slot.definition().database() == database) {
                    transaction.delete(slot.key());
                }
            }
        }
    }

    /// Notes that a reader of a logical slot has failed. Never fails.
    ///
    /// @param error see [StoredSlot.Failures]
    public void noteFailure(String name, String error) {
        try {
            change((transaction, view) -> {
                var slot = StoredSlot.find(view, name);
                transaction.put(slot.key(), slot.failed(error).value());
                return name;
            });
        } catch (SqlException _) {
            // The cluster's health is bad then for another reason, and the next reader fails again.
        }
    }

    /// Marks a slot as lost, because rows that it needs have been deleted.
    public void giveUp(String name) {
        change((transaction, view) -> {
            var slot = StoredSlot.find(view, name);
            transaction.put(slot.key(), slot.givenUp(false).value());
            return name;
        });
    }

    /// Drops the temporary slots whose sessions are gone. Called on the leader.
    public void dropAbandoned() {
        for (var name : temporarySlots()) {
            try (var lock = SlotLock.tryTake(transactions, 0, name)) {
                if (lock != null && temporarySlots().contains(name)) {
                    drop(name);
                }
            }
        }
    }

    private List<String> temporarySlots() {
        try (var view = transactions.store().open()) {
            return StoredSlot.all(view).stream()
                    .filter(slot -> slot.definition().isTemporary())
                    .map(StoredSlot::name)
                    .toList();
        }
    }

    /// Invalidates the slots that are too far behind or have been idle for too long, and returns
    /// their names. Called on the leader.
    ///
    /// @param bytes the greatest lag; negative for no limit
    /// @param idle the slots that [IdleSlots] has found
    public List<String> limit(long bytes, Set<String> idle) {
        try (var view = transactions.store().open()) {
            if (beyond(view, bytes, idle).isEmpty()) {
                return List.of();
            }
        }
        return change((transaction, view) -> {
            var found = beyond(view, bytes, idle);
            for (var slot : found) {
                transaction.put(slot.key(), slot.givenUp(idle.contains(slot.name())).value());
            }
            return found.stream().map(StoredSlot::name).toList();
        });
    }

    /// Returns the slots beyond a limit, and those whose history was discarded for lack of space.
    private List<StoredSlot> beyond(ReadView view, long bytes, Set<String> idle) {
        return StoredSlot.all(view).stream()
                .filter(slot -> slot.revision() != 0)
                .filter(slot ->
                        !slot.isKept(view)
                                || (bytes >= 0
                                        && slot.lagBytes(view) > bytes
                                        && slot.settled(view).lagBytes(view) > bytes)
                                || (idle.contains(slot.name()) && !isActive(slot)))
                .toList();
    }

    private boolean isActive(StoredSlot slot) {
        try (var lock = SlotLock.tryTake(transactions, 0, slot.name())) {
            return lock == null;
        }
    }

    /// Runs a change in a transaction of its own, on the newest state and serialized with other
    /// slot changes.
    private <T> T change(BiFunction<Transaction, ReadView, T> work) {
        try (var internal = transactions.beginInternal(DatabaseKeys.FIRST, LOCK_MILLIS)) {
            var transaction = internal.transaction();
            transaction.keyLocks().lock(StoredSlot.FROM, RowLockMode.UPDATE, LockWait.BLOCK);
            transaction.beginStatement(true);
            T answer = work.apply(transaction, transaction.snapshots().view());
            internal.commit();
            return answer;
        }
    }
}
