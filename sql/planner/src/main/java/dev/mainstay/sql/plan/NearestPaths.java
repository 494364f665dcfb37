package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Creates the path through an `hnsw` or `ivfflat` index, which is ordered by a distance.
///
/// The scan may miss rows, so it serves only a query that asks for the first rows in that order.
/// Reading the whole scan costs more than sorting the table, so a step that needs all rows after
/// all gets an exact plan.
final class NearestPaths {

    private static final int FLOAT8_LESS = 672;
    private static final Expr ASSUMED_COUNT = new Expr.Const(Oids.INT8, -1, 10L, 0);

    /// About so many entries are compared before the first row.
    private static final double FIRST_ENTRIES = 2_000;

    /// The cost of finding, fetching and ordering one more row.
    private static final double ROW = 3 * IndexPaths.FETCH;

    /// The window functions that need only the rows near the current one.
    private static final Set<String> STREAMING_FUNCTIONS =
            Set.of("row_number", "rank", "dense_rank", "lag", "lead", "first_value");

    private NearestPaths() {}

    /// Returns about how many of a level's first rows are read, or null if all may be.
    ///
    /// @param limit the sum of the level's own LIMIT and OFFSET, or null
    /// @param results the level's result columns
    static @Nullable Expr leadingRows(QueryLevel level, @Nullable Expr limit, List<Expr> results) {
        var calls = new ArrayList<Expr.WindowCall>();
        if (level.scope.query.hasWindows) {
            results.forEach(result -> ExprTree.all(result, Expr.WindowCall.class, calls::add));
        }
        if (GroupingPlanner.isNeeded(level.scope.query)
                || !calls.stream().allMatch(NearestPaths::isStreaming)) {
            return null;
        }
        if (limit != null) {
            return VolatilityCheck.isVolatile(limit) ? ASSUMED_COUNT : limit;
        }
        var stop = calls.isEmpty() ? null : RunCondition.find(level, calls, results);
        var outer = stop == null ? level.leadingRows : stop.rows();
        // Another expression belongs to the enclosing level.
        return outer == null || outer instanceof Expr.Const ? outer : ASSUMED_COUNT;
    }

    private static boolean isStreaming(Expr.WindowCall call) {
        return !call.isAggregate()
                && STREAMING_FUNCTIONS.contains(BuiltInProcedures.get(call.function()).name());
    }

    /// Adds a path for each wanted order that begins with a distance that the index can estimate.
    static void add(
            IndexExpressions source,
            JoinGraph graph,
            UsefulOrders useful,
            Selectivity selectivity) {
        var table = source.table();
        var count = table.level.leadingRows;
        if (count == null
                || source.index().isBtree()
                || !IndexMethod.of(source.index().method()).isForVectors()
                || !table.level.planning.costs.isEnabled("enable_indexscan")
                || graph.outerJoins.stream().anyMatch(join -> needsAllRows(join, table.bit))) {
            return;
        }
        for (var key : useful.firstKeys()) {
            var query = query(source, key.expression());
            if (query != null && key.operator() == FLOAT8_LESS && !key.areNullsFirst()) {
                table.paths.add(path(source, key, query, count, selectivity));
            }
        }
    }

    /// Returns whether a missed row of the table would change other rows of the join.
    private static boolean needsAllRows(OuterJoin join, long table) {
        return TableSets.overlap(
                join.right | (join.kind == Query.JoinKind.FULL ? join.left : 0), table);
    }

    /// Returns the query vector if the expression is a distance that the index can estimate.
    static @Nullable Expr query(IndexExpressions source, Expr expression) {
        if (!(expression instanceof Expr.OperatorCall call)
                || !OperatorClass.of(source.index().parts().getFirst().operatorClass())
                        .ordersBy(call.operator())) {
            return null;
        }
        var left = call.arguments().getFirst();
        var right = call.arguments().getLast();
        var query = source.isKey(left, 0) ? right : source.isKey(right, 0) ? left : null;
        return query != null && SortOrders.isConstant(query) ? query : null;
    }

    private static Path path(
            IndexExpressions source,
            Expr.SortKey key,
            Expr query,
            Expr count,
            Selectivity selectivity) {
        var table = source.table();
        var bounds = new ArrayList<IndexCondition.DistanceBound>();
        var others = new ArrayList<Expr>();
        var policies = table.level.policies;
        var bounding = policies.forIndexes(table, table.filters);
        for (var filter : table.filters) {
            var bound =
                    bounding.contains(filter)
                            ? DistanceBounds.of(source, table.level.expanded(filter.expression))
                            : null;
            if (bound == null) {
                others.add(filter.expression);
            } else {
                bounds.add(bound);
            }
        }
        var call = (Expr.OperatorCall) key.expression();
        var columns = new SlotResolver(new RowLayout(table.columns), null, null);
        var value = new Expr.Slot(1, 0, query.type(), query.typmod());
        var distance =
                ExprTree.map(
                        call, operand -> operand.equals(query) ? value : columns.apply(operand));
        var condition =
                new IndexCondition.Nearest(
                        BuiltInOperators.get(call.operator()).name(),
                        query,
                        count,
                        distance,
                        bounds,
                        policies.maySeeHiddenRows(call));
        var use =
                new IndexUse(
                        source.index(),
                        Simplifier.conjuncts(source.predicate()),
                        List.of(condition),
                        List.of(),
                        List.of(),
                        List.of(),
                        false,
                        false,
                        IndexUse.Entries.UNUSED);
        double entries =
                Math.max(table.rows, table.unfilteredRows * selectivity.of(use.predicate()));
        double startup = IndexPaths.SEEK + Math.min(entries, FIRST_ENTRIES) * Costs.INDEX_TUPLE;
        // A bound rejects no row before the scan ends, so it makes the first rows no dearer.
        double rows = Math.max(table.rows, table.unfilteredRows * selectivity.of(others));
        double run =
                entries * (ROW + Costs.of(BaseTable.expressions(table.filters)))
                        + rows * Costs.of(call);
        var cost = new Plan.Cost(startup, startup + run, rows, Costs.width(table.columns));
        return new Path.Scan(table, use, List.of(), 0, cost, List.of(table.level.orders.of(key)));
    }
}
