package dev.mainstay.sql.undo;

import dev.mainstay.sql.catalog.CatalogHistory;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.PartitionBound;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.change.HistoryReader;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.ChangeLogKeys;
import dev.mainstay.sql.txn.ChangeLogReader;
import dev.mainstay.sql.txn.ChangeRecord;
import dev.mainstay.sql.txn.ReplacedDefinitions;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import dev.mainstay.statemachine.mvcc.ChangeRows.KeyChange;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What DDL and TRUNCATE have done from the DROP of a table on, also in the running transaction.
///
/// A change is sent under definitions that were committed, or that its own log has. So the names
/// and bounds here are all those under which subscribers can have got a change since. That includes
/// those from before the DROP under which a transaction wrote that committed after it.
final class LaterChanges {
    /// The tables that the dropping transaction has written to or truncated.
    final Set<Integer> changedByDrop = new HashSet<>();

    final Set<Integer> truncatedWithCascade = new HashSet<>();

    /// Each place that a permanent table has had.
    final Set<Placement> placements = new HashSet<>();

    /// Whether a publication has had `publish_via_partition_root`.
    boolean hadViaRoot;

    /// Whether the log of a transaction with DDL or TRUNCATE is no longer kept.
    boolean hasGap;

    /// The names that each schema has had.
    private final Map<Integer, Set<String>> schemaNames = new HashMap<>();

    /// The last TRUNCATE of each table.
    private final Map<Integer, Moment> truncated = new HashMap<>();

    /// The epoch of the earliest change that was not committed before the DROP, as far as known.
    private long oldestEpoch = Long.MAX_VALUE;

    private final UndoContext context;
    private final int database;

    /// The last revision that had the table.
    private final long revision;

    /// A table's name, and its place in a partitioned table.
    ///
    /// @param parent 0 unless the table is a partition
    record Placement(int oid, int schema, String name, int parent, @Nullable PartitionBound bound) {
        static Placement of(Relation table) {
            var tree = table.inheritance();
            int parent = tree.isPartition() ? tree.parents().getFirst() : 0;
            return new Placement(
                    table.oid(), table.namespace(), table.name(), parent, tree.bound());
        }

        /// Returns whether a catalog has the table with this parent and this bound.
        boolean isPartitionIn(CatalogView catalog) {
            var table = catalog.relation(oid);
            return table != null
                    && of(table).parent == parent
                    && Objects.equals(of(table).bound, bound);
        }
    }

    /// A point in a change log: the committed catalog, and the first `count` own definitions.
    private record Moment(long epoch, List<ChangeRecord.Definition> definitions, int count) {}

    /// @param past the last catalog that had the table
    LaterChanges(UndoContext context, CatalogView past) {
        this.context = context;
        database = context.transaction().databaseOid();
        revision = past.pastRevision();
        past.objects().forEach(this::add);
        var own = new Log(false);
        context.transaction().changeLog().replay(own::take);
        own.finish();
        try (var view = context.transaction().store().open()) {
            for (var epoch = view.get(CatalogKeys.EPOCH);
                    epoch != null && epoch.modRevision() > revision;
                    epoch = view.history().ended(CatalogKeys.EPOCH, epoch.modRevision())) {
                Interrupts.check();
                readCommit(view, epoch.modRevision());
                readLog(view, epoch.modRevision());
            }
            addFormerDefinitions(view);
        }
    }

    /// Returns the tables that may have had a qualified name.
    Set<Integer> holdersOf(String schema, String name) {
        return placements.stream()
                .filter(one -> one.name.equals(name))
                .filter(one -> schemaNames.getOrDefault(one.schema, Set.of()).contains(schema))
                .map(Placement::oid)
                .collect(Collectors.toSet());
    }

    /// Returns whether a table has had several qualified names.
    boolean wasRenamed(Relation table) {
        return schemaNames.getOrDefault(table.namespace(), Set.of()).size() > 1
                || placements.stream()
                        .filter(one -> one.oid == table.oid())
                        .anyMatch(one ->
                                one.schema != table.namespace() || !one.name.equals(table.name()));
    }

    boolean wasTruncated(int table) {
        return truncated.containsKey(table);
    }

    /// Returns the catalog under which a table was last truncated, or null.
    @Nullable CatalogView atLastTruncate(int table) {
        var moment = truncated.get(table);
        if (moment == null) {
            return null;
        }
        var writes = new HashMap<Key, byte @Nullable []>();
        moment.definitions
                .subList(0, moment.count)
                .forEach(one -> writes.put(one.key(), one.value()));
        return CatalogHistory.withWrites(
                context.at(Math.max(moment.epoch, revision)).catalog(), writes);
    }

    private void add(Key key, byte @Nullable [] value) {
        add(CatalogHistory.decode(database, key, value));
    }

    private void add(@Nullable CatalogObject object) {
        switch (object) {
            case Relation table when table.kind().isTable() && table.session() == 0 ->
                    placements.add(Placement.of(table));
            case CatalogView.Namespace schema ->
                    schemaNames
                            .computeIfAbsent(schema.oid(), _ -> new HashSet<>())
                            .add(schema.name());
            case Publication publication -> hadViaRoot |= publication.isViaRoot();
            case null, default -> {}
        }
    }

    /// Adds the definitions that were replaced before the DROP, while a writer was open that
    /// committed after it. Only if there can be such definitions are the logs without DDL read.
    private void addFormerDefinitions(ReadView view) {
        var copies =
                ReplacedDefinitions.at(view, database, revision).stream()
                        .filter(copy -> canChangeBesideWriters(decode(copy.old())))
                        .toList();
        if (copies.isEmpty()) {
            return;
        }
        var key = ChangeLogKeys.head(database);
        for (var head = view.get(key);
                head != null && head.modRevision() > revision;
                head = view.history().ended(key, head.modRevision())) {
            Interrupts.check();
            oldestEpoch = Math.min(oldestEpoch, firstEpoch(view, head.value()));
        }
        copies.stream()
                .filter(copy -> copy.replacedAt() > oldestEpoch)
                .forEach(copy -> add(decode(copy.old())));
    }

    /// Returns whether DDL on an object does not wait for all writers whose changes it renames. A
    /// partition's writer holds no lock on the tables above it.
    private static boolean canChangeBesideWriters(@Nullable CatalogObject object) {
        return object instanceof CatalogView.Namespace
                || object instanceof Publication
                || (object instanceof Relation table && table.isPartitioned());
    }

    /// Returns the epoch of a log's first change, or 0 if the log is no longer kept.
    private static long firstEpoch(ReadView view, byte[] head) {
        var reader = new ChangeLogReader(head);
        try {
            for (var record = reader.next(view); record != null; record = reader.next(view)) {
                if (record instanceof ChangeRecord.Epoch first) {
                    return first.revision();
                }
            }
        } catch (SqlException e) {
            if (e.state() != SqlState.SNAPSHOT_TOO_OLD) {
                throw e;
            }
        }
        return 0;
    }

    private @Nullable CatalogObject decode(ChangeRecord.Definition definition) {
        return CatalogHistory.decode(database, definition.key(), definition.value());
    }

    /// Adds the definitions that a transaction has left.
    private void readCommit(ReadView view, long commit) {
        var definitions =
                new HistoryReader.Visitor() {
                    @Override
                    public boolean take(
                            ReadView same, ChangeSet part, KeyChange touched, long bytesMax) {
                        if (touched.isPut()
                                && CatalogKeys.isDefinitionIn(database, touched.key())) {
                            add(touched.key(), HistoryReader.written(same, touched.key(), part));
                        }
                        return true;
                    }

                    @Override
                    public boolean wantsIntentsFrom(Key key) {
                        return key.length() == 0 || key.bytes()[0] <= Keyspace.CATALOG;
                    }

                    @Override
                    public long takeBytes() {
                        return 0;
                    }
                };
        long lsn = view.history().lsnOf(commit);
        for (var reader = new HistoryReader(lsn - 1); reader.lsn() < lsn; ) {
            var _ = reader.read(view, first -> first.revision() == commit ? definitions : null);
        }
    }

    private void readLog(ReadView view, long commit) {
        var head = view.history().written(ChangeLogKeys.head(database), commit);
        if (head == null) {
            return;
        }
        var log = new Log(commit == revision + 1);
        var reader = new ChangeLogReader(head.value());
        try {
            for (var record = reader.next(view); record != null; record = reader.next(view)) {
                Interrupts.check();
                log.take(record);
            }
            log.finish();
        } catch (SqlException e) {
            if (e.state() != SqlState.SNAPSHOT_TOO_OLD) {
                throw e;
            }
            hasGap = true;
        }
    }

    /// Reads one transaction's log. The logs are read from the newest to the oldest.
    private final class Log {
        private final boolean isDrop;
        private final List<ChangeRecord.Definition> definitions = new ArrayList<>();
        private final Map<Integer, Moment> truncates = new HashMap<>();
        private long epoch;

        Log(boolean isDrop) {
            this.isDrop = isDrop;
        }

        void take(ChangeRecord record) {
            switch (record) {
                case ChangeRecord.Epoch next -> {
                    epoch = next.revision();
                    oldestEpoch = Math.min(oldestEpoch, epoch);
                }
                case ChangeRecord.Definition definition -> {
                    definitions.add(definition);
                    add(decode(definition));
                }
                case ChangeRecord.Row row -> changed(row.table());
                case ChangeRecord.Truncate truncate -> {
                    for (int table : truncate.tables()) {
                        changed(table);
                        truncates.put(table, new Moment(epoch, definitions, definitions.size()));
                    }
                    truncatedWithCascade.addAll(
                            truncate.isCascade() ? truncate.tables() : List.of());
                }
                case ChangeRecord.Chunk _, ChangeRecord.Message _, ChangeRecord.Origin _ -> {}
            }
        }

        private void changed(int table) {
            if (isDrop) {
                changedByDrop.add(table);
            }
        }

        void finish() {
            truncates.forEach(truncated::putIfAbsent);
        }
    }
}
