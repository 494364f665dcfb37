package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// Finds LATERAL references that forbid merging a subquery, because an outer join would then depend
/// on a table outside both its sides. In PostgreSQL `is_simple_subquery` checks this.
final class LateralChecks {

    private LateralChecks() {}

    /// Returns whether the query references a table outside `join`, the outer join that contains
    /// it.
    static boolean referencesOutside(Query lateral, Query.FromItem.Join join) {
        return references(lateral, entry -> !has(join, entry));
    }

    /// Returns whether the query has an outer join and references the enclosing query from that
    /// join, or from an item whose columns may reach it.
    static boolean referencesOutsideOwnJoin(Query lateral) {
        var from = new Query();
        from.range.addAll(lateral.range);
        from.from = lateral.from.stream().flatMap(LateralChecks::outerJoins).toList();
        return hasOuterJoin(lateral) && references(from, _ -> true);
    }

    /// Returns whether the query references the enclosing query from FROM or its select list.
    static boolean referencesBesidesWhere(Query lateral) {
        var rest = new Query();
        rest.range.addAll(lateral.range);
        rest.from = lateral.from;
        rest.targets.addAll(lateral.targets);
        return references(rest, _ -> true);
    }

    /// Returns whether the query references one of these entries of the enclosing query.
    private static boolean references(Query lateral, IntPredicate entries) {
        boolean[] isNamed = {false};
        QueryWalk.all(
                lateral,
                (node, depth) ->
                        isNamed[0] |=
                                node instanceof Expr.Var column
                                        && column.levelsUp() == depth + 1
                                        && entries.test(column.entry()));
        return isNamed[0];
    }

    private static boolean has(Query.FromItem item, int entry) {
        return switch (item) {
            case Query.FromItem.Entry e -> e.entry() == entry;
            case Query.FromItem.Join join ->
                    join.entry() == entry || has(join.left(), entry) || has(join.right(), entry);
        };
    }

    private static boolean hasOuterJoin(Query query) {
        return query.from.stream().flatMap(LateralChecks::outerJoins).findAny().isPresent()
                || query.range.stream()
                        .anyMatch(entry ->
                                entry instanceof RangeEntry.Subquery e && hasOuterJoin(e.query()));
    }

    /// Returns the outermost outer joins in the item.
    private static Stream<Query.FromItem> outerJoins(Query.FromItem item) {
        if (!(item instanceof Query.FromItem.Join join)) {
            return Stream.empty();
        }
        return join.kind() == Query.JoinKind.INNER
                ? Stream.concat(outerJoins(join.left()), outerJoins(join.right()))
                : Stream.of(item);
    }
}
