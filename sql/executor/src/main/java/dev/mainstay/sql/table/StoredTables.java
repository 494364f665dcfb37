package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogHistory;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.execute.TableAccess;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.plan.CatalogStatistics;
import dev.mainstay.sql.plan.tree.Fragment;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.TidLookup;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.row.EtcdRows;
import dev.mainstay.sql.service.IndexChecks;
import dev.mainstay.sql.service.TableActivity;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.layout.TableLayouts;
import dev.mainstay.sql.table.lock.LockedRows;
import dev.mainstay.sql.table.modify.MergedRows;
import dev.mainstay.sql.table.modify.ModifiedRows;
import dev.mainstay.sql.table.modify.ViewRows;
import dev.mainstay.sql.table.scan.FixedSnapshotScans;
import dev.mainstay.sql.table.scan.IndexCheck;
import dev.mainstay.sql.table.scan.IndexScan;
import dev.mainstay.sql.table.scan.KeyRangeSplitter;
import dev.mainstay.sql.table.scan.NearestScan;
import dev.mainstay.sql.table.scan.ScanSource;
import dev.mainstay.sql.table.scan.TableScan;
import dev.mainstay.sql.table.scan.TidScan;
import dev.mainstay.sql.table.scan.TokenScan;
import dev.mainstay.sql.table.scan.VectorGraphs;
import dev.mainstay.sql.table.statistics.ModifiedRowCounts;
import dev.mainstay.sql.table.write.ForeignKeyChecks;
import dev.mainstay.sql.table.write.ReplicaIdentityChecks;
import dev.mainstay.sql.table.write.ResultTable;
import dev.mainstay.sql.table.write.RowNumbers;
import dev.mainstay.sql.table.write.TableWriter;
import dev.mainstay.sql.txn.CommittedCursor;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.sql.txn.RelationCounts;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.storage.ByteReader.Span;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Creates the executor's nodes that scan, lock and write stored tables. All sessions share one
/// instance.
public final class StoredTables implements TableAccess {

    private final TableLayouts layouts = new TableLayouts();
    private final CatalogHistory pastCatalogs = new CatalogHistory();
    public final CatalogStatistics.Cache statistics = new CatalogStatistics.Cache();
    private final RowNumbers numbers;

    final ModifiedRowCounts modified;
    public final VectorGraphs graphs;

    public StoredTables(TransactionManager transactions) {
        numbers = new RowNumbers(transactions);
        modified = new ModifiedRowCounts(transactions.store());
        graphs = new VectorGraphs(transactions.store());
    }

    @Override
    public Rows scan(Plan.SeqScan plan, Execution execution) {
        FixedSnapshotScans.checkColumns(plan.table(), plan.columns(), execution);
        var source = beginScan(plan.table(), null, execution);
        execution.transaction().dryRun.noteScan(false);
        var counts = numbers.counts(execution.transaction(), plan.table().oid());

        return new TableScan(plan, source, execution, counts, true);
    }

    @Override
    public Rows scan(Plan.IndexScan plan, Execution execution) {
        FixedSnapshotScans.checkColumns(plan.table(), plan.columns(), execution);
        var dryRun = execution.transaction().dryRun;
        if (dryRun.isActive()) {
            dryRun.noteScan(
                    plan.isUniqueMatch()
                            && Arrays.stream(plan.columns()).anyMatch(one -> one == Plan.ROW_KEY));
        }
        if (TidLookup.is(plan)) {
            return new TidScan(plan, beginScan(plan.table(), null, execution), execution);
        }
        var source = beginScan(plan.table(), plan.index(), execution);
        var counts = numbers.counts(execution.transaction(), plan.index().oid());

        if (plan.isNearestSearch()) {
            return new NearestScan(plan, source, execution, counts, graphs);
        }
        if (!plan.index().isBtree()) {
            return new TokenScan(plan, source, execution, counts);
        }
        var bitmap = plan.entries().bitmap();
        return new IndexScan(
                plan,
                source,
                execution,
                counts,
                true,
                bitmap == null ? null : scan(bitmap, execution));
    }

    @Override
    public boolean isShareable(Plan scan, Execution execution) {
        var table = Fragment.table(scan);
        if (table.storage() == EtcdRows.STORAGE
                || execution.transaction().dryRun.isRunning()
                || PastTable.revision(table, execution.catalog()) != 0
                || FixedSnapshotScans.readsOldStorage(table, execution.catalog())
                || FixedSnapshotScans.showsOnlyOwnRows(table, execution.transaction())) {
            return false;
        }
        return isCommitted(table.storage(), execution)
                && (!(scan instanceof Plan.IndexScan by)
                        || by.index().holdsRows()
                        || (isCommitted(by.index().storage(), execution)
                                && !by.index().mayHaveStaleEntries()));
    }

    private static boolean isCommitted(int storage, Execution execution) {
        var from = TableLayout.prefix(storage);
        var view = CommittedCursor.view(execution.transaction(), from, IndexKeys.endOfPrefix(from));
        return view != null && view.hasHistory();
    }

    @Override
    public List<KeyRange> split(Plan scan, int count, Execution execution) {
        var from = TableLayout.prefix(Fragment.table(scan).storage());
        // Opening the scan takes its locks.
        try (var rows =
                scan instanceof Plan.IndexScan by
                        ? scan(by, execution)
                        : scan((Plan.SeqScan) scan, execution)) {
            var span =
                    count == 0
                            ? null
                            : rows instanceof IndexScan by
                                    ? by.onlySpan()
                                    : new Span(from, IndexKeys.endOfPrefix(from));
            if (span == null) {
                return List.of();
            }
            var transaction = execution.transaction();
            var ranges =
                    KeyRangeSplitter.split(
                            transaction, span.from(), Objects.requireNonNull(span.to()), count);
            if (!ranges.isEmpty()) {
                // All ranges together count as one scan.
                int relation =
                        scan instanceof Plan.IndexScan by
                                ? by.index().oid()
                                : Fragment.table(scan).oid();
                numbers.counts(transaction, relation).addScan(execution.env().statementMicros());
            }
            return ranges;
        }
    }

    @Override
    public TableAccess at(
            PastState state, int database, RelationCounts own, Plan divided, KeyRange range) {
        return new CommittedTables(this, state, numbers.counts(database), own, divided, range);
    }

    /// Returns the counters behind `pg_stat_user_tables` and `pg_stat_user_indexes`.
    public TableActivity activity(int database) {
        return numbers.counts(database);
    }

    /// Frees the counters of dropped databases, tables, indexes and functions.
    public void retain(IntPredicate exists, IntFunction<CatalogView> catalogs) {
        numbers.counts.keySet().removeIf(database -> !exists.test(database));
        numbers.counts.forEach((database, counts) ->
                counts.forgetDropped(() -> existsIn(catalogs.apply(database))));
    }

    private static IntPredicate existsIn(CatalogView catalog) {
        return oid ->
                catalog.relation(oid) != null
                        || catalog.tableOfIndex(oid) != null
                        || catalog.routine(oid) != null;
    }

    /// Returns the sum of the counted changes under these storage numbers.
    public long countedChanges(int[] storages) {
        return Arrays.stream(storages).mapToLong(modified::of).sum();
    }

    /// Counts all changes that this node has applied, for [StoredSizes#modifiedRows].
    public void countChanges() {
        while (!modified.catchUp()) {
            Interrupts.check();
        }
    }

    /// Returns how many rows of a table were changed since its last ANALYZE, as far as they are
    /// counted.
    ///
    /// @param liveRows returns the number of the table's rows
    public long modifiedRows(
            Relation table, @Nullable TableStatistics statistics, LongSupplier liveRows) {
        // The rows of a bulk load need not be in the history one by one.
        boolean isNew =
                statistics == null
                        || (statistics.storage() != 0 && statistics.storage() != table.storage());
        return Math.max(modified.of(table.storage()), isNew ? liveRows.getAsLong() : 0);
    }

    /// Returns the cache of the catalogs that FOR SYSTEM_TIME AS OF has needed.
    public CatalogHistory pastCatalogs() {
        return pastCatalogs;
    }

    public IndexChecks indexChecks(Env env) {
        return (table, index, isComplete) -> {
            var transaction = env.session().current().transaction();
            var memory = StatementMemory.of(String.valueOf(env.setting("work_mem")));
            try (var execution =
                    new Execution(env, transaction, this, new @Nullable Object[0], memory)) {
                new IndexCheck(beginScan(table, index, execution), index, execution)
                        .run(isComplete);
            }
        };
    }

    private ScanSource beginScan(Relation table, @Nullable Index index, Execution execution) {
        boolean isPast = PastTable.revision(table, execution.catalog()) != 0;
        if (!table.isPopulated()) {
            throw SqlErrors.wrongState(
                            "materialized view \"" + table.name() + "\" has not been populated")
                    .withHint("Use the REFRESH MATERIALIZED VIEW command.");
        }
        FixedSnapshotScans.checkDecodable(table, execution);
        return isPast
                ? ScanSource.ofPast(table, index, execution, pastCatalogs)
                : ScanSource.ofSnapshot(layout(table, execution), index, execution.transaction());
    }

    @Override
    public Rows lock(Plan.LockRows plan, Execution execution) {
        return new LockedRows(plan, layouts, execution);
    }

    @Override
    public Rows modify(Plan.Modify plan, Execution execution) {
        if (plan.table().namespace() == BuiltInObjects.PG_CATALOG) {
            throw SqlException.unsupported("updating a system catalog within another statement");
        }
        ReplicaIdentityChecks.check(plan, plan.table(), execution.env().catalog(), execution.env());
        // All writing steps of a statement share one queue of checks and triggers.
        var foreignKeys =
                execution.shared(
                        ForeignKeyChecks.class,
                        ForeignKeyChecks.class,
                        () -> writerChecks(execution));
        foreignKeys.beginWriting(plan.table());
        // The plan's descriptor may be adjusted to the rows of a fixed snapshot.
        var stored = execution.catalog().ofWriters().relation(plan.table().oid());
        var layout =
                layout(
                        stored != null && stored.version() == plan.table().version()
                                ? stored
                                : plan.table(),
                        execution);
        if (plan.table().kind() == RelationKind.VIEW) {
            return new ViewRows(plan, foreignKeys, layout, execution);
        }
        var writer = new TableWriter(layout, plan.rules(), execution, numbers, foreignKeys);
        var root = new ResultTable(writer, plan, foreignKeys, execution);
        return plan.command() == Query.Command.MERGE
                ? new MergedRows(plan, foreignKeys, root, execution)
                : new ModifiedRows(plan, foreignKeys, root, execution);
    }

    /// Returns a writer for rows that DDL produces, as in a table rewrite.
    public RowLoader loader(Relation table, Plan.RowRules rules, Execution execution) {
        var foreignKeys = foreignKeys(execution);
        var layout = layout(table, execution);
        return new RowLoader(
                new TableWriter(layout, rules, execution, numbers, foreignKeys), foreignKeys);
    }

    public TableWriter writer(Relation table, Plan.RowRules rules, Execution execution) {
        return new TableWriter(
                layout(table, execution), rules, execution, numbers, foreignKeys(execution));
    }

    /// Returns the checks for rows that DDL reads or writes.
    public ForeignKeyChecks foreignKeys(Execution execution) {
        return new ForeignKeyChecks(execution, layouts, numbers, true);
    }

    /// Returns the checks for rows that a statement or a subscription writes.
    public ForeignKeyChecks writerChecks(Execution execution) {
        return new ForeignKeyChecks(execution, layouts, numbers, false);
    }

    public TableLayout layout(Relation table, Execution execution) {
        return layouts.of(table, execution::type);
    }
}
