package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.AssignmentAnalyzer.ColumnTarget;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.PreparableStmt.InsertStmt;
import dev.mainstay.sql.ast.PreparableStmt.LimitOption;
import dev.mainstay.sql.ast.PreparableStmt.OverridingKind;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.Query.Target;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes INSERT. One row of VALUES becomes the target list; several rows, or a SELECT, become a
/// range table entry.
final class InsertAnalyzer {

    private final QueryScope scope;
    private final List<ResTarget> columns;
    private final OverridingKind override;
    private final TargetTables.WriteTarget table;
    private final List<ColumnTarget> places;

    private InsertAnalyzer(
            QueryScope scope,
            TargetTables.WriteTarget table,
            List<ResTarget> columns,
            OverridingKind override) {
        this.scope = scope;
        this.table = table;
        this.columns = columns;
        this.override = override;
        this.places = places();
    }

    static Query analyze(QueryScope scope, InsertStmt insert) {
        var query = scope.query;
        query.command = Query.Command.INSERT;
        CteAnalyzer.analyze(scope, insert.withClause());
        var table = TargetTables.open(scope, insert.relation());
        var analysis = new InsertAnalyzer(scope, table, insert.cols(), insert.override());
        analysis.source(insert.selectStmt());
        scope.namespace.clear();
        scope.namespace.add(table.item());
        var conflict = insert.onConflictClause();
        if (conflict != null
                && table.relation().kind() == RelationKind.VIEW
                && !scope.analysis.keepsWrites()) {
            throw SqlException.unsupported("ON CONFLICT on a view with triggers");
        }
        if (conflict != null) {
            query.onConflict = OnConflictAnalyzer.analyze(scope, table, conflict);
        }
        query.returning = ReturningAnalyzer.analyze(scope, table, insert.returning());
        return query;
    }

    private List<ColumnTarget> places() {
        var found = new ArrayList<ColumnTarget>();
        if (columns.isEmpty()) {
            var view = table.view();
            var shown = view == null ? table.relation() : view.relation();
            for (var column : shown.columns()) {
                if (!column.isDropped()) {
                    found.add(
                            new ColumnTarget(
                                    stored(view, column.number()), column.name(), List.of(), 0));
                }
            }
            return found;
        }
        var whole = new ArrayList<Integer>();
        var parts = new ArrayList<Integer>();
        for (var written : columns) {
            var name = String.valueOf(written.name());
            int attribute =
                    UpdateAnalyzer.attribute(
                            Query.Command.INSERT, table, name, written.location() + 1);
            boolean isPart = !written.indirection().isEmpty();
            if (whole.contains(attribute) || (!isPart && parts.contains(attribute))) {
                throw ObjectErrors.repeatedColumn(name).at(written.location() + 1);
            }
            (isPart ? parts : whole).add(attribute);
            found.add(
                    new ColumnTarget(
                            attribute, name, written.indirection(), written.location() + 1));
        }
        return found;
    }

    /// Returns the table column behind a column of the view, or 0 if the column is computed.
    private static int stored(TargetTables.@Nullable View view, int number) {
        if (view == null) {
            return number;
        }
        return view.columns().get(number - 1) instanceof Expr.Var stored
                ? Math.max(stored.attribute(), 0)
                : 0;
    }

    private void source(@Nullable SelectStmt select) {
        if (select == null) {
            setTargets(List.of());
        } else if (!isPlainValues(select)) {
            fromSelect(select);
        } else if (select.valuesLists().size() == 1) {
            single(select.valuesLists().getFirst());
        } else {
            fromValues(select);
        }
        ColumnDefaults.complete(scope, table, override);
    }

    private void single(List<Expression> values) {
        var outer = scope.kind;
        scope.kind = ExpressionKind.VALUES_SINGLE;
        var row = ValuesRowAnalyzer.row(scope, values);
        scope.kind = outer;
        setTargets(assigned(row));
    }

    /// Analyzes the INSERT action of MERGE, and returns its target list.
    ///
    /// @param values empty for DEFAULT VALUES
    static List<Target> ofMerge(
            QueryScope scope,
            TargetTables.WriteTarget table,
            List<ResTarget> columns,
            List<Expression> values,
            OverridingKind override) {
        var analysis = new InsertAnalyzer(scope, table, columns, override);
        scope.query.command = Query.Command.INSERT;
        if (values.isEmpty()) {
            analysis.setTargets(List.of());
        } else {
            analysis.single(values);
        }
        ColumnDefaults.complete(scope, table, override);
        return scope.query.targets;
    }

    private static boolean isPlainValues(SelectStmt select) {
        return !select.valuesLists().isEmpty()
                && select.sortClause().isEmpty()
                && select.limitCount() == null
                && select.limitOffset() == null
                && select.limitOption() == LimitOption.DEFAULT
                && select.lockingClause().isEmpty()
                && select.withClause() == null;
    }

    private void fromSelect(SelectStmt select) {
        var inner = scope.child();
        inner.resolvesUnknowns = false;
        var query = SelectAnalyzer.analyze(inner, select);
        var item =
                RangeTable.subquery(scope, query, false, new TableRef.Alias("*SELECT*", List.of()));
        scope.query.from.add(new FromItem.Entry(item.entry()));
        var row = new ArrayList<Expr>();
        int column = 0;
        for (int i = 0; i < query.targets.size(); i++) {
            var target = query.targets.get(i);
            if (!target.isJunk()) {
                var expression = target.expression();
                // Pull untyped literals out of the subquery, so that they can take the column's
                // type.
                boolean isLiteral =
                        expression.type() == Oids.UNKNOWN
                                && (expression instanceof Expr.Const
                                        || expression instanceof Expr.Param);
                row.add(
                        isLiteral
                                ? expression
                                : ColumnLookup.variable(
                                        item.columns().get(column),
                                        0,
                                        ExprLocations.of(expression)));
                if (isLiteral && expression instanceof Expr.Param) {
                    // This column of the subquery is now unused, and must not force the parameter
                    // to text.
                    query.targets.set(i, target.with(new Expr.Const(Oids.TEXT, -1, null, 0)));
                }
                column++;
            }
        }
        setTargets(assigned(row));
        if (!scope.analysis.keepsWrites()) {
            TargetListAnalyzer.resolveUnknowns(scope, query.targets);
        }
    }

    private void fromValues(SelectStmt select) {
        var outer = scope.kind;
        scope.kind = ExpressionKind.VALUES;
        var rows = new ArrayList<List<Expr>>(select.valuesLists().size());
        for (var written : select.valuesLists()) {
            rows.add(ValuesRowAnalyzer.row(scope, written));
        }
        SelectAnalyzer.checkLengths(rows);
        var converted = new ArrayList<List<Expr>>(rows.size());
        for (var row : rows) {
            var fitted = assigned(row);
            fitted.replaceAll(AssignmentAnalyzer::stored);
            converted.add(fitted);
        }
        scope.kind = outer;
        int width = converted.getFirst().size();
        var names = new ArrayList<String>(width);
        var types = new ArrayList<Integer>(width);
        var typmods = new ArrayList<Integer>(width);
        for (int i = 0; i < width; i++) {
            var value = converted.getFirst().get(i);
            names.add("column" + (i + 1));
            types.add(value.type());
            typmods.add(value.typmod());
        }
        var item =
                scope.add(
                        new RangeEntry.Values(converted, false, "*VALUES*", names, types, typmods),
                        0);
        scope.query.from.add(new FromItem.Entry(item.entry()));
        var variables = new ArrayList<Expr>(width);
        item.columns().forEach(column -> variables.add(ColumnLookup.variable(column, 0, 0)));
        setTargets(assigned(variables));
    }

    /// Coerces each value of a row to its target column.
    private List<Expr> assigned(List<Expr> row) {
        if (row.size() > places.size()) {
            throw SqlErrors.syntax("INSERT has more expressions than target columns")
                    .at(ExprLocations.of(row.get(places.size())));
        }
        if (row.size() < places.size() && !columns.isEmpty()) {
            var error =
                    SqlErrors.syntax("INSERT has more target columns than expressions")
                            .at(columns.get(row.size()).location() + 1);
            boolean isRow =
                    row.size() == 1
                            && row.getFirst() instanceof Expr.Row r
                            && r.fields().size() == places.size();
            throw isRow
                    ? error.withHint(
                            "The insertion source is a row expression containing the same number of"
                                    + " columns expected by the INSERT. Did you accidentally use"
                                    + " extra parentheses?")
                    : error;
        }
        var assigned = new ArrayList<Expr>(row.size());
        for (int i = 0; i < row.size(); i++) {
            var place = places.get(i);
            var view = table.view();
            if (place.attribute() == 0 && view != null) {
                throw UpdatableViews.notWritable(
                        view.statement(Query.Command.INSERT), view.relation(), place.name());
            }
            var column = table.column(place.attribute());
            var nothing = new Expr.Const(column.type(), column.typmod(), null, 0);
            assigned.add(AssignmentAnalyzer.assign(scope, table, place, row.get(i), nothing));
        }
        return assigned;
    }

    private void setTargets(List<Expr> row) {
        var targets = new ArrayList<Target>(row.size());
        for (int i = 0; i < row.size(); i++) {
            var place = places.get(i);
            UpdateAnalyzer.addTarget(
                    scope,
                    targets,
                    new Target(row.get(i), place.name(), 0, false, place.attribute(), 0, 0));
        }
        scope.query.targets = targets;
    }
}
