package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Adds a sort step where rows are not in the required order, and an incremental sort where they
/// are in a part of it. PostgreSQL's counterpart is `create_ordered_paths`.
final class SortPlanner {

    /// A cap on row counts that no table reaches, and that can be doubled without overflow.
    private static final Expr.Const MANY = new Expr.Const(Oids.INT8, -1, Long.MAX_VALUE / 2, 0);

    private static final Expr.Const NONE = new Expr.Const(Oids.INT8, -1, 0L, 0);
    private static final int INT8_PLUS = 684;
    private static final int INT8_PLUS_FUNCTION = 463;

    private final SortOrders orders;
    private final ColumnEstimates estimates;
    private final Costs costs;

    SortPlanner(QueryLevel level, SortOrders orders) {
        this.orders = orders;
        this.estimates = new ColumnEstimates(level);
        this.costs = level.planning.costs;
    }

    /// Returns plans that are sorted by these keys.
    ///
    /// @param top how many leading rows are needed, or null for all
    List<PlanDraft> sorted(List<PlanDraft> inputs, List<Expr.SortKey> keys, @Nullable Expr top) {
        return sorted(inputs, keys, top, List.of());
    }

    /// @param columns expressions to compute below the sort step, if one is needed
    List<PlanDraft> sorted(
            List<PlanDraft> inputs,
            List<Expr.SortKey> keys,
            @Nullable Expr top,
            List<Expr> columns) {
        var significant = orders.significant(keys);
        if (significant.isEmpty()) {
            return inputs;
        }
        var wanted = orders.of(significant);
        var cheapest = Candidates.cheapest(inputs);
        var steps = new ArrayList<PlanDraft>();
        for (var input : inputs) {
            if (input.equals(cheapest) || SortOrders.shared(input.order(), wanted) > 0) {
                steps.add(sort(input, significant, top, columns));
            }
        }
        return Candidates.pruned(steps);
    }

    /// Returns the plans in which rows with equal keys are adjacent, possibly none. Unless hashing
    /// is disabled, these are only plans that are at least partly sorted already.
    List<PlanDraft> grouped(List<PlanDraft> inputs, List<Expr.SortKey> keys) {
        if (keys.stream().anyMatch(key -> key.operator() == 0)) {
            return List.of();
        }
        var significant = orders.significant(keys);
        var byExpression = new HashMap<Expr, Expr.SortKey>();
        significant.forEach(key -> byExpression.put(orders.canonical(key.expression()), key));
        var steps = new ArrayList<PlanDraft>();
        for (var input : inputs) {
            var order = new ArrayList<Expr.SortKey>();
            for (var key : SortOrders.leading(input.order(), byExpression::containsKey)) {
                order.add(
                        SortOrders.directed(
                                Objects.requireNonNull(byExpression.get(key.expression())), key));
            }
            if (!order.isEmpty() || significant.isEmpty() || !costs.isEnabled("enable_hashagg")) {
                order.addAll(significant);
                steps.add(sort(input, orders.significant(order), null, List.of()));
            }
        }
        return steps;
    }

    /// @param keys only significant keys
    private PlanDraft sort(
            PlanDraft step, List<Expr.SortKey> keys, @Nullable Expr top, List<Expr> columns) {
        var wanted = orders.of(keys);
        int shared = SortOrders.shared(step.order(), wanted);
        if (shared == keys.size()) {
            return step;
        }
        int presorted = costs.isEnabled("enable_incremental_sort") ? shared : 0;
        var needed = new ArrayList<>(columns);
        keys.forEach(key -> needed.add(key.expression()));
        var ready = step.withColumns(needed, costs);
        var input = ready.plan().cost();
        var cost =
                presorted == 0
                        ? costs.sorted(input, top)
                        : costs.sortedIncrementally(
                                input, groups(keys.subList(0, presorted), input));
        var plan = new Plan.Sort(ready.plan(), resolved(ready, keys), presorted, top, cost);
        return new PlanDraft(plan, ready.layout(), wanted);
    }

    /// Estimates how many different values these keys have in the input.
    double groups(List<Expr.SortKey> keys, Plan.Cost input) {
        var significant = orders.significant(keys).stream().map(Expr.SortKey::expression).toList();
        double groups = GroupEstimates.distinct(significant, estimates);
        return Math.clamp(groups, 1, Math.max(1, input.rows()));
    }

    /// Tells the sorts of subqueries and UNION ALL operands that only `top` rows are needed, like
    /// PostgreSQL's `ExecSetTupleBound`.
    static Plan bounded(Plan plan, Expr top) {
        return switch (plan) {
            case Plan.Sort p when p.top() == null ->
                    new Plan.Sort(p.input(), p.keys(), p.presorted(), top, p.cost());
            case Plan.Project p ->
                    new Plan.Project(bounded(p.input(), top), p.expressions(), p.cost());
            case Plan.Append p -> new Plan.Append(bounded(p.inputs(), top), p.width(), p.cost());
            case Plan.Children p ->
                    new Plan.Children(
                            bounded(p.inputs(), top), p.keys(), p.pruning(), p.width(), p.cost());
            case Plan.MergeAppend p ->
                    new Plan.MergeAppend(bounded(p.inputs(), top), p.keys(), p.width(), p.cost());
            default -> plan;
        };
    }

    private static List<Plan> bounded(List<Plan> plans, Expr top) {
        return plans.stream().map(plan -> bounded(plan, top)).toList();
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
                        capped(limit),
                        capped(new Expr.Coalesce(Oids.INT8, List.of(offset, NONE), 0))),
                0);
    }

    private static Expr capped(Expr count) {
        return new Expr.MinMax(false, Oids.INT8, List.of(count, MANY), 0);
    }
}
