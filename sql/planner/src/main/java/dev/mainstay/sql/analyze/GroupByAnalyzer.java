package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.GroupingSet;
import dev.mainstay.sql.ast.ExpressionLocations;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Query.GroupClause;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// Analyzes GROUP BY, and expands ROLLUP, CUBE and GROUPING SETS to a flat list of sets.
final class GroupByAnalyzer {

    private static final int MAX_SETS = 4_096;
    private static final int MAX_CUBE = 12;

    private GroupByAnalyzer() {}

    static void analyze(QueryScope scope, List<Expression> items, boolean isDistinct) {
        if (items.isEmpty()) {
            return;
        }
        var query = scope.query;
        var sets = List.of(List.<Integer>of());
        var flat = flatten(items);
        boolean hasSets = flat.stream().anyMatch(item -> item instanceof GroupingSet);
        for (var item : flat) {
            if (item instanceof GroupingSet set) {
                sets = product(sets, expand(scope, set), item.location() + 1);
            } else {
                int group = item(scope, query.groupBy, item, ExpressionKind.GROUP_BY);
                if (hasSets) {
                    sets = product(sets, List.of(List.of(group)), item.location() + 1);
                }
            }
        }
        if (hasSets) {
            query.groupingSets =
                    new ArrayList<>(isDistinct ? new LinkedHashSet<>(sorted(sets)) : sets);
        }
    }

    private static List<List<Integer>> sorted(List<List<Integer>> sets) {
        return sets.stream().map(set -> set.stream().sorted().toList()).toList();
    }

    /// Flattens parenthesized lists: `(a, b)` in GROUP BY is two items.
    private static List<Expression> flatten(List<Expression> items) {
        var flat = new ArrayList<Expression>(items.size());
        for (var item : items) {
            if (item instanceof Expression.RowExpr row && row.isImplicit()) {
                flat.addAll(flatten(row.args()));
            } else {
                flat.add(item);
            }
        }
        return flat;
    }

    /// Adds an item to `clauses` unless it is there, and returns its group number.
    private static int item(
            QueryScope scope, List<GroupClause> clauses, Expression item, ExpressionKind kind) {
        int index =
                kind == ExpressionKind.GROUP_BY
                        ? SortClauseAnalyzer.find(scope, item, kind)
                        : SortClauseAnalyzer.findExpression(scope, item, kind);
        SortClauseAnalyzer.addGroup(scope, clauses, index, ExpressionLocations.start(item) + 1);
        return TargetListAnalyzer.group(scope.query, index);
    }

    /// Analyzes PARTITION BY, whose items are never names or numbers of result columns.
    static List<GroupClause> partition(QueryScope scope, List<Expression> items) {
        var clauses = new ArrayList<GroupClause>();
        for (var item : flatten(items)) {
            item(scope, clauses, item, ExpressionKind.WINDOW_PARTITION);
        }
        return clauses;
    }

    private static List<List<Integer>> expand(QueryScope scope, GroupingSet set) {
        return switch (set.kind()) {
            case EMPTY -> List.of(List.of());
            case SETS -> {
                var sets = new ArrayList<List<Integer>>();
                for (var item : set.content()) {
                    if (item instanceof GroupingSet inner) {
                        sets.addAll(expand(scope, inner));
                    } else {
                        sets.add(element(scope, item));
                    }
                }
                yield sets;
            }
            case ROLLUP -> rollup(elements(scope, set));
            case CUBE -> cube(elements(scope, set), set.location() + 1);
        };
    }

    private static List<List<Integer>> elements(QueryScope scope, GroupingSet set) {
        var elements = new ArrayList<List<Integer>>();
        for (var item : set.content()) {
            elements.add(element(scope, item));
        }
        return elements;
    }

    /// Returns the group numbers of one item, or of a parenthesized list of items.
    private static List<Integer> element(QueryScope scope, Expression item) {
        var groups = new ArrayList<Integer>();
        for (var part : flatten(List.of(item))) {
            int group = item(scope, scope.query.groupBy, part, ExpressionKind.GROUP_BY);
            if (!groups.contains(group)) {
                groups.add(group);
            }
        }
        return groups;
    }

    private static List<List<Integer>> rollup(List<List<Integer>> elements) {
        var sets = new ArrayList<List<Integer>>();
        for (int length = elements.size(); length >= 0; length--) {
            sets.add(union(elements.subList(0, length)));
        }
        return sets;
    }

    private static List<List<Integer>> cube(List<List<Integer>> elements, int location) {
        if (elements.size() > MAX_CUBE) {
            throw new SqlException(
                            SqlState.TOO_MANY_COLUMNS,
                            "CUBE is limited to " + MAX_CUBE + " elements")
                    .at(location);
        }
        var sets = new ArrayList<List<Integer>>();
        for (int mask = (1 << elements.size()) - 1; mask >= 0; mask--) {
            var chosen = new ArrayList<List<Integer>>();
            for (int i = 0; i < elements.size(); i++) {
                if ((mask & (1 << i)) != 0) {
                    chosen.add(elements.get(i));
                }
            }
            sets.add(union(chosen));
        }
        return sets;
    }

    private static List<Integer> union(List<List<Integer>> parts) {
        var all = new LinkedHashSet<Integer>();
        parts.forEach(all::addAll);
        return List.copyOf(all);
    }

    /// Returns the cross product of two lists of grouping sets.
    private static List<List<Integer>> product(
            List<List<Integer>> left, List<List<Integer>> right, int location) {
        if ((long) left.size() * right.size() > MAX_SETS) {
            throw new SqlException(
                            SqlState.STATEMENT_TOO_COMPLEX,
                            "too many grouping sets present (maximum " + MAX_SETS + ")")
                    .at(location);
        }
        var sets = new ArrayList<List<Integer>>(left.size() * right.size());
        for (var a : left) {
            for (var b : right) {
                sets.add(union(List.of(a, b)));
            }
        }
        return sets;
    }
}
