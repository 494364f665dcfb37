package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// Checks that a grouped query uses only grouping keys, aggregates, and columns that depend on a
/// grouped primary key. PostgreSQL: `parseCheckAggregates`.
final class GroupingCheck {

    private final QueryScope scope;

    /// The grouping keys, by [ExpressionEquality#hash].
    private final Map<Integer, List<Expr>> keys = new HashMap<>();

    private final boolean hasOnlyColumns;

    private GroupingCheck(QueryScope scope) {
        this.scope = scope;
        var common = commonGroups(scope.query);
        var groups = new HashSet<Integer>();
        scope.query.groupBy.forEach(clause -> groups.add(clause.group()));
        for (var target : scope.query.targets) {
            if (groups.contains(target.group())) {
                var key = flat(target.expression());
                keys.computeIfAbsent(ExpressionEquality.hash(key), _ -> new ArrayList<>()).add(key);
                if (common.contains(target.group())) {
                    commonKeys.add(key);
                }
            }
        }
        hasOnlyColumns =
                keys.values().stream()
                        .flatMap(List::stream)
                        .allMatch(key -> key instanceof Expr.Var);
    }

    /// The keys that are in every grouping set. Only they can determine other columns.
    private final List<Expr> commonKeys = new ArrayList<>();

    private static List<Integer> commonGroups(Query query) {
        var common = new ArrayList<Integer>();
        query.groupBy.forEach(clause -> common.add(clause.group()));
        query.groupingSets.forEach(common::retainAll);
        return common;
    }

    static void check(QueryScope scope) {
        if (scope.query.hasAggregates && hasSelfReference(scope.query)) {
            throw recursionError(scope.query);
        }
        var check = new GroupingCheck(scope);
        for (var target : scope.query.targets) {
            check.visit(target.expression(), 0);
        }
        if (scope.query.having != null) {
            check.visit(scope.query.having, 0);
        }
    }

    private static SqlException recursionError(Query query) {
        int[] place = {0};
        QueryTree.each(
                query,
                expression ->
                        ExprTree.contains(
                                expression,
                                e -> {
                                    if (place[0] == 0 && e instanceof Expr.AggregateCall call) {
                                        place[0] = call.location();
                                    }
                                    return false;
                                }));
        return new SqlException(
                        SqlState.INVALID_RECURSION,
                        "aggregate functions are not allowed in a recursive query's recursive term")
                .at(place[0]);
    }

    private static boolean hasSelfReference(Query query) {
        for (var entry : query.range) {
            if (entry instanceof RangeEntry.CteReference reference && reference.isSelf()) {
                return true;
            }
        }
        return false;
    }

    /// Replaces columns of joins by their expressions, so that all names of a column compare equal.
    private Expr flat(Expr expression) {
        if (expression instanceof Expr.Var variable
                && variable.levelsUp() == 0
                && variable.attribute() > 0
                && scope.entry(variable.entry()) instanceof RangeEntry.Join join) {
            return flat(join.expressions().get(variable.attribute() - 1));
        }
        return expression instanceof Expr.Var ? expression : ExprTree.map(expression, this::flat);
    }

    private void visit(Expr expression, int depth) {
        switch (expression) {
            case Expr.Const _, Expr.Param _ -> {
                return;
            }
            case Expr.AggregateCall call when call.levelsUp() == depth -> {
                call.direct().forEach(argument -> visit(argument, depth));
                return;
            }
            case Expr.AggregateCall call when call.levelsUp() > depth -> {
                return;
            }
            case Expr.Grouping call when call.levelsUp() == depth -> {
                checkGrouping(call, depth);
                return;
            }
            case Expr.Grouping call when call.levelsUp() > depth -> {
                return;
            }
            default -> {}
        }
        if (depth == 0 && isKey(expression)) {
            return;
        }
        if (expression instanceof Expr.Var variable) {
            if (variable.levelsUp() == depth) {
                checkColumn(variable, depth);
            }
            return;
        }
        if (expression instanceof Expr.SubLink link) {
            visit(link.query(), depth + 1);
        }
        ExprTree.each(expression, child -> visit(child, depth));
    }

    private void visit(Query query, int depth) {
        QueryTree.each(query, expression -> visit(expression, depth));
        QueryTree.eachSubquery(query, inner -> visit(inner, depth + 1));
    }

    private boolean isKey(Expr expression) {
        if (hasOnlyColumns && !(expression instanceof Expr.Var)) {
            return false;
        }
        var flat = flat(expression);
        for (var key : keys.getOrDefault(ExpressionEquality.hash(flat), List.of())) {
            if (ExpressionEquality.areEqual(key, flat)) {
                return true;
            }
        }
        return false;
    }

    private void checkGrouping(Expr.Grouping call, int depth) {
        for (var argument : call.arguments()) {
            boolean isColumn = argument instanceof Expr.Var v && v.levelsUp() == depth;
            if (!isKey(isColumn ? own((Expr.Var) argument) : argument)) {
                throw new SqlException(
                                SqlState.GROUPING_ERROR,
                                "arguments to GROUPING must be grouping expressions of the"
                                        + " associated query level")
                        .at(ExprLocations.of(argument));
            }
        }
    }

    /// Returns the column as seen from the grouped query's own level.
    private static Expr.Var own(Expr.Var column) {
        return new Expr.Var(
                column.entry(), column.attribute(), column.type(), column.typmod(), 0, 0);
    }

    private void checkColumn(Expr.Var written, int depth) {
        var flat = flat(own(written));
        if (!(flat instanceof Expr.Var column)) {
            // A merged column: each of its sources must be grouped.
            if (!isKey(flat)) {
                ExprTree.each(flat, child -> visit(child, 0));
            }
            return;
        }
        if (isKey(column) || isDetermined(column)) {
            return;
        }
        var entry = scope.entry(column.entry());
        int attribute = column.attribute();
        var name =
                attribute == 0 ? "*" : attribute > 0 ? entry.columns().get(attribute - 1) : "ctid";
        var full = "\"" + entry.alias() + "." + name + "\"";
        throw new SqlException(
                        SqlState.GROUPING_ERROR,
                        depth == 0
                                ? "column "
                                        + full
                                        + " must appear in the GROUP BY clause or be used in an"
                                        + " aggregate function"
                                : "subquery uses ungrouped column " + full + " from outer query")
                .at(written.location());
    }

    /// Returns true if the query groups by the whole primary key of the column's table, and records
    /// that dependency.
    private boolean isDetermined(Expr.Var column) {
        if (!(scope.entry(column.entry()) instanceof RangeEntry.Table table)) {
            return false;
        }
        var relation = table.descriptor(scope.analysis.catalog);
        if (relation == null) {
            return false;
        }
        for (var constraint : relation.constraints()) {
            if (constraint.kind() == ConstraintKind.PRIMARY_KEY && !constraint.isDeferrable()) {
                boolean isDetermined =
                        constraint.columns().stream().allMatch(c -> isCommonKey(column.entry(), c));
                if (isDetermined) {
                    scope.query.constraints.add(constraint.oid());
                }
                return isDetermined;
            }
        }
        return false;
    }

    private boolean isCommonKey(int entry, int attribute) {
        for (var key : commonKeys) {
            if (key instanceof Expr.Var v && v.entry() == entry && v.attribute() == attribute) {
                return true;
            }
        }
        return false;
    }
}
