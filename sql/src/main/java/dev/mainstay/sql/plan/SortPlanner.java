package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds a sort step where rows are not in the required order. PostgreSQL's counterpart is
/// `create_sort_path`.
final class SortPlanner {

    /// A cap on row counts that no table reaches, and that can be doubled without overflow.
    private static final Expr.Const MANY = new Expr.Const(Oids.INT8, -1, Long.MAX_VALUE / 2, 0);

    private static final Expr.Const NONE = new Expr.Const(Oids.INT8, -1, 0L, 0);
    private static final int INT8_PLUS = 684;
    private static final int INT8_PLUS_FUNCTION = 463;

    private SortPlanner() {}

    /// @param top how many leading rows are needed, or null for all
    static PlanDraft sort(
            PlanDraft step, List<Expr.SortKey> keys, @Nullable Expr top, Costs costs) {
        if (keys.isEmpty() || step.isOrderedBy(keys)) {
            return step;
        }
        var expressions = new ArrayList<Expr>(keys.size());
        for (var key : keys) {
            expressions.add(key.expression());
        }
        var ready = step.withColumns(expressions, costs);
        var cost = costs.sorted(ready.plan().cost(), keys.size(), top);
        return new PlanDraft(
                new Plan.Sort(ready.plan(), resolved(ready, keys), top, cost),
                ready.layout(),
                keys);
    }

    static List<Expr.SortKey> resolved(PlanDraft step, List<Expr.SortKey> keys) {
        return ExprTree.keys(keys, step.resolver());
    }

    /// Returns an expression for `LIMIT` plus `OFFSET` that never overflows. For a NULL limit it
    /// does not limit either.
    static Expr sum(Expr limit, @Nullable Expr offset) {
        if (offset == null) {
            return limit;
        }
        if (limit instanceof Expr.Const a && offset instanceof Expr.Const b) {
            if (a.value() == null || b.value() == null) {
                return limit;
            }
            long sum = (Long) a.value() + (Long) b.value();
            return new Expr.Const(Oids.INT8, -1, sum < 0 ? Long.MAX_VALUE : sum, 0);
        }
        return new Expr.OperatorCall(
                OperatorForm.PLAIN,
                INT8_PLUS,
                INT8_PLUS_FUNCTION,
                Oids.INT8,
                List.of(
                        bounded(limit),
                        bounded(new Expr.Coalesce(Oids.INT8, List.of(offset, NONE), 0))),
                0);
    }

    private static Expr bounded(Expr count) {
        return new Expr.MinMax(false, Oids.INT8, List.of(count, MANY), 0);
    }
}
