package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// What keeps a LATERAL query from being merged into the one around it: an outer join would then
/// depend on a table that neither of its sides has.
final class LateralChecks {

    private LateralChecks() {}

    /// Whether it names a table outside of `join`, an outer join in which it stands.
    static boolean referencesOutside(Query lateral, Query.FromItem.Join join) {
        return references(lateral, entry -> !has(join, entry));
    }

    /// Whether its FROM has an outer join, and names a table of the query around there or in an
    /// item whose columns may get there.
    static boolean referencesOutsideOwnJoin(Query lateral) {
        var from = new Query();
        from.range.addAll(lateral.range);
        from.from = lateral.from.stream().flatMap(LateralChecks::outerJoins).toList();
        return hasOuterJoin(lateral) && references(from, _ -> true);
    }

    /// @param entries of the query around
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

    /// The outermost ones.
    private static Stream<Query.FromItem> outerJoins(Query.FromItem item) {
        if (!(item instanceof Query.FromItem.Join join)) {
            return Stream.empty();
        }
        return join.kind() == Query.JoinKind.INNER
                ? Stream.concat(outerJoins(join.left()), outerJoins(join.right()))
                : Stream.of(item);
    }
}
