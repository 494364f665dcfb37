package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the path through an `hnsw` or `ivfflat` index for `ORDER BY distance LIMIT count`.
///
/// The path leaves out rows that cannot be among the first `count`. So no step between the scan and
/// the sort may drop, merge or count rows: [QueryPlanner] and [TablePaths] make sure of that.
final class NearestPaths {

    private static final int FLOAT8_LESS = 672;
    private static final double ASSUMED_COUNT = 10;

    /// A token is so many times smaller than its vector.
    private static final double COMPRESSION = 8;

    /// About so many entries are compared by a search of the graph, and for each fetched row.
    private static final double ENTRIES_MIN = 2_000;

    private static final double ENTRIES_PER_FETCH = 25;

    /// The first sort key of a query, of which only `count` rows are needed.
    record Wanted(Expr.OperatorCall distance, Expr count) {

        /// Returns null unless the rows with the least result of an operator come first.
        static @Nullable Wanted of(List<Expr.SortKey> keys, @Nullable Expr count) {
            if (keys.isEmpty() || count == null) {
                return null;
            }
            var key = keys.getFirst();
            return key.operator() == FLOAT8_LESS
                            && !key.areNullsFirst()
                            && key.expression() instanceof Expr.OperatorCall call
                            && call.arguments().size() == 2
                    ? new Wanted(call, count)
                    : null;
        }
    }

    private NearestPaths() {}

    /// Adds the path if the index can estimate the wanted distance.
    static void add(IndexExpressions source, Wanted wanted) {
        var index = source.index();
        if (!IndexMethod.of(index.method()).isForVectors()) {
            return;
        }
        int operator = wanted.distance().operator();
        var left = wanted.distance().arguments().getFirst();
        var right = wanted.distance().arguments().getLast();
        var query = source.isKey(left, 0) ? right : source.isKey(right, 0) ? left : null;
        var table = source.table();
        if (query == null
                || !source.isKnownBeforeScan(query)
                || !OperatorClass.of(index.parts().getFirst().operatorClass()).ordersBy(operator)
                || !table.level.planning.costs.isEnabled("enable_indexscan")) {
            return;
        }
        var condition =
                new IndexCondition.Nearest(
                        BuiltInOperators.get(operator).name(), query, wanted.count());
        var use =
                new IndexUse(
                        index,
                        Simplifier.conjuncts(source.predicate()),
                        List.of(condition),
                        List.of(),
                        List.of(),
                        List.of(),
                        false,
                        false,
                        IndexUse.Entries.UNUSED);
        table.paths.add(new Path.Scan(table, use, List.of(), 0, cost(table, wanted), List.of()));
    }

    private static Plan.Cost cost(BaseTable table, Wanted wanted) {
        double count =
                wanted.count() instanceof Expr.Const known
                        ? known.value() instanceof Long limit ? Math.max(1, limit) : table.rows
                        : ASSUMED_COUNT;
        // Among rows in random order, so many are among the nearest when the scan meets them.
        double rows = Math.min(table.rows, count * (1 + Math.log1p(table.rows / count)));
        double fetched = table.unfilteredRows * rows / table.rows;
        int width = Costs.width(table.columns);
        double entries =
                Math.min(table.unfilteredRows, Math.max(ENTRIES_MIN, fetched * ENTRIES_PER_FETCH));
        double total =
                entries * (Costs.INDEX_TUPLE + width / COMPRESSION / Costs.PAGE_BYTES)
                        + fetched
                                * (IndexPaths.FETCH
                                        + Costs.of(BaseTable.expressions(table.filters)));
        return new Plan.Cost(IndexPaths.SEEK, IndexPaths.SEEK + total, rows, width);
    }
}
