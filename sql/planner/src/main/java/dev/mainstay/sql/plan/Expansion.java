package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.IdentityHashMap;
import java.util.function.IntFunction;

/// Limits how much expressions grow when columns are replaced by their definitions. PostgreSQL has
/// no counterpart.
///
/// Merging a subquery, or pushing a condition into it, copies a definition to each use of its
/// column. Nested subqueries that each use a column twice would double the plan at every level.
final class Expansion {

    /// The most nodes by which one expression may grow.
    static final int GROWTH_MAX = 4096;

    /// For each target of a query, its number of nodes with everything below merged into it. Empty
    /// if the query must not be merged.
    private final IdentityHashMap<Query, long[]> sizes = new IdentityHashMap<>();

    /// Returns whether merging the query would exceed the limit, so that it must keep a plan of its
    /// own.
    boolean isTooLarge(Query query, NameScope around) {
        return sizes(query, levels -> around.up(levels).query).length < query.targets.size();
    }

    static long nodes(Expr expression) {
        long[] count = {1};
        ExprTree.each(expression, child -> count[0] += nodes(child));
        return count[0];
    }

    /// @param around returns the enclosing queries, the innermost for 0
    private long[] sizes(Query query, IntFunction<Query> around) {
        var known = sizes.get(query);
        if (known != null) {
            return known;
        }
        IntFunction<Query> queries = levels -> levels == 0 ? query : around.apply(levels - 1);
        var found = new long[query.targets.size()];
        for (int i = 0; i < found.length; i++) {
            var target = query.targets.get(i).expression();
            found[i] = size(target, queries);
            if (found[i] - nodes(target) > GROWTH_MAX) {
                found = new long[0];
            }
        }
        sizes.put(query, found);
        return found;
    }

    private long size(Expr expression, IntFunction<Query> queries) {
        if (expression instanceof Expr.Var column && column.levelsUp() == 0) {
            return size(column, queries);
        }
        long[] count = {1};
        ExprTree.each(expression, child -> count[0] += size(child, queries));
        return count[0];
    }

    private long size(Expr.Var column, IntFunction<Query> queries) {
        var range = queries.apply(0).range;
        int index = column.attribute() - 1;
        if (index < 0 || column.entry() < 1 || column.entry() > range.size()) {
            return 1;
        }
        var entry = range.get(column.entry() - 1);
        if (entry instanceof RangeEntry.Join join) {
            return size(join.expressions().get(index), queries);
        }
        var defined =
                switch (entry) {
                    case RangeEntry.Subquery e -> sizes(e.query(), queries);
                    case RangeEntry.CteReference e -> sizes(e, queries);
                    case RangeEntry.Table _,
                            RangeEntry.Join _,
                            RangeEntry.Function _,
                            RangeEntry.Values _ ->
                            new long[0];
                };
        return index < defined.length ? defined[index] : 1;
    }

    private long[] sizes(RangeEntry.CteReference reference, IntFunction<Query> queries) {
        IntFunction<Query> around = levels -> queries.apply(reference.levelsUp() + levels);
        for (var cte : around.apply(0).ctes) {
            if (cte.name().equals(reference.name()) && !cte.isRecursive()) {
                return sizes(cte.query(), around);
            }
        }
        return new long[0];
    }
}
