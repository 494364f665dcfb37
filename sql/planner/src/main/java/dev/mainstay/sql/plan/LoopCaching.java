package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;

/// Decides whether a nested loop caches the rows of its right side. PostgreSQL's counterparts are
/// `create_material_path` and `get_memoize_path`.
final class LoopCaching {

    /// A loop with fewer left rows, or a greater share of cache misses, gets no Memoize step.
    private static final double LEFT_ROWS_MIN = 50;

    private static final double MISSES_MAX = 0.8;

    /// How many rows the cache of a Memoize step is expected to hold.
    private static final double CACHED_ROWS_MAX = 20_000;

    private final QueryLevel level;
    private final IdentityHashMap<Path, Double> distinctKeys = new IdentityHashMap<>();

    LoopCaching(QueryLevel level) {
        this.level = level;
    }

    /// Returns whether the path produces at most one row.
    static boolean isSingle(Path path) {
        return path instanceof Path.Scan scan && scan.use() != null && scan.use().isUnique();
    }

    /// Materializes the right side unless rescanning it is cheap or happens at most once. The left
    /// side may well have more rows than estimated.
    static Path materialized(Path left, Path right) {
        boolean isCheap =
                right instanceof Path.Scan scan
                        && scan.table().subPlan != null
                        && (scan.table().subPlan.plan() instanceof Plan.CteScan
                                || scan.table().subPlan.plan() instanceof Plan.ValuesScan);
        if (isSingle(left) || isCheap) {
            return right;
        }
        var cost = right.cost();
        double total = cost.total() + 2 * Costs.OPERATOR * cost.rows();
        return new Path.Materialized(
                right, false, new Plan.Cost(cost.startup(), total, cost.rows(), cost.width()));
    }

    /// Memoizes a parameterized right side if many left rows pass it the same values. The cost of
    /// the result is that of an average run.
    Path memoized(Path left, Path right) {
        double runs = left.cost().rows();
        var table =
                switch (right) {
                    case Path.Scan scan -> scan.table();
                    case Path.Children children -> children.table();
                    default -> null;
                };
        if (runs < LEFT_ROWS_MIN
                || table == null
                || level.isVolatile
                || level.planning.locksRows
                || !level.planning.costs.isEnabled("enable_memoize")) {
            return right;
        }
        var cost = right.cost();
        double distinct =
                distinctKeys.computeIfAbsent(right, _ -> distinctKeys(table, right.applied()));
        double keys = -distinct * Math.expm1(-runs / distinct);
        double cachedShare = Math.min(1, CACHED_ROWS_MAX / (keys * Math.max(1, cost.rows())));
        double misses = 1 - (1 - keys / runs) * cachedShare;
        if (misses > MISSES_MAX) {
            return right;
        }
        double total = misses * cost.total() + Costs.OPERATOR * (2 + cost.rows());
        return new Path.Materialized(
                right,
                true,
                new Plan.Cost(misses * cost.startup(), total, cost.rows(), cost.width()));
    }

    /// Estimates how many different sets of parameter values a scan can get.
    private double distinctKeys(BaseTable table, List<Clause> joinClauses) {
        var columns = new HashSet<Expr.Var>();
        Consumer<Expr> collect = root -> ExprTree.all(root, Expr.Var.class, columns::add);
        joinClauses.forEach(clause -> collect.accept(clause.expression));
        table.lateralParameters.forEach(assign -> collect.accept(assign.value()));
        columns.removeIf(column -> column.entry() == table.entry);
        var estimates = new ColumnEstimates(level);
        double distinct = 1;
        for (var column : columns) {
            // A default estimate would promise hits that never come.
            distinct *=
                    estimates.hasStatistics(column)
                            ? estimates.distinct(column)
                            : Integer.MAX_VALUE;
        }
        return Math.min(distinct, Long.MAX_VALUE);
    }
}
