package dev.mainstay.sql.undo;

import static dev.mainstay.sql.type.IdentifierQuoting.quote;
import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.table.rewrite.RowRewind;
import dev.mainstay.sql.txn.PointInTime;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.undo.UndoContext.Past;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One call of `ha.rewind_table`: pairs today's tables with those of the past, and has [RowRewind]
/// write the differences.
final class Rewind {

    private final UndoContext context;
    private final Past past;

    /// The tables by today's oids. Each inheritance child is one, and no partition of another is.
    private final Map<Integer, Versions> tables = new LinkedHashMap<>();

    private record Versions(Relation old, Relation now) {}

    Rewind(UndoContext context, PointInTime point) {
        this.context = context;
        past = context.at(point);
    }

    void run(List<RangeVar> names) {
        for (var name : names) {
            var table = UndoContext.name(context.today(), find(name));
            var only = name.inh() ? "" : "ONLY ";
            context.statements().run("LOCK TABLE " + only + table + " IN EXCLUSIVE MODE");
            add(find(name), name.inh());
        }
        var today = context.today();
        var partitions =
                tables.values().stream()
                        .map(Versions::now)
                        .filter(table ->
                                InheritanceTree.withAncestors(today, table).stream()
                                        .skip(1)
                                        .anyMatch(parent -> tables.containsKey(parent.oid())))
                        .toList();
        partitions.forEach(partition -> tables.remove(partition.oid()));
        var kept = new KeptRows(context);
        tables.values().forEach(table -> checkSubscribers(table, kept));
        write();
        new CatalogComparison(context, past.catalog())
                .report(
                        tables.values().stream()
                                .flatMap(table ->
                                        UndoContext.withPartitions(past.catalog(), table.old)
                                                .stream())
                                .toList());
    }

    /// Subscribers have kept the rows of a dropped table or partition, and must not get them again.
    private void checkSubscribers(Versions table, KeptRows kept) {
        var today = context.today();
        if (InheritanceTree.leaves(today, table.now).stream()
                .noneMatch(leaf -> KeptRows.isPublished(today, leaf))) {
            return;
        }
        for (var old : InheritanceTree.leaves(past.catalog(), table.old)) {
            if (today.relation(old.oid()) == null
                    && kept.areLeftOver(old)
                    && context.hasRows("ONLY " + past.rowsOf(old))) {
                throw SqlErrors.wrongState(
                                "subscribers may still have the rows of the dropped table \"%s\", and would get them twice"
                                        .formatted(old.name()))
                        .withHint(
                                "First TRUNCATE the table under whose name the rows were published,"
                                        + " in the same transaction if you like.");
            }
        }
    }

    private Relation find(RangeVar name) {
        var env = context.env();
        var schema = QualifiedName.of(name, env.catalog()).schema();
        var text = schema == null ? quote(name.relname()) : quote(schema, name.relname());
        var table = env.catalog().relation((int) env.formats().names().oid(Oids.REGCLASS, text));
        if (table == null
                || !table.kind().isTable()
                || table.session() != 0
                || !CatalogKeys.isUserDefined(table.oid())) {
            throw ObjectErrors.wrongKind(name.relname(), "a permanent table");
        }
        context.checkOwner(table);
        if (table.isPartitioned() && !name.inh()) {
            throw SqlErrors.wrongObjectType("cannot rewind only a partitioned table");
        }
        return table;
    }

    private void add(Relation table, boolean withChildren) {
        var today = context.today();
        var old = pastVersion(table);
        if (old == null || !old.kind().isTable()) {
            throw SqlErrors.undefinedTable(
                    "table \"" + table.name() + "\" did not exist at that time");
        }
        tables.put(table.oid(), new Versions(old, table));
        if (!withChildren) {
            return;
        }
        var oldTree = InheritanceTree.withDescendants(past.catalog(), old);
        var oldOids = oldTree.stream().map(Relation::oid).collect(Collectors.toSet());
        // The rows of a dropped partition are routed to today's, and a new partition is emptied.
        boolean isRouted = table.isPartitioned() || old.isPartitioned();
        for (var child : InheritanceTree.withDescendants(today, table)) {
            var oldChild = pastVersion(child);
            if (oldChild == null ? !table.isPartitioned() : !oldOids.remove(oldChild.oid())) {
                throw otherChildren(table, child, "has been added");
            }
            if (!isRouted) {
                context.checkOwner(child);
                tables.put(child.oid(), new Versions(requireNonNull(oldChild), child));
            }
        }
        for (var oldChild : oldTree) {
            if (oldOids.contains(oldChild.oid())) {
                if (today.relation(oldChild.oid()) != null) {
                    throw otherChildren(table, oldChild, "has been detached");
                }
                if (!isRouted) {
                    throw otherChildren(table, oldChild, "has been dropped");
                }
            }
        }
    }

    private @Nullable Relation pastVersion(Relation table) {
        return UndoContext.counterpart(table, context.today(), past.catalog());
    }

    private static SqlException otherChildren(Relation table, Relation child, String change) {
        var kind = table.isPartitioned() ? "partitions" : "inheritance children";
        return SqlErrors.wrongState(
                        "table \"%s\" had other %s at that time".formatted(table.name(), kind))
                .withDetail("\"%s\" %s since.".formatted(child.name(), change))
                .withHint("Undo that change first, or name each table that holds rows, with ONLY.");
    }

    private void write() {
        var env = context.env();
        var memory = StatementMemory.of(String.valueOf(env.setting("work_mem")));
        var transaction = context.transaction();
        try (var execution =
                        new Execution(env, transaction, context.tables(), new Object[0], memory);
                var rewind = new RowRewind(context.tables(), execution, memory.work())) {
            var afterwards = new ArrayList<Runnable>();
            for (var table : tables.values()) {
                var rows = new PastRows(context, past, table.old, table.now);
                var target =
                        rewind.add(table.now, rows.columns.stream().map(Column::number).toList());
                context.statements().run(rows.query(), target::addWanted);
                afterwards.add(() -> finish(table, rows, target.counts()));
            }
            rewind.write();
            afterwards.forEach(Runnable::run);
        }
    }

    private void finish(Versions table, PastRows rows, RowRewind.Counts counts) {
        new PastSequences(context, past.catalog()).advanceAll(table.old, table.now);
        var message =
                "table \"%s\": %d inserted, %d updated, %d deleted"
                        .formatted(
                                table.now.name(),
                                counts.inserted(),
                                counts.updated(),
                                counts.deleted());
        context.env().sendNotice(Notice.notice(message));

        rows.changedGeneratedColumns().forEach(context::warn);
    }
}
