package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ExpressionLocations;
import dev.mainstay.sql.ast.SortBy;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query.GroupClause;
import dev.mainstay.sql.query.Query.Target;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// Analyzes ORDER BY and DISTINCT. For them and for GROUP BY, it finds the target that an item
/// refers to, or adds a junk target. PostgreSQL: `findTargetlistEntrySQL92`.
final class SortClauseAnalyzer {

    private SortClauseAnalyzer() {}

    /// @param isExpression true if items are never names or numbers of result columns
    static List<GroupClause> orderBy(
            QueryScope scope, List<SortBy> items, ExpressionKind kind, boolean isExpression) {
        var clauses = new ArrayList<GroupClause>(items.size());
        for (var item : items) {
            int index =
                    isExpression
                            ? findExpression(scope, item.node(), kind)
                            : find(scope, item.node(), kind);
            var key = known(scope, index);
            var sorting = SortItemOrder.of(scope.analysis, item, key);
            int group = TargetListAnalyzer.group(scope.query, index);
            boolean isPresent =
                    clauses.stream()
                            .anyMatch(c -> c.group() == group && isSameOrReverse(c, sorting));
            if (!isPresent) {
                clauses.add(
                        new GroupClause(
                                group,
                                sorting.equality(),
                                sorting.operator(),
                                sorting.isDescending(),
                                sorting.areNullsFirst()));
            }
        }
        return clauses;
    }

    /// Returns true if both sort by the same order or its reverse, so that the second key is
    /// redundant.
    private static boolean isSameOrReverse(GroupClause clause, SortItemOrder sorting) {
        return clause.operator() == sorting.operator()
                || clause.operator() == BuiltInOperators.get(sorting.operator()).commutator();
    }

    /// Returns the target's expression, after coercing an untyped literal to text.
    private static Expr known(QueryScope scope, int index) {
        var target = scope.query.targets.get(index);
        if (target.expression().type() == Oids.UNKNOWN) {
            target = target.with(TargetListAnalyzer.asText(scope, target.expression()));
            scope.query.targets.set(index, target);
        }
        return target.expression();
    }

    /// Returns the index of the target that a name, a number or an expression refers to.
    static int find(QueryScope scope, Expression item, ExpressionKind kind) {
        if (item instanceof Expression.ColumnRef(var names, boolean isStar, int location)
                && !isStar
                && names.size() == 1) {
            int index = findName(scope, names.getFirst(), location + 1, kind);
            if (index >= 0) {
                return checked(scope, index, kind);
            }
        }
        if (item instanceof Expression.AConst(var constant, int location)) {
            if (!(constant instanceof Constant.IntegerValue(int position))) {
                throw SqlErrors.syntax("non-integer constant in " + kind.title).at(location + 1);
            }
            return checked(scope, findPosition(scope, position, location + 1, kind), kind);
        }
        return findExpression(scope, item, kind);
    }

    private static int findName(QueryScope scope, String name, int location, ExpressionKind kind) {
        // In GROUP BY, an input column takes precedence over a result column.
        if (kind == ExpressionKind.GROUP_BY
                && ColumnLookup.column(scope, name, true, location) != null) {
            return -1;
        }
        int found = -1;
        var targets = scope.query.targets;
        for (int i = 0; i < targets.size(); i++) {
            var target = targets.get(i);
            if (target.isJunk() || !target.name().equals(name)) {
                continue;
            }
            if (found < 0) {
                found = i;
            } else if (!ExpressionEquality.areEqual(
                    targets.get(found).expression(), target.expression())) {
                throw new SqlException(
                                SqlState.AMBIGUOUS_COLUMN,
                                kind.title + " \"" + name + "\" is ambiguous")
                        .at(location);
            }
        }
        return found;
    }

    private static int findPosition(
            QueryScope scope, int position, int location, ExpressionKind kind) {
        int count = 0;
        for (int i = 0; i < scope.query.targets.size(); i++) {
            if (!scope.query.targets.get(i).isJunk() && ++count == position) {
                return i;
            }
        }
        throw SqlErrors.invalidColumnReference(
                        "%s position %d is not in select list".formatted(kind.title, position))
                .at(location);
    }

    /// Rejects a GROUP BY item that contains an aggregate or a window function.
    private static int checked(QueryScope scope, int index, ExpressionKind kind) {
        if (kind == ExpressionKind.GROUP_BY) {
            ExprTree.contains(
                    scope.query.targets.get(index).expression(),
                    e -> {
                        if (e instanceof Expr.AggregateCall call && call.levelsUp() == 0) {
                            throw new SqlException(
                                            SqlState.GROUPING_ERROR,
                                            "aggregate functions are not allowed in GROUP BY")
                                    .at(call.location());
                        }
                        if (e instanceof Expr.WindowCall call) {
                            throw new SqlException(
                                            SqlState.WINDOWING_ERROR,
                                            "window functions are not allowed in GROUP BY")
                                    .at(call.location());
                        }
                        return false;
                    });
        }
        return index;
    }

    static int findExpression(QueryScope scope, Expression item, ExpressionKind kind) {
        var expression = ExpressionAnalyzer.analyze(scope, item, kind);
        var targets = scope.query.targets;
        int hash = ExpressionEquality.hash(expression);
        for (int i = 0; i < targets.size(); i++) {
            var target = ExpressionEquality.withoutImplicitCasts(targets.get(i).expression());
            if (scope.targetHashes.computeIfAbsent(target, ExpressionEquality::hash) == hash
                    && ExpressionEquality.areEqual(target, expression)) {
                return i;
            }
        }
        targets.add(new Target(expression, "", 0, true, 0, 0, 0));
        TargetListAnalyzer.checkLength(targets);
        return targets.size() - 1;
    }

    /// Adds a target to `clauses` with its type's default order, unless it is there.
    static void addGroup(QueryScope scope, List<GroupClause> clauses, int index, int location) {
        var key = known(scope, index);
        int group = TargetListAnalyzer.group(scope.query, index);
        if (clauses.stream().noneMatch(clause -> clause.group() == group)) {
            clauses.add(clause(scope.analysis, key, group, location));
        }
    }

    static GroupClause clause(AnalysisState analysis, Expr key, int group, int location) {
        var order = SortOperators.comparable(analysis, key.type(), location);
        return new GroupClause(group, order.equal(), order.less(), false, false);
    }

    /// Returns the clauses of SELECT DISTINCT: the ORDER BY keys, then all other result columns.
    static List<GroupClause> distinct(QueryScope scope) {
        var query = scope.query;
        var clauses = new ArrayList<GroupClause>();
        for (var sorted : query.orderBy) {
            var target = target(scope, sorted.group());
            if (target.isJunk()) {
                throw SqlErrors.invalidColumnReference(
                                "for SELECT DISTINCT, ORDER BY expressions must appear in select"
                                        + " list")
                        .at(ExprLocations.of(target.expression()));
            }
            clauses.add(sorted);
        }
        for (int i = 0; i < query.targets.size(); i++) {
            if (!query.targets.get(i).isJunk()) {
                addGroup(scope, clauses, i, ExprLocations.of(query.targets.get(i).expression()));
            }
        }
        if (clauses.isEmpty()) {
            throw SqlErrors.syntax("SELECT DISTINCT must have at least one column");
        }
        return clauses;
    }

    private static Target target(QueryScope scope, int group) {
        for (var target : scope.query.targets) {
            if (target.group() == group) {
                return target;
            }
        }
        throw new AssertionError(group);
    }

    /// Analyzes DISTINCT ON. ORDER BY must begin with the same expressions, in any order.
    static List<GroupClause> distinctOn(QueryScope scope, List<Expression> items) {
        var groups = new ArrayList<Integer>();
        var places = new ArrayList<Integer>();
        for (var item : items) {
            int index = find(scope, item, ExpressionKind.DISTINCT_ON);
            groups.add(TargetListAnalyzer.group(scope.query, index));
            places.add(index);
        }
        var clauses = new ArrayList<GroupClause>();
        boolean isSkipped = false;
        for (var sorted : scope.query.orderBy) {
            if (groups.contains(sorted.group())) {
                if (isSkipped) {
                    throw mustMatch(items, groups.indexOf(sorted.group()));
                }
                clauses.add(sorted);
            } else {
                isSkipped = true;
            }
        }
        for (int i = 0; i < groups.size(); i++) {
            int group = groups.get(i);
            if (clauses.stream().noneMatch(clause -> clause.group() == group)) {
                if (isSkipped) {
                    throw mustMatch(items, i);
                }
                addGroup(scope, clauses, places.get(i), items.get(i).location() + 1);
            }
        }
        return clauses;
    }

    private static SqlException mustMatch(List<Expression> items, int index) {
        return SqlErrors.invalidColumnReference(
                        "SELECT DISTINCT ON expressions must match initial ORDER BY expressions")
                .at(ExpressionLocations.start(items.get(index)) + 1);
    }
}
