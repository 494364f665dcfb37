package dev.mainstay.sql.change;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.ChangeLogKeys;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Has the writers of a database keep a [ChangeLog] while the database has a logical slot.
/// Thread-safe.
///
/// Switching on takes three steps: store [ChangeLogKeys#required], wait for the transactions that
/// may have decided against a log, and store [ChangeLogKeys#complete]. A new slot begins after
/// that.
///
/// Every further slot waits for the open writers too. Their changes may be from before a table was
/// published, and then only the slot's snapshot can bring them to a subscriber.
public final class ChangeLogSwitch {
    /// How long the leader's periodic work waits for a writer, before it leaves the rest to its
    /// next run.
    private static final long UPKEEP_WAIT_MILLIS = 1_000;

    private final TransactionManager transactions;
    private final ReplicatedStore store;

    public ChangeLogSwitch(TransactionManager transactions) {
        this.transactions = transactions;
        store = transactions.store();
    }

    /// Returns the revision after which each transaction that changes rows of a database has a log,
    /// or `Long.MAX_VALUE` if there is none.
    public static long completeSince(ReadView view, int database) {
        var record = view.record(ChangeLogKeys.complete(database).bytes());
        return record == null ? Long.MAX_VALUE : VersionRecords.modRevision(record);
    }

    /// Returns whether the transaction's database has a logical slot that cannot rely on change
    /// logs yet, because of an upgrade.
    public static boolean isIncomplete(Transaction transaction) {
        int database = transaction.databaseOid();
        try (var view = transaction.store().open()) {
            return completeSince(view, database) == Long.MAX_VALUE
                    && decodedDatabases(view).contains(database);
        }
    }

    /// Throws 55000 while [#isIncomplete]. A slot gets only the net changes of a transaction
    /// without a log, and those do not tell a TRUNCATE from a rewrite, nor when a table was
    /// published.
    ///
    /// @param action such as "truncate a table"
    public static void requireComplete(Transaction transaction, String action) {
        if (isIncomplete(transaction)) {
            throw SqlErrors.wrongState(
                            "cannot "
                                    + action
                                    + " until the logical replication slots are upgraded")
                    .withHint(
                            "Try again in a new transaction. The upgrade waits for the open ones.");
        }
    }

    /// Switches the logs of a transaction's database on, and keeps them on while `creation` creates
    /// a slot.
    ///
    /// @param waiter the transaction that waits for the database's writers
    public <T> T whileOn(Transaction waiter, Supplier<T> creation) {
        try (var internal = transactions.beginInternal()) {
            var holder = internal.transaction();
            var key = ChangeLogKeys.required(waiter.databaseOid()).bytes();

            holder.keyLocks().lock(key, RowLockMode.KEY_SHARE, LockWait.BLOCK);
            switchOn(waiter);
            T created = creation.get();
            // Otherwise the leader may have switched the logs off meanwhile.
            holder.locks().checkAtEnd();
            return created;
        }
    }

    private void switchOn(Transaction waiter) {
        int database = waiter.databaseOid();
        var required = ChangeLogKeys.required(database);
        putIfAbsent(required, List.of());
        waiter.tables().awaitAllWriters();
        putIfAbsent(ChangeLogKeys.complete(database), List.of(new Expect.Present(required)));
    }

    private void putIfAbsent(Key key, List<Expect> others) {
        if (exists(key)) {
            return;
        }
        var expects = new ArrayList<>(others);
        expects.add(new Expect.Absent(key));
        List<Write> writes = List.of(new Write.Put(key, new byte[0]));
        var _ = store.commit(new ReplicatedStore.Effects(store.newId(), writes, expects));
        if (!exists(key)) {
            throw SqlErrors.serializationFailure(
                    "could not start logical decoding because the leader has changed");
        }
    }

    private boolean exists(Key key) {
        try (var view = store.open(Recency.STRICT)) {
            return view.record(key.bytes()) != null;
        }
    }

    /// Switches the logs off where no slot needs them, and on for the slots that are older than
    /// change logs. Called on the leader.
    public void runUpkeep() {
        var unused = new HashSet<Integer>();
        Set<Integer> incomplete;
        try (var view = store.open();
                var switches =
                        view.records(
                                ChangeLogKeys.SWITCHES.from().bytes(),
                                Objects.requireNonNull(ChangeLogKeys.SWITCHES.to()).bytes(),
                                false)) {
            while (switches.next()) {
                unused.add(ChangeLogKeys.database(switches.key()));
            }
            incomplete = decodedDatabases(view);
            unused.removeAll(incomplete);
            incomplete.removeIf(database -> completeSince(view, database) != Long.MAX_VALUE);
        }
        unused.forEach(this::switchOff);
        incomplete.forEach(this::trySwitchOn);
    }

    private static Set<Integer> decodedDatabases(ReadView view) {
        return StoredSlot.all(view).stream()
                .filter(slot -> slot.definition().plugin() != null && slot.isKept(view))
                .map(slot -> slot.definition().database())
                .collect(Collectors.toCollection(HashSet::new));
    }

    private void switchOff(int database) {
        var required = ChangeLogKeys.required(database).bytes();
        try (var internal = transactions.beginInternal()) {
            var transaction = internal.transaction();
            if (transaction.keyLocks().lock(required, RowLockMode.UPDATE, LockWait.NEVER)) {
                transaction.beginStatement(true);
                if (!decodedDatabases(transaction.snapshots().view()).contains(database)) {
                    transaction.delete(required);
                    transaction.delete(ChangeLogKeys.complete(database).bytes());
                    transaction.delete(ChangeLogKeys.head(database).bytes());
                }
            }
            internal.commit();
        }
    }

    private void trySwitchOn(int database) {
        try (var waiter = transactions.beginInternal(database, UPKEEP_WAIT_MILLIS)) {
            switchOn(waiter.transaction());
        } catch (SqlException e) {
            if (e.state() != SqlState.LOCK_NOT_AVAILABLE) {
                throw e;
            }
        }
    }
}
