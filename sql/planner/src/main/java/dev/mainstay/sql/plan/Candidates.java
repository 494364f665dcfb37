package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// Chooses among several plans for the same rows.
///
/// Every stage above the joins passes on all plans that are best in some respect: in total cost, in
/// startup cost, or by their order. A subquery hands them to the enclosing query. So the choice is
/// made only where it is known how many rows are wanted, and in which order.
final class Candidates {
    private Candidates() {}

    /// Returns the cheapest plan for all rows.
    static PlanDraft cheapest(List<PlanDraft> steps) {
        return least(steps, Plan.Cost::total);
    }

    /// Returns the cheapest plan for the first row.
    static PlanDraft fastest(List<PlanDraft> steps) {
        return least(steps, Costs::firstRow);
    }

    static PlanDraft least(
            List<PlanDraft> steps, java.util.function.ToDoubleFunction<Plan.Cost> measure) {
        var best = steps.getFirst();
        for (var step : steps) {
            if (measure.applyAsDouble(step.plan().cost())
                    < measure.applyAsDouble(best.plan().cost())) {
                best = step;
            }
        }
        return best;
    }

    /// Adds the same steps to each plan.
    static List<PlanDraft> map(List<PlanDraft> steps, UnaryOperator<PlanDraft> next) {
        return pruned(steps.stream().map(next).toList());
    }

    /// Drops the plans that are in no respect better than another.
    static List<PlanDraft> pruned(List<PlanDraft> steps) {
        var kept = new ArrayList<PlanDraft>(steps.size());
        for (var step : steps) {
            if (kept.stream().noneMatch(other -> dominates(other, step))) {
                kept.removeIf(other -> dominates(step, other));
                kept.add(step);
            }
        }
        return kept;
    }

    private static boolean dominates(PlanDraft step, PlanDraft other) {
        var cost = step.plan().cost();
        var rival = other.plan().cost();
        return cost.total() <= rival.total() * PathPruning.FUZZ_FACTOR
                && cost.startup() <= rival.startup() * PathPruning.FUZZ_FACTOR
                && SortOrders.satisfies(step.order(), other.order());
    }
}
