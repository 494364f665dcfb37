package dev.mainstay.sql.undo;

import static dev.mainstay.sql.type.IdentifierQuoting.quote;
import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.system.function.ObjectDefinitions;
import dev.mainstay.sql.txn.PointInTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One call of `ha.undrop_table`: makes dropped tables again by ordinary DDL, in the order of a
/// dump. Each step is taken for all tables before the next, since they may refer to each other.
final class Undrop {

    private final UndoContext context;
    private final boolean skipsErrors;

    /// The tables by their old oids, each after its parents.
    private final Map<Integer, DroppedTable> tables = new LinkedHashMap<>();

    /// The old oids of the foreign keys so far, since both of a key's tables lead to it.
    private final Set<Integer> seenKeys = new HashSet<>();

    /// The results of [UndoContext#namesFor], by the revisions of the past catalogs.
    private final Map<Long, CatalogView> nameCatalogs = new HashMap<>();

    Undrop(UndoContext context, boolean skipsErrors) {
        this.context = context;
        this.skipsErrors = skipsErrors;
    }

    void run(List<RangeVar> names, @Nullable PointInTime point) {
        var found = new LinkedHashMap<Integer, DroppedTable>();
        for (var name : names) {
            if (!name.inh()) {
                throw SqlErrors.invalidParameter("ha.undrop_table() does not accept ONLY");
            }
            for (var one : DroppedTable.find(context, name, point).withDescendants()) {
                found.putIfAbsent(one.table().oid(), one);
            }
        }
        found.values().forEach(one -> add(one, found));
        step(TableScript::create, this::require);
        tables.values().forEach(this::load);
        step(TableScript::afterLoad, this::require);
        tables.values().forEach(this::restoreSequences);
        step(TableScript::details, this::attempt);
        step(TableScript::attach, this::attempt);
        step(TableScript::unfinishedIndexes, this::attempt);
        step(TableScript::attachIndexes, this::attempt);
        tables.values().forEach(this::addOwnForeignKeys);
        tables.values().forEach(this::addReferringKeys);
        step(TableScript::triggers, this::attempt);
        step(TableScript::rowSecurity, this::require);
        step(TableScript::publications, this::attempt);
        step(TableScript::statistics, this::runOrWarn);
        tables.values().forEach(this::restoreGrants);
        tables.values().forEach(one -> new UsedObjects(context, one).check());
        var kept = new KeptRows(context);
        tables.values().forEach(one -> checkSubscribers(one, kept));
        tables.values().forEach(this::advanceSequences);
        tables.values().stream()
                .collect(
                        Collectors.groupingBy(
                                DroppedTable::revision, TreeMap::new, Collectors.toList()))
                .values()
                .forEach(this::compare);
    }

    private void add(DroppedTable dropped, Map<Integer, DroppedTable> found) {
        var table = dropped.table();
        if (tables.containsKey(table.oid())) {
            return;
        }
        if (context.today().relation(table.oid()) != null) {
            report(
                    SqlErrors.wrongState(
                            "table \"%s\" was detached by the transaction that dropped its parent"
                                    .formatted(table.name())));
            return;
        }
        context.checkOwner(table);
        checkRowSecurity(table);
        checkParents(dropped);
        new UsedObjects(context, dropped).checkColumns();
        table.inheritance().parents().stream()
                .filter(found::containsKey)
                .forEach(parent -> add(requireNonNull(found.get(parent)), found));
        tables.put(table.oid(), dropped);
    }

    private void checkRowSecurity(Relation table) {
        var security = table.rowSecurity();
        var role = context.today().requireRole(context.env().session().identity().currentRole());
        if (security.isEnabled()
                && security.isForced()
                && !table.isPartitioned()
                && !role.isSuperuser()
                && !role.bypassesRowSecurity()) {
            throw SqlErrors.denied(
                            "table \"%s\" had FORCE ROW LEVEL SECURITY, so its owner cannot read all its rows"
                                    .formatted(table.name()))
                    .withHint("Make the call as a superuser, or as an owner with BYPASSRLS.");
        }
    }

    /// A child finds the columns of its parents by their names.
    private void checkParents(DroppedTable dropped) {
        for (var parent : InheritanceTree.parents(dropped.past().catalog(), dropped.table())) {
            var now = context.today().relation(parent.oid());
            for (var column : UndoContext.columns(parent)) {
                var today = now == null ? column : now.column(column.number());
                if (!today.isDropped() && !today.name().equals(column.name())) {
                    report(
                            SqlErrors.wrongState(
                                    "column \"%s\" of the parent table \"%s\" has been renamed to \"%s\""
                                            .formatted(
                                                    column.name(), parent.name(), today.name())));
                }
            }
        }
    }

    private void step(Function<TableScript, List<String>> part, Consumer<String> runner) {
        for (var dropped : tables.values()) {
            var script = script(dropped);
            try {
                context.under(dropped.past().catalog(), () -> part.apply(script)).stream()
                        .filter(sql -> !sql.isEmpty())
                        .forEach(runner);
            } catch (SqlException e) {
                boolean isNameInUse =
                        e.state() == SqlState.DUPLICATE_TABLE
                                || e.state() == SqlState.DUPLICATE_OBJECT;
                throw isNameInUse ? nameInUse(dropped, e) : e;
            }
        }
    }

    /// Rewords the error of DDL that found the name of the table, or of one of its parts, in use.
    private static SqlException nameInUse(DroppedTable dropped, SqlException cause) {
        return cause.prefixed(
                        "cannot bring back table \"%s\", because "
                                .formatted(dropped.table().name()))
                .withHint(
                        "Rename the object that has the name now. A renamed table's indexes and"
                                + " sequences keep their names.");
    }

    private TableScript script(DroppedTable dropped) {
        var names =
                nameCatalogs.computeIfAbsent(
                        dropped.revision(), _ -> context.namesFor(dropped.past().catalog()));
        return new TableScript(context, dropped, names);
    }

    private void require(String sql) {
        context.statements().run(sql);
    }

    /// Runs SQL for a part without which the table has all its rows, and shows them to nobody new.
    private void attempt(String sql) {
        if (skipsErrors) {
            runOrWarn(sql);
            return;
        }
        try {
            require(sql);
        } catch (SqlException e) {
            if (e.isOfSessionOrNode()) {
                throw e;
            }
            report(e);
        }
    }

    private void runOrWarn(String sql) {
        var error = context.statements().attempt(sql);
        if (error != null) {
            context.warn(error.withoutPosition().withDetail("Skipped: " + sql));
        }
    }

    private void report(SqlException problem) {
        if (!skipsErrors) {
            throw problem.withHint(
                    "Remove the cause, or pass skip_errors => true to bring the table back"
                            + " anyway.");
        }
        context.warn(problem);
    }

    private void load(DroppedTable dropped) {
        if (dropped.table().isPartitioned()) {
            return;
        }
        var rows =
                new PastRows(context, dropped.past(), dropped.table(), dropped.successor(context));
        var names = rows.columns.stream().map(column -> quote(column.name()));
        var list =
                rows.columns.isEmpty() ? " " : names.collect(Collectors.joining(", ", " (", ") "));
        require("INSERT INTO " + dropped.name() + list + rows.query());
        rows.changedGeneratedColumns().forEach(this::report);
    }

    private void restoreSequences(DroppedTable dropped) {
        var past = dropped.past().catalog();
        for (var old : script(dropped).sequences()) {
            var now = requireNonNull(UndoContext.counterpart(old, past, context.today()));
            new PastSequences(context, past).restore(old, now);
        }
    }

    private void addOwnForeignKeys(DroppedTable dropped) {
        for (var key : foreignKeys(dropped.table())) {
            addForeignKey(dropped.past().catalog(), dropped.table(), key);
        }
    }

    /// Adds the keys that CASCADE has taken from other tables. A key to a partitioned table goes
    /// with any of its partitions.
    private void addReferringKeys(DroppedTable dropped) {
        var past = dropped.past().catalog();
        for (var parent : InheritanceTree.withAncestors(past, dropped.table())) {
            for (var child : past.referencing(parent.oid())) {
                for (var key : foreignKeys(child)) {
                    if (requireNonNull(key.foreign()).table() == parent.oid()) {
                        addForeignKey(past, child, key);
                    }
                }
            }
        }
    }

    /// Returns the keys that were declared, without those that the engine derives for partitions.
    private static List<Constraint> foreignKeys(Relation table) {
        return table.constraints().stream()
                .filter(key ->
                        key.foreign() != null && table.inheritance().parentPart(key.oid()) == 0)
                .toList();
    }

    private void addForeignKey(CatalogView past, Relation old, Constraint key) {
        var now = UndoContext.counterpart(old, past, context.today());
        if (!seenKeys.add(key.oid()) || now == null || now.constraint(key.name()) != null) {
            return;
        }
        // The columns of a table that still exists may have been renamed or dropped.
        var child = now.oid() == old.oid() ? now : old;
        if (key.columns().stream().noneMatch(column -> child.column(column).isDropped())) {
            var ofParent = context.catalogWith(requireNonNull(key.foreign()).table(), past);
            var definition =
                    new ObjectDefinitions(ofParent, context.env().engine().storedSql())
                            .constraint(child, key);
            var table = UndoContext.name(context.today(), now);
            attempt(TableScript.addConstraint(table, key, definition, past));
        }
    }

    private void restoreGrants(DroppedTable dropped) {
        var past = dropped.past().catalog();
        var relations = new ArrayList<>(script(dropped).sequences());
        relations.add(dropped.table());
        for (var old : relations) {
            var now = requireNonNull(UndoContext.counterpart(old, past, context.today()));
            for (var step : GrantScript.of(past, old, context.today(), now)) {
                if (step.grantor() == 0) {
                    require(step.sql());
                } else {
                    context.env()
                            .session()
                            .identity()
                            .runAs(step.grantor(), () -> attempt(step.sql()));
                }
            }
        }
    }

    /// Subscribers have not seen the DROP, and have not got the rows again. Checks that the rows
    /// which they still have are these.
    private void checkSubscribers(DroppedTable dropped, KeptRows kept) {
        var now = dropped.successor(context);
        var cause = KeptRows.isPublished(context.today(), now) ? kept.whyChanged(dropped) : null;
        if (cause != null) {
            report(
                    SqlErrors.wrongState(
                                    "subscribers of table \"%s\" may have other rows, and must copy it again"
                                            .formatted(now.name()))
                            .withDetail(cause));
        }
    }

    private void advanceSequences(DroppedTable dropped) {
        try {
            new PastSequences(context, dropped.past().catalog())
                    .advanceAll(dropped.table(), dropped.successor(context));
        } catch (SqlException e) {
            if (e.isOfSessionOrNode()) {
                throw e;
            }
            report(e);
        }
    }

    /// @param together tables that one transaction has dropped
    private void compare(List<DroppedTable> together) {
        new CatalogComparison(context, together.getFirst().past().catalog())
                .report(together.stream().map(DroppedTable::table).toList());
    }
}
