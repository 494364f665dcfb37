package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// Plans INSERT, UPDATE, DELETE and MERGE: a plan that finds or computes the rows, and the
/// [Plan.Modify] that writes them. PostgreSQL's counterparts are `preptlist.c` and
/// `create_modifytable_path`.
final class ModifyPlanner {

    private final QueryLevel level;
    private final Query query;
    private final Relation table;
    private final int entry;
    private final List<Query.ViewCheck> viewChecks = new ArrayList<>();

    ModifyPlanner(QueryLevel level) {
        this.level = level;
        this.query = level.scope.query;
        this.entry = query.resultEntry;
        this.table =
                level.planning.relation(
                        level.member(entry).entry() instanceof RangeEntry.Subquery view
                                ? view.view()
                                : ((RangeEntry.Table) level.member(entry).entry()).relation());
        level.isVolatile = true;
    }

    PlanDraft plan() {
        new CtePlanner(level.scope).plan();
        var source = new FromPlanner(level);
        for (var check : query.viewChecks) {
            var preparer =
                    check.kind() == Query.CheckKind.VIEW
                            ? source.preparer
                            : level.policies.preprocessor(entry);
            var stored =
                    new ReturningResolver(RowLayout.EMPTY).apply(preparer.apply(check.condition()));
            viewChecks.add(new Query.ViewCheck(check.kind(), check.name(), stored));
        }
        var returning = new ArrayList<Expr>(query.returning.size());
        for (var target : query.returning) {
            returning.add(source.preparer.apply(written(target.expression())));
        }

        boolean isCatalog = table.namespace() == BuiltInObjects.PG_CATALOG;
        if (isCatalog && !returning.isEmpty()) {
            throw SqlException.unsupported("RETURNING from a system catalog");
        }
        var plan =
                switch (query.command) {
                    case INSERT -> insert(source, returning);
                    case MERGE -> merge(source, returning);
                    case UPDATE, DELETE, SELECT ->
                            table.kind() == RelationKind.VIEW || isCatalog
                                    ? changeOfView(source, returning)
                                    : change(source, returning);
                };
        return new PlanDraft(plan, new RowLayout(returning), List.of());
    }

    private Plan insert(FromPlanner source, List<Expr> returning) {
        var values = new ArrayList<Expr>(table.columns().size());
        for (var column : table.columns()) {
            values.add(new Expr.Const(column.type(), column.typmod(), null, 0));
        }
        for (var target : query.targets) {
            if (target.attribute() > 0) {
                values.set(target.attribute() - 1, source.preparer.apply(target.expression()));
            }
        }
        var rows = source.plan(values).project(values, level.planning.costs);
        var stored = new ReturningResolver(RowLayout.EMPTY);
        return new Plan.Modify(
                query.command,
                table,
                alias(),
                rows.plan(),
                new int[0],
                List.of(),
                -1,
                RowRuleReader.read(table, level.planning.context).with(viewChecks),
                null,
                query.onConflict == null ? null : conflict(query.onConflict, source.preparer),
                stored.all(returning),
                rows.plan().cost());
    }

    private Plan change(FromPlanner source, List<Expr> returning) {
        var values = new ArrayList<Expr>(query.targets.size());
        var updated = new ArrayList<Integer>(query.targets.size());
        for (var target : query.targets) {
            if (target.attribute() > 0) {
                updated.add(target.attribute());
                values.add(source.preparer.apply(target.expression()));
            }
        }
        var needed = new ArrayList<>(values);
        returning.forEach(expression -> collectOtherColumns(expression, needed));
        source.lock(List.of(entry));
        var rows = source.plan(needed);
        return new Plan.Modify(
                query.command,
                table,
                alias(),
                rows.plan(),
                updated.stream().mapToInt(Integer::intValue).toArray(),
                rows.resolver().all(values),
                rows.layout().indexOf(RowLockPlanner.key(entry)),
                RowRuleReader.read(table, level.planning.context).with(viewChecks),
                source.recheck(rows),
                null,
                new ReturningResolver(rows.layout()).all(returning),
                rows.plan().cost());
    }

    /// Makes a view's RETURNING read the row that the trigger returned, and not the view's query.
    private Expr written(Expr expression) {
        if (table.kind() != RelationKind.VIEW) {
            return expression;
        }
        return expression instanceof Expr.Var column && column.entry() == entry
                ? stored(column, 0)
                : ExprTree.map(expression, this::written);
    }

    private Plan changeOfView(FromPlanner source, List<Expr> returning) {
        var values = new ArrayList<Expr>();
        var updated = new ArrayList<Integer>();
        for (var target : query.targets) {
            if (target.attribute() > 0) {
                updated.add(target.attribute());
                values.add(source.preparer.apply(target.expression()));
            }
        }
        var all = columnsOfView(source);
        all.addAll(values);
        returning.forEach(expression -> collectOtherColumns(expression, all));
        var rows = source.plan(all).project(all, level.planning.costs);
        return new Plan.Modify(
                query.command,
                table,
                alias(),
                rows.plan(),
                updated.stream().mapToInt(Integer::intValue).toArray(),
                rows.resolver().all(values),
                -1,
                RowRuleReader.read(table, level.planning.context),
                null,
                null,
                new ReturningResolver(rows.layout()).all(returning),
                rows.plan().cost());
    }

    /// Returns the view's columns, with which the rows for its triggers begin.
    private List<Expr> columnsOfView(FromPlanner source) {
        var old = new ArrayList<Expr>();
        for (var column : table.columns()) {
            var shown = new Expr.Var(entry, column.number(), column.type(), column.typmod(), 0, 0);
            old.add(source.preparer.apply(shown));
        }
        return old;
    }

    /// Returns the view's columns, and then the columns that expressions read. A value of a WHEN
    /// clause must not be computed for the rows of other clauses.
    private List<Expr> inputOfView(FromPlanner source, List<Expr> needed) {
        var all = columnsOfView(source);
        needed.forEach(expression -> ExprTree.all(expression, Expr.Var.class, all::add));
        return all;
    }

    private Plan merge(FromPlanner source, List<Expr> returning) {
        boolean isView = table.kind() == RelationKind.VIEW;
        if (!isView) {
            source.lock(List.of(entry));
        }
        var needed = isView ? columnsOfView(source) : new ArrayList<Expr>();
        var actions = new ArrayList<Query.MergeAction>();
        for (var action : query.mergeActions) {
            var when = source.preparer.optional(action.condition());
            var targets = new ArrayList<Query.Target>();
            for (var target : action.targets()) {
                targets.add(target.with(source.preparer.apply(target.expression())));
                needed.add(targets.getLast().expression());
            }
            needed.addAll(Simplifier.conjuncts(when));
            actions.add(new Query.MergeAction(action.match(), action.command(), when, targets));
        }
        returning.forEach(expression -> collectOtherColumns(expression, needed));
        var rows = source.plan(needed);
        if (isView) {
            rows = rows.project(inputOfView(source, needed), level.planning.costs);
        }
        var steps = new ArrayList<Plan.MergeStep>();
        for (var action : actions) {
            var columns = action.targets().stream().mapToInt(Query.Target::attribute).toArray();
            var values = action.targets().stream().map(Query.Target::expression).toList();
            steps.add(
                    new Plan.MergeStep(
                            action.match().hasTarget(),
                            action.match().hasSource(),
                            action.command(),
                            rows.resolver().optional(action.condition()),
                            columns,
                            rows.resolver().all(values)));
        }
        return new Plan.Modify(
                query.command,
                table,
                alias(),
                rows.plan(),
                new int[0],
                List.of(),
                isView ? -1 : rows.layout().indexOf(RowLockPlanner.key(entry)),
                RowRuleReader.read(table, level.planning.context).with(viewChecks),
                isView ? null : source.recheck(rows),
                null,
                new ReturningResolver(rows.layout()).all(returning),
                steps,
                rows.plan().cost());
    }

    private String alias() {
        return level.member(entry).entry().alias();
    }

    /// Collects the columns of other tables that a RETURNING expression needs.
    private void collectOtherColumns(Expr expression, List<Expr> needed) {
        if (expression instanceof Expr.Var column) {
            if (column.entry() != entry
                    && !query.isOldOrNew(column.entry())
                    && column.entry() != query.mergeActionEntry) {
                needed.add(column);
            }
        } else {
            ExprTree.each(expression, child -> collectOtherColumns(child, needed));
        }
    }

    private Plan.Conflict conflict(Query.OnConflict conflict, ExpressionPreprocessor preprocessor) {
        var updated = new ArrayList<Integer>();
        var values = new ArrayList<Expr>();
        for (var target : conflict.assignments()) {
            updated.add(target.attribute());
            values.add(proposed(preprocessor.apply(target.expression()), conflict.excludedEntry()));
        }
        var where = preprocessor.optional(conflict.where());
        return new Plan.Conflict(
                new ArbiterIndexes(level.planning.context, table).of(conflict),
                conflict.isUpdate(),
                updated.stream().mapToInt(Integer::intValue).toArray(),
                values,
                where == null ? null : proposed(where, conflict.excludedEntry()));
    }

    /// Resolves an ON CONFLICT expression: the existing row is input 0 and the proposed row input
    /// 1.
    private Expr proposed(Expr expression, int excluded) {
        if (expression instanceof Expr.Var column) {
            return stored(column, column.entry() == excluded ? 1 : 0);
        }
        return ExprTree.map(expression, child -> proposed(child, excluded));
    }

    private Expr stored(Expr.Var column, int input) {
        int attribute = column.attribute();
        if (attribute > 0) {
            return new Expr.Slot(input, attribute - 1, column.type(), column.typmod());
        }
        if (attribute == -6 && InheritanceTree.isParent(level.planning.context.catalog(), table)) {
            // The executor puts the oid of the partition or child behind the row.
            return new Expr.Slot(input, table.columns().size(), column.type(), -1);
        }
        if (attribute == -6) {
            return new Expr.Const(column.type(), -1, (long) table.oid(), 0);
        }
        if (attribute < 0) {
            throw SqlException.unsupported("a system column of a row that is being written");
        }
        return wholeRow(column.type(), input, 0);
    }

    private Expr wholeRow(int type, int input, int offset) {
        var fields = new ArrayList<Expr>();
        var names = new ArrayList<String>();
        for (var part : table.columns()) {
            fields.add(
                    new Expr.Slot(input, offset + part.number() - 1, part.type(), part.typmod()));
            names.add(part.name());
        }
        return new Expr.Row(type, fields, names, 0);
    }

    /// Resolves a column of RETURNING's OLD or NEW.
    private Expr oldOrNew(Expr.Var column) {
        int offset =
                column.entry() == query.oldEntry
                        ? Plan.Modify.oldRowOffset(table)
                        : Plan.Modify.newRowOffset(table);
        int attribute = column.attribute();
        if (attribute > 0) {
            return new Expr.Slot(0, offset + attribute - 1, column.type(), column.typmod());
        }
        var tableOid = new Expr.Slot(0, offset + table.columns().size(), Oids.OID, -1);
        if (attribute == Expr.Var.TABLE_OID) {
            return tableOid;
        }
        if (attribute < 0) {
            throw SqlException.unsupported("this system column of OLD or NEW");
        }
        var exists = new Expr.NullTest(tableOid, true, false, 0);
        var when = new Expr.When(exists, wholeRow(column.type(), 0, offset));
        var otherwise = new Expr.Const(column.type(), -1, null, 0);
        return new Expr.Case(null, List.of(when), otherwise, column.type(), 0);
    }

    /// Resolves RETURNING expressions: the written row is input 0 and the plan's row input 1.
    private final class ReturningResolver {

        private final RowLayout below;

        /// False for checks, which run before the row is stored.
        private boolean isReturning;

        ReturningResolver(RowLayout below) {
            this.below = below;
        }

        List<Expr> all(List<Expr> expressions) {
            isReturning = true;
            return ExprTree.map(expressions, this::apply);
        }

        private Expr apply(Expr expression) {
            if (expression instanceof Expr.Var column) {
                if (query.isOldOrNew(column.entry())) {
                    return oldOrNew(column);
                }
                if (column.entry() == query.mergeActionEntry) {
                    return new Expr.Slot(0, Plan.Modify.actionOffset(table), Oids.TEXT, -1);
                }
                int system = Plan.Modify.WRITTEN_SYSTEM_COLUMNS.indexOf(column.attribute());
                if (system >= 0
                        && column.entry() == entry
                        && isReturning
                        && table.oid() != BuiltInObjects.ETCD_KEYS) {
                    return new Expr.Slot(0, table.columns().size() + 1 + system, column.type(), -1);
                }
                return column.entry() == entry
                        ? stored(column, 0)
                        : new Expr.Slot(1, below.indexOf(column), column.type(), column.typmod());
            }
            return ExprTree.map(expression, this::apply);
        }
    }
}
