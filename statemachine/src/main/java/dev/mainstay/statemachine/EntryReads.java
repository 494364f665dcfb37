package dev.mainstay.statemachine;

import dev.mainstay.statemachine.apply.NamedKeys;
import dev.mainstay.statemachine.apply.Outcomes;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.IngestRows;
import dev.mainstay.statemachine.mvcc.IntentRows;
import dev.mainstay.statemachine.mvcc.IntentSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.LeaseRows;
import dev.mainstay.statemachine.mvcc.MetaRows;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.storage.ReadPlan;
import dev.mainstay.statemachine.storage.ReadPlan.Row;
import dev.mainstay.statemachine.storage.ReadPlan.Scan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Predicts what applying an entry will read from the store. The prediction itself reads nothing.
final class EntryReads {

    /// A planned key counts at least so much against a scan's bytes, which bounds their number.
    private static final int KEY_BYTES_MIN = 40;

    private final ReadPlan plan = new ReadPlan();
    private final List<IntentSet> sets;

    private EntryReads(StateMetadata state) {
        sets = state.large().sets();
    }

    static ReadPlan of(List<ByteBuffer> commands, StateMetadata state) {
        var reads = new EntryReads(state);
        commands.forEach(command -> reads.add(CommandCodec.decode(command)));
        return reads.plan;
    }

    private void add(Command command) {
        // The ids of nodes count up, so they seldom need a lookup, and then share their blocks.
        if (!command.id().isNodeGenerated()) {
            add(ColumnFamily.OUTCOME, Outcomes.key(command.id()));
        }
        switch (command) {
            case Command.Commit commit -> add(commit.expects(), commit.writes());
            case Command.CommitIntents large -> add(large.commit());
            case Command.Purge purge -> add(purge.expects(), purge.writes());
            case Command.KvTxn txn -> {
                var named = NamedKeys.of(txn);
                named.leases().forEach(this::addLease);
                named.keys().forEach(this::addKey);
                named.ranges().forEach(range -> plan.scans().add(startOf(range)));
            }
            case Command.StageIntents part -> part.intents().forEach(this::addIntent);
            case Command.FoldIntents fold ->
                    sets.stream()
                            .filter(set -> set.txn() == fold.txn())
                            .forEach(set -> plan.scans().add(foldedRows(set, fold.keys())));
            case Command.Ingest ingest -> {
                addKey(ingest.marker());
                plan.scans().add(overwrittenRows(ingest.rows()));
            }
            case Command.GrantLease grant -> addLease(grant.lease());
            case Command.RevokeLease revoke -> addEndingLease(revoke.lease());
            case Command.ExpireLease expire -> addEndingLease(expire.lease());
            case Command.PutSetting put -> add(ColumnFamily.META, MetaRows.setting(put.name()));
            case Command.Stage _,
                    Command.Unstage _,
                    Command.DiscardIntents _,
                    Command.Fork _,
                    Command.RaiseHistoryFloor _,
                    Command.RaiseOutcomeFloor _,
                    Command.Compact _,
                    Command.VoidTxn _,
                    Command.NodeStart _ -> {}
        }
    }

    private void add(List<Command.Expect> expects, List<Command.Write> writes) {
        expects.forEach(expect -> addKey(expect.key()));
        writes.forEach(write -> addKey(write.key()));
    }

    private void add(ColumnFamily family, byte[] key) {
        plan.rows().add(new Row(family, key));
    }

    private void addKey(Key key) {
        addStoredIntents(key);
        plan.rows().add(newest(key));
    }

    private void addIntent(Command.Intent intent) {
        if (intent.expect() == null) {
            addStoredIntents(intent.key());
        } else {
            addKey(intent.key());
        }
    }

    private void addStoredIntents(Key key) {
        for (var set : sets) {
            if (set.spans(key)) {
                add(ColumnFamily.STAGE, IntentRows.WRITES.row(set.txn(), key));
                if (set.isCommitted()) {
                    // Folding the intent early reads the version that it ends.
                    plan.rows().add(newest(key));
                } else {
                    add(ColumnFamily.STAGE, IntentRows.GUARDS.row(set.txn(), key));
                }
            }
        }
    }

    private void addLease(long lease) {
        add(ColumnFamily.LEASE, LeaseRows.lease(lease));
    }

    private void addEndingLease(long lease) {
        addLease(lease);
        plan.scans().add(attachedRows(lease));
    }

    private static Scan attachedRows(long lease) {
        return (stored, bytesMax) -> {
            int keysMax = (int) (bytesMax / KEY_BYTES_MIN);
            var keys = new StateReader(stored).leaseKeys(lease, keysMax, bytesMax);
            return keys.stream().map(EntryReads::newest).toList();
        };
    }

    private static Scan startOf(KeyRange range) {
        var span = range.span();
        return (stored, bytesMax) -> {
            long bytes = 0;
            try (var rows = stored.scan(ColumnFamily.CURRENT, span.from(), span.to(), false)) {
                while (bytes < bytesMax && rows.next()) {
                    bytes += rows.key().length + rows.value().length;
                }
            }
            return List.of();
        };
    }

    private static Scan foldedRows(IntentSet set, int keysMax) {
        var all = new KeyRange(set.from(), null);
        return (stored, bytesMax) -> {
            var rows = new ArrayList<Row>();
            long bytes = 0;
            try (var intents = IntentRows.WRITES.scan(stored, set, all, false)) {
                while (rows.size() < keysMax && bytes < bytesMax && intents.next()) {
                    var key = IntentRows.key(intents.key());
                    rows.add(newest(key));
                    bytes += key.length() + intents.value().length;
                }
            }
            return rows;
        };
    }

    /// Plans the keys of a run only if stored rows lie between them. Other runs are taken whole.
    private static Scan overwrittenRows(IngestRows run) {
        var span = run.range().span();
        return (stored, _) -> {
            var rows = new ArrayList<Row>();
            try (var found = stored.scan(ColumnFamily.CURRENT, span.from(), span.to(), false)) {
                if (found.next()) {
                    run.forEach((key, _) -> rows.add(new Row(ColumnFamily.CURRENT, key)));
                }
            }
            return rows;
        };
    }

    private static Row newest(Key key) {
        return new Row(ColumnFamily.CURRENT, key.bytes());
    }
}
