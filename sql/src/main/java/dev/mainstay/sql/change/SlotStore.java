package dev.mainstay.sql.change;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.ReplicationSlots;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.LockWait;
import dev.mainstay.sql.txn.RowLockMode;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Replication slots, kept in the store. The leader reads them there before it discards history.
/// Thread-safe.
public final class SlotStore implements ReplicationSlots {

    /// The lock timeout. The lock is only held for the duration of one commit.
    private static final long LOCK_MILLIS = 10_000;

    private final TransactionManager transactions;

    public SlotStore(TransactionManager transactions) {
        this.transactions = transactions;
    }

    @Override
    public List<SlotStatus> all() {
        try (var view = transactions.store().open()) {
            return StoredSlot.all(view).stream().map(slot -> show(slot, view)).toList();
        }
    }

    private static SlotStatus show(StoredSlot slot, ReadView view) {
        if (!slot.isKept(view)) {
            return new SlotStatus(slot.name(), null, slot.lsn() == 0 ? null : "lost");
        }
        boolean isOldest = slot.revision() == view.historyFloor() && slot.revision() > 1;
        return new SlotStatus(slot.name(), slot.lsn(), isOldest ? "extended" : "reserved");
    }

    @Override
    public @Nullable Long create(String name, boolean keepsHistory, long most) {
        long lsn =
                change((transaction, view) -> {
                    var now = view.position();
                    var slot =
                            keepsHistory ? used(name, now.revision(), now.lsn()) : used(name, 0, 0);
                    return add(transaction, view, slot, most);
                });
        return keepsHistory ? (Long) lsn : null;
    }

    @Override
    public void copy(String original, String name, long most) {
        change((transaction, view) -> {
            var slot = find(view, original);
            if (!slot.isKept(view)) {
                throw new SqlException(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "cannot copy a replication slot that doesn't reserve WAL");
            }
            return add(transaction, view, used(name, slot.revision(), slot.lsn()), most);
        });
    }

    private static StoredSlot used(String name, long revision, long lsn) {
        return new StoredSlot(name, revision, lsn, System.currentTimeMillis());
    }

    private static long add(Transaction transaction, ReadView view, StoredSlot slot, long most) {
        var present = StoredSlot.all(view);
        if (present.stream().anyMatch(other -> other.name().equals(slot.name()))) {
            throw new SqlException(
                    SqlState.DUPLICATE_OBJECT,
                    "replication slot \"" + slot.name() + "\" already exists");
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

    private static StoredSlot find(ReadView view, String name) {
        return StoredSlot.all(view).stream()
                .filter(slot -> slot.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new SqlException(
                                SqlState.UNDEFINED_OBJECT,
                                "replication slot \"" + name + "\" does not exist"));
    }

    @Override
    public long advance(String name, long lsn) {
        return change((transaction, view) -> {
            var slot = find(view, name);
            checkCanAdvance(slot, view, lsn);
            long newest = view.position().lsn();
            long target = Long.compareUnsigned(lsn, newest) < 0 ? lsn : newest;
            var next = used(name, view.history().revisionAt(target), target);
            transaction.put(next.key(), next.value());
            return target;
        });
    }

    private static void checkCanAdvance(StoredSlot slot, ReadView view, long lsn) {
        if (!slot.isKept(view)) {
            throw new SqlException(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "replication slot \"" + slot.name() + "\" cannot be advanced")
                    .withDetail(
                            "This slot has never previously reserved WAL, or it has been"
                                    + " invalidated.");
        }
        if (Long.compareUnsigned(lsn, slot.lsn()) < 0) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "cannot advance replication slot to %s, minimum is %s"
                            .formatted(ChangeReader.shown(lsn), ChangeReader.shown(slot.lsn())));
        }
    }

    @Override
    public void drop(String name) {
        change((transaction, view) -> {
            transaction.delete(find(view, name).key());
            return name;
        });
    }

    /// Invalidates the slots that are too far behind or have been idle for too long, and returns
    /// their names. Called on the leader.
    ///
    /// @param bytes the greatest lag; negative for no limit
    /// @param idleMillis the longest idle time; 0 for no limit
    public List<String> limit(long bytes, long idleMillis) {
        try (var view = transactions.store().open()) {
            if (beyond(view, bytes, idleMillis).isEmpty()) {
                return List.of();
            }
        }
        return change((transaction, view) -> {
            var found = beyond(view, bytes, idleMillis);
            found.forEach(slot -> transaction.put(slot.key(), slot.givenUp().value()));
            return found.stream().map(StoredSlot::name).toList();
        });
    }

    /// Returns the slots beyond a limit, and those whose history was discarded for lack of space.
    private static List<StoredSlot> beyond(ReadView view, long bytes, long idleMillis) {
        long lsn = view.position().lsn();
        long now = System.currentTimeMillis();
        return StoredSlot.all(view).stream()
                .filter(slot -> slot.revision() != 0)
                .filter(slot ->
                        !slot.isKept(view)
                                || (bytes >= 0 && lsn - slot.lsn() > bytes)
                                || (idleMillis > 0 && now - slot.usedMillis() > idleMillis))
                .toList();
    }

    /// Runs a change in a transaction of its own, on the newest state and serialized with other
    /// slot changes.
    private <T> T change(BiFunction<Transaction, ReadView, T> work) {
        var transaction = transactions.begin(Isolation.READ_COMMITTED, false, LOCK_MILLIS);
        T answer;
        try {
            transaction.beginStatement(true);
            transaction.lock(StoredSlot.FROM, RowLockMode.UPDATE, LockWait.BLOCK);
            transaction.readSet().expectUnchanged(StoredSlot.FROM, StoredSlot.TO);
            try (var view = transactions.store().open()) {
                answer = work.apply(transaction, view);
            }
        } catch (RuntimeException e) {
            transactions.rollback(transaction);
            throw e;
        }
        transactions.commit(transaction);
        return answer;
    }
}
