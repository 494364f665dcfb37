package dev.mainstay.sql.maintenance;

import dev.mainstay.sql.ast.SessionStmt.VacuumRelation;
import dev.mainstay.sql.ast.SessionStmt.VacuumStmt;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogEditor;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.plan.TableSample;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.service.Progress;
import dev.mainstay.sql.service.TableActivity.Event;
import dev.mainstay.sql.session.Engine.StatementContext;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.scan.OwnRewrites;
import dev.mainstay.sql.table.statistics.ExpressionSampler;
import dev.mainstay.sql.table.statistics.RowSampler;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/// Executes ANALYZE and VACUUM. VACUUM only checks, locks and counts, since the store removes old
/// versions by itself.
public final class AnalyzeTables {

    private static final Plan.Cost NO_COST = new Plan.Cost(0, 0, 0, 0);

    /// A larger table is sampled instead of scanned, and its number of rows is an estimate.
    private static final long SCANNED_BYTES_MAX = 32 << 20;

    private final TransactionManager transactions;
    private final StatementContext work;
    private final ReindexAndCluster upkeep;
    private final Function<Plan.Statement, Rows> runner;
    private final Supplier<Execution> executions;

    public AnalyzeTables(
            TransactionManager transactions,
            StatementContext work,
            Function<Plan.Statement, Rows> runner,
            Supplier<Execution> executions) {
        this.executions = executions;
        this.transactions = transactions;
        this.work = work;
        this.runner = runner;
        this.upkeep = new ReindexAndCluster(work.env(), work.transaction());
    }

    /// Locks the tables, and removes from the list those that SKIP_LOCKED skips.
    private void lock(List<Relation> tables, VacuumStmt statement) {
        var locked =
                Set.copyOf(
                        upkeep.lock(
                                tables,
                                VacuumOptions.isOn(statement, "full")
                                        ? TableLockMode.ACCESS_EXCLUSIVE
                                        : TableLockMode.SHARE_UPDATE_EXCLUSIVE,
                                VacuumOptions.isOn(statement, "skip_locked")
                                        ? LockWait.NEVER
                                        : LockWait.BLOCK));
        for (var table : tables) {
            if (!locked.contains(table)
                    && statement.rels().stream()
                            .anyMatch(named -> named.relation().relname().equals(table.name()))) {
                var message =
                        "skipping %s of \"%s\" --- lock not available"
                                .formatted(
                                        statement.isVacuumcmd() ? "vacuum" : "analyze",
                                        table.name());
                work.env().sendNotice(Notice.warning(SqlState.LOCK_NOT_AVAILABLE, message));
            }
        }
        tables.retainAll(locked);
    }

    /// Returns the tables whose rows or indexes VACUUM FULL still has to rebuild.
    ///
    /// @param find resolves a relation's name
    public List<Relation> run(VacuumStmt statement, Function<VacuumRelation, Relation> find) {
        boolean isWanted = !statement.isVacuumcmd() || VacuumOptions.isOn(statement, "analyze");
        var what = statement.isVacuumcmd() ? "vacuum" : "analyze";
        var tables = new ArrayList<Relation>();
        VacuumOptions.check(statement);
        if (statement.rels().isEmpty() && !VacuumOptions.isOnlyDatabaseStats(statement)) {
            for (var relation : work.env().catalog().relations()) {
                if (isStored(relation) && isOwn(relation, what)) {
                    tables.add(relation);
                }
            }
        }
        for (var named : statement.rels()) {
            if (isIndex(named.relation())) {
                skip(
                        named.relation().relname(),
                        "cannot " + what + " non-tables or special system tables");
                continue;
            }
            var relation = find.apply(named);
            checkColumns(relation, named.vaCols());
            if (!isOwn(relation, what)) {
                continue;
            }
            if (relation.isPartitioned()) {
                // A partitioned table has no statistics of its own, so ONLY leaves nothing to do.
                if (named.relation().inh()) {
                    tables.addAll(InheritanceTree.leaves(work.env().catalog(), relation));
                }
            } else if (isStored(relation)) {
                tables.add(relation);
            } else {
                warn(relation, what);
            }
        }
        lock(tables, statement);
        var activity = work.env().engine().activity();
        if (statement.isVacuumcmd()) {
            tables.forEach(table -> activity.note(table.oid(), Event.VACUUM));
        }
        // An unpopulated materialized view cannot be read.
        tables.removeIf(table -> !table.isPopulated());
        if (isWanted) {
            analyze(tables);
        }
        return tables.stream()
                .filter(table -> VacuumOptions.isOn(statement, "full"))
                .filter(table ->
                        table.indexes().stream().anyMatch(Index::isComputed)
                                || table.columns().stream().anyMatch(Column::wastesSpace))
                .filter(table ->
                        table.session() == 0
                                || work.env().catalog().searchPath().contains(table.namespace()))
                .toList();
    }

    private void analyze(List<Relation> tables) {
        var activity = work.env().engine().activity();
        var transaction = work.transaction();
        // Only a scan sees the rows that the transaction has written itself.
        boolean hasWritten = transaction.hasId();
        var before = work.catalog().snapshot(transaction);
        var editor = new CatalogEditor(transactions, transaction, work.catalog(), before);
        for (var table : tables) {
            var own = new EnumMap<Kind, Long>(Kind.class);
            for (var kind : List.of(Kind.SCANS, Kind.READ)) {
                own.put(kind, activity.count(table.oid(), kind));
            }
            boolean isSampled = !hasWritten && isTooLargeToScan(table);
            var progress = work.env().session().progress();
            progress.begin(new Progress.Task("ANALYZE", table.oid(), 0, "acquiring sample rows"));
            try {
                var statistics = statistics(table, before, isSampled);
                editor.put(
                        statistics.after(before.statistics(table.oid()), table.storage(), false));
            } finally {
                progress.end();
            }
            // ANALYZE's own scans must not count as sequential scans, which hint at a missing
            // index.
            own.forEach((kind, count) ->
                    activity.count(table.oid(), kind, count - activity.count(table.oid(), kind)));
            activity.note(table.oid(), Event.ANALYZE);
        }
        transaction.nextCommand();
    }

    /// The expressions of statistics objects run as the table's owner, like those of indexes.
    private TableStatistics statistics(Relation table, CatalogView catalog, boolean isSampled) {
        var found = new ArrayList<TableStatistics>(1);
        Runnable compute =
                () -> {
                    var transaction = work.transaction();
                    try (var execution = executions.get()) {
                        var subjects =
                                new StatisticsSubjects(table, catalog, false)
                                        .compile(() -> execution);
                        found.add(
                                isSampled
                                        ? sample(
                                                transactions,
                                                transaction,
                                                table,
                                                catalog,
                                                subjects,
                                                work.env().statementMicros())
                                        : OwnRewrites.readNewest(
                                                        table,
                                                        transaction,
                                                        () -> scan(table, subjects))
                                                .withIndexes(
                                                        expressions(
                                                                transaction,
                                                                table,
                                                                catalog,
                                                                false)));
                    }
                };
        if (ExtendedStatistics.of(catalog, table.oid()).stream()
                .allMatch(object -> object.expressions().isEmpty())) {
            compute.run();
        } else {
            work.env().session().identity().runRestricted(table.owner(), compute);
        }
        return found.getFirst();
    }

    /// A scan would read every large value, and a sample reads none.
    private boolean isTooLargeToScan(Relation table) {
        var sizes = work.env().engine().sizes();
        return sizes.roughBytes(table) > SCANNED_BYTES_MAX || sizes.largeValueBytes(table) > 0;
    }

    /// Computes statistics from a sample of the committed rows that the transaction sees.
    static TableStatistics sample(
            TransactionManager transactions,
            Transaction transaction,
            Relation table,
            CatalogView catalog,
            List<TableSample.Subject> subjects,
            long now) {
        var layout = new TableLayout(table, oid -> Objects.requireNonNull(catalog.type(oid)));
        var statistics =
                RowSampler.statistics(
                        transactions.store(),
                        transaction.snapshots().view(),
                        layout,
                        catalog,
                        subjects,
                        now);
        return statistics.withIndexes(expressions(transaction, table, catalog, true));
    }

    private static List<TableStatistics.OfIndex> expressions(
            Transaction transaction, Relation table, CatalogView catalog, boolean isSampled) {
        return new ExpressionSampler(transaction.store(), transaction, isSampled)
                .statistics(table, catalog);
    }

    static boolean isStored(Relation relation) {
        return relation.oid() >= CatalogKeys.FIRST_OID
                && (relation.kind() == RelationKind.TABLE
                        || relation.kind() == RelationKind.MATERIALIZED_VIEW);
    }

    private boolean isOwn(Relation relation, String what) {
        if (upkeep.mayMaintain(relation)
                || upkeep.owns(work.env().catalog().currentDatabase().owner())) {
            return true;
        }
        if (upkeep.owns(relation.owner())) {
            skip(relation.name(), "permission denied to " + what + " it");
            return false;
        }
        var who = relation.namespace() == BuiltInObjects.PG_CATALOG ? "superuser" : "table";
        skip(relation.name(), "only " + who + " or database owner can " + what + " it");
        return false;
    }

    private void warn(Relation relation, String what) {
        if (relation.kind() != RelationKind.TABLE) {
            skip(relation.name(), "cannot " + what + " non-tables or special system tables");
        }
    }

    private boolean isIndex(RangeVar name) {
        var text =
                name.schemaname() == null ? "" : IdentifierQuoting.quote(name.schemaname()) + ".";
        try {
            long oid =
                    work.env()
                            .formats()
                            .names()
                            .oid(Oids.REGCLASS, text + IdentifierQuoting.quote(name.relname()));
            return work.env().catalog().tableOfIndex((int) oid) != null;
        } catch (SqlException _) {
            // The table lookup that follows reports what is wrong with the name.
            return false;
        }
    }

    private void skip(String name, String why) {
        work.env()
                .sendNotice(
                        Notice.warning(SqlState.WARNING, "skipping \"" + name + "\" --- " + why));
    }

    private static void checkColumns(Relation relation, List<String> columns) {
        for (var column : columns) {
            if (relation.column(column) == null) {
                throw ObjectErrors.noColumn(column, relation.name());
            }
        }
    }

    private TableStatistics scan(Relation table, List<TableSample.Subject> subjects) {
        var columns = table.columns().stream().filter(column -> !column.isDropped()).toList();
        int[] attributes = columns.stream().mapToInt(Column::number).toArray();
        var types = new ArrayList<PgType>(attributes.length);
        var collations = CollationCatalog.of(work.env().catalog());
        columns.forEach(
                column -> types.add(collations.collator(column).applyTo(type(column.type()))));
        var sample = new TableSample(types, attributes, subjects);
        var scan = new Plan.SeqScan(table, table.name(), attributes, null, NO_COST);
        var statement =
                new Plan.Statement(
                        Query.Command.SELECT,
                        scan,
                        List.of(),
                        0,
                        List.of(),
                        true,
                        List.of(table.oid()));
        try (var rows = runner.apply(statement)) {
            for (var row = rows.next(); row != null; row = rows.next()) {
                sample.add(row);
            }
        }
        return sample.finish(table.oid(), work.env().statementMicros());
    }

    private PgType type(int oid) {
        return work.env().catalog().requireType(oid);
    }
}
