package dev.mainstay.sql.change;

import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.service.ChangeHistory.Erasure;
import dev.mainstay.sql.txn.ChangeLogKeys;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.ChangeRows.KeyChange;
import dev.mainstay.statemachine.mvcc.HistoryHorizon;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// One call of `ha.erase_history`, which raises the [HistoryHorizon] of the session's database.
///
/// A slot's consumer needs the change that masks a value as much as any other, so the call waits
/// for the slots. With `force`, a logical slot that is still behind is lost.
final class HistoryEraser {

    private static final Duration POLL = Duration.ofMillis(200);

    private final ReplicatedStore store;
    private final SlotStore slotStore;
    private final Env env;
    private final int database;

    HistoryEraser(TransactionManager transactions, Env env) {
        store = transactions.store();
        slotStore = new SlotStore(transactions);
        this.env = env;
        database = env.catalog().databaseOid();
    }

    /// Returns the LSN at which the readable history begins afterwards.
    long run(Erasure request) {
        long revision;
        try (var view = store.open(Recency.STRICT)) {
            var before = request.before();
            revision =
                    before == null ? view.position().revision() : before.keptRevision(view, store);
        }
        var passed = awaitSlots(revision, request.patience());
        if (!passed.isEmpty() && !request.isForced()) {
            throw new SqlException(
                            SqlState.OBJECT_IN_USE,
                            "cannot erase changes that a replication slot has not read")
                    .withDetail("These slots are behind: " + names(passed) + ".")
                    .withHint(
                            "Let their consumers catch up, or drop the slots. With force => true"
                                    + " the consumers must copy the tables again.");
        }
        while (!raiseHorizon(revision)) {
            env.checkCancelled();
        }
        if (!passed.isEmpty()) {
            var message = "erased changes that these slots had not read: " + names(passed);
            env.sendNotice(Notice.warning(SqlState.WARNING, message));
        }
        try (var view = store.open(Recency.STRICT)) {
            // Decoding does not ask for the horizon.
            long erased = HistoryHorizon.erased(view, database);
            slots(view).stream()
                    .filter(slot -> slot.definition().plugin() != null && slot.revision() < erased)
                    .forEach(slot -> slotStore.giveUp(slot.name()));
            return view.history().lsnOf(HistoryHorizon.of(view, database));
        }
    }

    /// Returns the slots that still lack a change up to a revision when the time is over.
    private List<StoredSlot> awaitSlots(long revision, Duration patience) {
        var wait = ClusterWait.of(WaitEvent.REPLICATION_SLOT, patience);
        var behind = slotsBehind(revision);
        if (!behind.isEmpty() && patience.isPositive()) {
            env.sendNotice(Notice.notice("waiting for replication slots: " + names(behind)));
        }
        while (!behind.isEmpty() && wait.pause(POLL)) {
            behind = slotsBehind(revision);
        }
        return behind;
    }

    private List<StoredSlot> slotsBehind(long revision) {
        try (var view = store.open(Recency.STRICT)) {
            return slots(view).stream().filter(slot -> isBehind(slot, revision, view)).toList();
        }
    }

    /// Returns the logical slots of the database, and the physical slots, which keep history for
    /// the readers of `ha.changes` in any database.
    private List<StoredSlot> slots(ReadView view) {
        return StoredSlot.all(view).stream()
                .filter(slot -> slot.isKept(view))
                .filter(slot ->
                        slot.definition().plugin() == null
                                || slot.definition().database() == database)
                .toList();
    }

    /// Returns whether a row or a definition has changed between a slot's position and a revision.
    private boolean isBehind(StoredSlot slot, long revision, ReadView view) {
        if (slot.revision() >= revision || revision <= HistoryHorizon.erased(view, database)) {
            return false;
        }
        try (var changes = view.history().from(slot.revision() + 1)) {
            for (var part = changes.nextPart();
                    part != null && part.revision() <= revision;
                    part = changes.nextPart()) {
                env.checkCancelled();
                if (part.hasIntents() || part.touched().stream().anyMatch(this::isContent)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isContent(KeyChange change) {
        var key = change.key().bytes();
        return key[0] == Keyspace.TABLE
                || Keyspace.isDefinition(key)
                || change.key().equals(ChangeLogKeys.head(database));
    }

    /// Returns false if another call has raised the horizon meanwhile.
    private boolean raiseHorizon(long revision) {
        var key = HistoryHorizon.erasedKey(database);
        long horizon = revision;
        byte[] record;
        try (var view = store.open(Recency.STRICT)) {
            // No slot is ever at the end of the log, since storing its position is a commit. One
            // that has read everything stands at the same rows, so the horizon may stay there.
            for (var slot : slots(view)) {
                if (!isBehind(slot, revision, view)) {
                    horizon = Math.min(horizon, slot.revision());
                }
            }
            record = view.record(key.bytes());
        }
        if (horizon <= HistoryHorizon.erased(record)) {
            return true;
        }
        List<Write> writes = List.of(new Write.Put(key, HistoryHorizon.encode(horizon)));
        Expect unchanged =
                record == null
                        ? new Expect.Absent(key)
                        : new Expect.AtRevision(key, VersionRecords.modRevision(record));
        return store.commit(new ReplicatedStore.Effects(store.newId(), writes, List.of(unchanged)))
                == ReplicatedStore.CommitResult.COMMITTED;
    }

    private static String names(List<StoredSlot> slots) {
        return slots.stream().map(StoredSlot::name).collect(Collectors.joining(", "));
    }
}
