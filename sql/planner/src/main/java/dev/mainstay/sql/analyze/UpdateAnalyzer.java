package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.AssignmentAnalyzer.ColumnTarget;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.PreparableStmt.OverridingKind;
import dev.mainstay.sql.ast.PreparableStmt.UpdateStmt;
import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.Query.Target;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes UPDATE, and the parts that DELETE, MERGE and ON CONFLICT DO UPDATE share with it.
final class UpdateAnalyzer {

    private UpdateAnalyzer() {}

    static Query analyze(QueryScope scope, UpdateStmt update) {
        var query = scope.query;
        query.command = Query.Command.UPDATE;
        CteAnalyzer.analyze(scope, update.withClause());
        var table = TargetTables.open(scope, update.relation());
        from(scope, table, update.fromClause());
        query.where = where(scope, table, update.whereClause());
        query.returning = ReturningAnalyzer.analyze(scope, table, update.returning());
        query.targets = assignments(scope, table, update.targetList());
        ColumnDefaults.complete(scope, table, OverridingKind.NOT_SET);
        return query;
    }

    /// Adds the written table and the items of FROM or USING, which must not refer to that table.
    static void from(QueryScope scope, TargetTables.WriteTarget table, List<TableRef> others) {
        scope.query.from.add(new FromItem.Entry(table.entry()));
        scope.namespace.add(table.item().lateral(true, false));
        FromAnalyzer.analyze(scope, others);
        scope.namespace.set(0, table.item());
    }

    /// Analyzes WHERE, and puts the conditions of a written view before it.
    static @Nullable Expr where(
            QueryScope scope, TargetTables.WriteTarget table, @Nullable Expression written) {
        if (written instanceof Expression.CurrentOfExpr current) {
            return CurrentOfAnalyzer.analyze(scope, table, current);
        }
        var condition =
                written == null
                        ? null
                        : ExpressionAnalyzer.condition(
                                scope, written, ExpressionKind.WHERE, "WHERE");
        var view = table.view();
        if (view == null || view.conditions().isEmpty()) {
            return condition;
        }
        var all =
                condition == null
                        ? view.conditions()
                        : UpdatableViews.and(scope, table, view.conditions(), condition);
        return all.size() == 1 ? all.getFirst() : new Expr.Bool(Expr.BoolKind.AND, all, 0);
    }

    /// Returns the number of the table column that a name refers to, through the view if there is
    /// one.
    static int attribute(
            Query.Command command, TargetTables.WriteTarget table, String name, int location) {
        var view = table.view();
        var shown = view == null ? table.relation() : view.relation();
        var column = shown.column(name);
        if (column != null && view == null) {
            return column.number();
        }
        if (column != null && view != null) {
            if (view.columns().get(column.number() - 1) instanceof Expr.Var stored
                    && stored.attribute() > 0) {
                return stored.attribute();
            }
            throw UpdatableViews.notWritable(view.statement(command), shown, name);
        }
        if (ColumnLookup.isSystemColumn(name)) {
            throw SqlErrors.notSupported("cannot assign to system column \"" + name + "\"")
                    .at(location);
        }
        throw ObjectErrors.noColumn(name, shown.name()).at(location);
    }

    static List<Target> assignments(
            QueryScope scope, TargetTables.WriteTarget table, List<ResTarget> written) {
        var values = new ArrayList<Expr>(written.size());
        var outer = scope.kind;
        scope.kind = ExpressionKind.UPDATE_SOURCE;
        List<Expr> row = List.of();
        for (var item : written) {
            var expression = item.val();
            switch (expression) {
                case null -> throw new AssertionError(item);
                case Expression.SetToDefault(int location) ->
                        values.add(new Expr.Default(Oids.UNKNOWN, -1, location + 1));
                case Expression.MultiAssignRef(var source, int number, int count) -> {
                    if (number == 1) {
                        row = MultiAssignmentSources.analyze(scope, source, count);
                    }
                    values.add(row.get(number - 1));
                }
                default -> values.add(ExpressionAnalyzer.analyze(scope, expression));
            }
        }
        scope.kind = outer;
        var targets = new ArrayList<Target>(written.size());
        for (int i = 0; i < written.size(); i++) {
            var item = written.get(i);
            var name = String.valueOf(item.name());
            int location = item.location() + 1;
            int attribute = attribute(Query.Command.UPDATE, table, name, location);
            var place = new ColumnTarget(attribute, name, item.indirection(), location);
            var column = table.column(attribute);
            var present =
                    new Expr.Var(
                            table.entry(), attribute, column.type(), column.typmod(), 0, location);
            addTarget(
                    scope,
                    targets,
                    new Target(
                            AssignmentAnalyzer.assign(scope, table, place, values.get(i), present),
                            name,
                            0,
                            false,
                            attribute,
                            0,
                            0));
        }
        return targets;
    }

    /// Adds a target. Assignments to parts of one column are merged, each applied to the result of
    /// the previous one.
    static void addTarget(QueryScope scope, List<Target> targets, Target added) {
        for (int i = 0; i < targets.size() && !scope.analysis.keepsWrites(); i++) {
            var earlier = targets.get(i);
            if (earlier.attribute() != added.attribute()) {
                continue;
            }
            var merged = onto(added.expression(), earlier.expression());
            if (merged == null || !AssignmentAnalyzer.isStore(earlier.expression())) {
                throw SqlErrors.syntax(
                        "multiple assignments to same column \"" + added.name() + "\"");
            }
            targets.set(i, earlier.with(merged));
            return;
        }
        targets.add(added);
    }

    /// Returns the assignment `store` applied to another container, or null if `store` assigns no
    /// element or field.
    private static @Nullable Expr onto(Expr store, Expr container) {
        return switch (store) {
            case Expr.FieldStore e ->
                    new Expr.FieldStore(container, e.values(), e.attributes(), e.type());
            case Expr.Subscript e when e.value() != null -> e.withContainer(container);
            case Expr.CoerceToDomain e -> {
                var inner = onto(e.argument(), container);
                yield inner == null
                        ? null
                        : new Expr.CoerceToDomain(
                                inner, e.type(), e.typmod(), e.form(), e.location());
            }
            default -> null;
        };
    }
}
