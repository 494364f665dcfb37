package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.NamespaceItem.Column;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.PreparableStmt.LimitOption;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.LevelShift;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.GroupClause;
import dev.mainstay.sql.query.Query.SetOperation;
import dev.mainstay.sql.query.Query.Target;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.SetOperator;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes UNION, INTERSECT and EXCEPT. Each leaf becomes a subquery whose columns are coerced to
/// the common types.
final class SetOperationAnalyzer {

    /// A subtree with its result columns. For a leaf these are the subquery's own expressions, so
    /// that errors can point at them and literals can still be typed.
    private record Part(SetOperation operation, SelectStmt written, List<Expr> columns) {}

    private final QueryScope scope;

    private SetOperationAnalyzer(QueryScope scope) {
        this.scope = scope;
    }

    static Query analyze(QueryScope scope, SelectStmt select) {
        var query = scope.query;
        if (!select.lockingClause().isEmpty()) {
            throw notWithLocking(select);
        }
        CteAnalyzer.analyze(scope, select.withClause());
        var top = new SetOperationAnalyzer(scope).part(select, true);
        query.setOperation = top.operation();
        var leftmost = leftmost(top.operation());
        var names = scope.entry(leftmost).columns();
        var columns = new ArrayList<Column>();
        for (int i = 0; i < names.size(); i++) {
            var shown = top.columns().get(i);
            columns.add(new Column(leftmost, i + 1, shown.type(), shown.typmod()));
            var variable =
                    ColumnLookup.variable(columns.getLast(), 0, columnLocation(scope, leftmost, i));
            query.targets.add(new Target(variable, names.get(i), 0, false, 0, 0, 0));
        }
        // Make the result columns visible, so that an expression in ORDER BY gets the right error.
        scope.namespace.add(
                new NamespaceItem(
                        "",
                        leftmost,
                        scope.entry(leftmost),
                        0,
                        names,
                        columns,
                        false,
                        true,
                        false,
                        true));
        query.orderBy =
                SortClauseAnalyzer.orderBy(
                        scope, select.sortClause(), ExpressionKind.ORDER_BY, false);
        if (query.targets.size() > names.size()) {
            throw SqlErrors.notSupported("invalid UNION/INTERSECT/EXCEPT ORDER BY clause")
                    .withDetail(
                            "Only result column names can be used, not expressions or functions.")
                    .withHint(
                            "Add the expression/function to every SELECT, or move the UNION into a"
                                    + " FROM clause.")
                    .at(ExprLocations.of(query.targets.getLast().expression()));
        }
        scope.namespace.clear();
        SelectAnalyzer.limit(scope, select);
        return query;
    }

    /// Returns the position of a column in the text of the leftmost query.
    private static int columnLocation(QueryScope scope, int leftmost, int column) {
        return scope.entry(leftmost) instanceof RangeEntry.Subquery subquery
                ? ExprLocations.of(subquery.query().targets.get(column).expression())
                : 0;
    }

    private static SqlException notWithLocking(SelectStmt select) {
        return SqlErrors.notSupported(
                LockingClauseAnalyzer.name(select.lockingClause().getFirst())
                        + " is not allowed with UNION/INTERSECT/EXCEPT");
    }

    static int leftmost(SetOperation operation) {
        return switch (operation) {
            case SetOperation.Leaf(int entry) -> entry;
            case SetOperation.Node node -> leftmost(node.left());
        };
    }

    private Part part(SelectStmt select, boolean isTop) {
        boolean isOwnQuery =
                !select.sortClause().isEmpty()
                        || select.limitCount() != null
                        || select.limitOffset() != null
                        || select.limitOption() != LimitOption.DEFAULT
                        || !select.lockingClause().isEmpty()
                        || select.withClause() != null;
        if (select.op() == PreparableStmt.SetOperation.NONE || (isOwnQuery && !isTop)) {
            return leaf(select);
        }
        return node(select, isTop);
    }

    private Part leaf(SelectStmt select) {
        if (!select.lockingClause().isEmpty()) {
            throw notWithLocking(select);
        }
        var into = select.intoClause();
        if (into != null) {
            throw SqlErrors.syntax("INTO is only allowed on first SELECT of UNION/INTERSECT/EXCEPT")
                    .at(into.rel().location() + 1);
        }
        var inner = scope.child();
        inner.resolvesUnknowns = false;
        inner.recursionBarrier = recursionBarrier;
        var query = SelectAnalyzer.analyze(inner, select);
        var columns = query.results();
        int place = add(query);
        return new Part(new SetOperation.Leaf(place), select, columns);
    }

    /// The enclosing operator that forbids a recursive reference, as errors name it; or null.
    private @Nullable String recursionBarrier;

    private int add(Query query) {
        var entry = entry(query, scope.query.range.size() + 1);
        return scope.add(entry, 0).entry();
    }

    private static RangeEntry.Subquery entry(Query query, int place) {
        return query.asSubquery("*SELECT* " + place);
    }

    private Part node(SelectStmt select, boolean isTop) {
        var name = select.op().name();
        if (select.larg() == null || select.rarg() == null) {
            throw new AssertionError(select);
        }
        var outerBar = recursionBarrier;
        boolean isUnion = select.op() == PreparableStmt.SetOperation.UNION;
        if (!isUnion && outerBar == null && select.all()) {
            recursionBarrier = name;
        }
        var left = part(select.larg(), false);
        var recursion = scope.recursion;
        if (isTop && recursion != null && recursion.columns == null) {
            defineRecursion(recursion, left);
        }
        if (select.op() == PreparableStmt.SetOperation.EXCEPT && outerBar == null) {
            recursionBarrier = name;
        }
        var right = part(select.rarg(), false);
        recursionBarrier = outerBar;
        if (left.columns().size() != right.columns().size()) {
            throw SqlErrors.syntax("each " + name + " query must have the same number of columns")
                    .at(ExprLocations.of(right.columns()));
        }
        return combine(select, left, right);
    }

    private void defineRecursion(CteItem recursion, Part left) {
        var names = scope.entry(leftmost(left.operation())).columns();
        var targets = new ArrayList<Target>();
        for (int i = 0; i < names.size(); i++) {
            targets.add(new Target(left.columns().get(i), names.get(i), 0, false, 0, 0, 0));
        }
        recursion.define(targets);
    }

    private Part combine(SelectStmt select, Part left, Part right) {
        var name = select.op().name();
        var common = scope.analysis.commonType;
        var columns = new ArrayList<Expr>();
        var types = new ArrayList<Integer>();
        var typmods = new ArrayList<Integer>();
        var groups = new ArrayList<GroupClause>();
        for (int i = 0; i < left.columns().size(); i++) {
            var a = left.columns().get(i);
            var b = right.columns().get(i);
            int type = common.of(List.of(a, b), name);
            var both = common.coerce(List.of(a, b), type, name);
            int typmod = Expr.sharedTypmod(both, type);
            types.add(type);
            typmods.add(typmod);
            // Later errors point at the side that decided the type.
            var best = a.type() == type || b.type() != type ? a : b;
            columns.add(new Expr.Var(0, i + 1, type, typmod, 0, ExprLocations.of(best)));
            // Only UNION ALL compares no rows.
            if (!select.all() || select.op() != PreparableStmt.SetOperation.UNION) {
                groups.add(
                        SortClauseAnalyzer.clause(
                                scope.analysis, both.getFirst(), 0, ExprLocations.of(best)));
            }
        }
        return new Part(
                new SetOperation.Node(
                        SetOperator.valueOf(select.op().name()),
                        select.all(),
                        converted(left, types),
                        converted(right, types),
                        types,
                        typmods,
                        groups),
                select,
                columns);
    }

    /// Coerces the subtree's columns to `types`, so that the executor need not convert them.
    private SetOperation converted(Part part, List<Integer> types) {
        boolean isSame = true;
        for (int i = 0; i < types.size(); i++) {
            isSame &= part.columns().get(i).type() == types.get(i);
        }
        if (isSame) {
            return part.operation();
        }
        return switch (part.operation()) {
            case SetOperation.Leaf leaf -> {
                convertLeaf(leaf.entry(), types);
                yield leaf;
            }
            case SetOperation.Node _ -> {
                // The inner operation must compare rows in its own types, so it becomes a subquery.
                var own = leaf(part.written());
                convertLeaf(((SetOperation.Leaf) own.operation()).entry(), types);
                yield own.operation();
            }
        };
    }

    private void convertLeaf(int place, List<Integer> types) {
        var entry = (RangeEntry.Subquery) scope.entry(place);
        var query = entry.query();
        boolean isDone = true;
        for (int i = 0; i < types.size(); i++) {
            var expression = query.targets.get(i).expression();
            boolean isLiteral =
                    expression instanceof Expr.Const || expression instanceof Expr.Param;
            if (expression.type() == Oids.UNKNOWN && isLiteral) {
                convert(query, i, types.get(i));
            } else {
                isDone &= expression.type() == types.get(i);
            }
        }
        var converted = isDone ? query : around(query);
        for (int i = 0; i < types.size(); i++) {
            convert(converted, i, types.get(i));
        }
        scope.query.range.set(place - 1, entry(converted, place));
    }

    private void convert(Query query, int column, int type) {
        var target = query.targets.get(column);
        query.targets.set(
                column,
                target.with(
                        scope.analysis.coercions.toType(
                                target.expression(), type, -1, CoercionMode.IMPLICIT)));
    }

    /// Builds `SELECT * FROM (query)`. Coercing the columns in place could change the query's
    /// meaning.
    private Query around(Query query) {
        var outer = new QueryScope(scope.analysis, scope);
        LevelShift.raise(query, 1);
        TargetListAnalyzer.resolveUnknowns(scope, query.targets);
        var item = RangeTable.subquery(outer, query, false, null);
        outer.query.from.add(new Query.FromItem.Entry(item.entry()));
        for (int i = 0; i < item.names().size(); i++) {
            outer.query.targets.add(
                    new Target(
                            ColumnLookup.variable(item.columns().get(i), 0, 0),
                            item.names().get(i),
                            0,
                            false,
                            0,
                            0,
                            0));
        }
        outer.query.wrappedColumns = item.names().size();
        return outer.query;
    }
}
