package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Decides whether a statement is planned again for the parameter values of each run. PostgreSQL's
/// counterpart is `choose_custom_plan`, which compares the costs of a session's earlier plans. Our
/// plans are shared by all sessions, so the decision follows from the generic plan alone.
public final class ParameterSensitivity {
    /// Roughly the cost of planning, for each scan. A plan that costs less is not worth improving.
    private static final double PLANNING_COST = 10;

    private ParameterSensitivity() {}

    /// Returns whether the parameters' values may lead to a much better plan than the generic one.
    ///
    /// @param hasSkewedColumn see [PlanContext#noteSkewedColumn]
    public static boolean isSensitive(Plan.Statement generic, boolean hasSkewedColumn) {
        var roots = roots(generic);
        var steps = steps(roots);
        var scans = scans(steps);
        if (scans.stream().allMatch(ParameterSensitivity::hasFixedSize)
                || steps.stream().noneMatch(step -> usesParameter(step, generic))
                || (scans.size() == 1 && isSettled(scans.getFirst(), steps))) {
            return false;
        }
        double threshold = PLANNING_COST * scans.size();
        // The cost under a LIMIT is only as good as the guess of how many rows pass the filter.
        return hasSkewedColumn
                || roots.stream().anyMatch(root -> root.cost().total() > threshold)
                || scans.stream()
                        .anyMatch(scan ->
                                scan.cost().total() > threshold && filtersByParameter(scan));
    }

    /// Returns whether the plan is as good as any that is made for constants. That is stricter than
    /// not being sensitive: a client that sends constants expects a plan for them.
    public static boolean suitsAllValues(Plan.Statement generic, boolean hasSkewedColumn) {
        var steps = steps(List.of(generic.root()));
        var scans = scans(steps);
        if (!generic.subPlans().isEmpty() || scans.size() > 1) {
            return false;
        }
        return scans.isEmpty()
                || hasFixedSize(scans.getFirst())
                || (!hasSkewedColumn
                        && scans.getFirst() instanceof Plan.IndexScan scan
                        && findsEqualKeys(scan)
                        && isSettled(scan, steps));
    }

    /// Returns whether a scan only looks values up, and no partial index could replace its index.
    private static boolean findsEqualKeys(Plan.IndexScan scan) {
        return scan.index().method().equals("btree")
                && scan.range().isEmpty()
                && scan.entries().bitmap() == null
                && scan.table().indexes().stream().allMatch(index -> index.predicate() == null);
    }

    /// Returns the plans of the statement and of its subqueries. It leaves out the hashed
    /// alternative of an EXISTS, which runs only where it pays, and the plans that the planner has
    /// discarded.
    private static List<Plan> roots(Plan.Statement statement) {
        var roots = new ArrayList<>(List.of(statement.root()));
        var seen = new BitSet();
        IntConsumer add =
                number -> {
                    if (!seen.get(number)) {
                        seen.set(number);
                        roots.add(statement.subPlans().get(number));
                    }
                };
        IntStream.range(0, statement.subPlans().size())
                .filter(number -> statement.subPlans().get(number) instanceof Plan.Modify)
                .forEach(add);
        for (int i = 0; i < roots.size() && !statement.subPlans().isEmpty(); i++) {
            for (var step : steps(List.of(roots.get(i)))) {
                if (step instanceof Plan.CteScan scan) {
                    add.accept(scan.plan());
                }
                PlanTree.expressions(step, expression -> subPlans(expression, add));
            }
        }
        return roots;
    }

    private static void subPlans(Expr expression, IntConsumer to) {
        if (expression instanceof Expr.SubPlan subPlan) {
            to.accept(subPlan.plan());
            ExprTree.each(subPlan.withAlternative(null), child -> subPlans(child, to));
        } else {
            ExprTree.each(expression, child -> subPlans(child, to));
        }
    }

    private static List<Plan> steps(List<Plan> roots) {
        var steps = new ArrayList<>(roots);
        for (int i = 0; i < steps.size(); i++) {
            steps.addAll(PlanTree.inputs(steps.get(i)));
        }
        return steps;
    }

    private static List<Plan> scans(List<Plan> steps) {
        return steps.stream()
                .filter(step -> PlanTree.inputs(step).isEmpty() && !(step instanceof Plan.Result))
                .toList();
    }

    /// Returns whether a scan reads no more rows for some values than the generic plan expects.
    private static boolean hasFixedSize(Plan scan) {
        return scan instanceof Plan.ValuesScan
                || (scan instanceof Plan.IndexScan index && index.isUniqueMatch());
    }

    /// Returns whether there is no better way to run the only scan: it calls a function, or it has
    /// all parameters in its bounds and a LIMIT can stop it.
    private static boolean isSettled(Plan scan, List<Plan> steps) {
        if (scan instanceof Plan.FunctionScan) {
            return true;
        }
        return scan instanceof Plan.IndexScan
                && !filtersByParameter(scan)
                && steps.stream()
                        .noneMatch(step ->
                                step instanceof Plan.Limit limit
                                        && limit.input().cost().startup() > scan.cost().startup());
    }

    private static boolean filtersByParameter(Plan step) {
        return switch (step) {
            case Plan.SeqScan scan -> scan.filter() != null && hasParameter(scan.filter());
            case Plan.IndexScan scan -> {
                // The filter repeats a row comparison that bounds the scan.
                boolean hasRowBound =
                        scan.range().stream()
                                .anyMatch(IndexCondition.RowComparison.class::isInstance);
                yield Stream.of(scan.entries().filter(), scan.filter())
                        .flatMap(filter -> Simplifier.conjuncts(filter).stream())
                        .anyMatch(part ->
                                hasParameter(part)
                                        && !(hasRowBound && part instanceof Expr.RowCompare));
            }
            default -> false;
        };
    }

    /// Returns whether a step has a parameter other than in the values that the statement produces.
    private static boolean usesParameter(Plan step, Plan.Statement statement) {
        if (step instanceof Plan.Modify
                || step instanceof Plan.ValuesScan
                || step instanceof Plan.Result
                || (step instanceof Plan.Project && step.equals(statement.root()))) {
            return false;
        }
        boolean[] isUsed = {false};
        PlanTree.expressions(step, expression -> isUsed[0] |= hasParameter(expression));
        return isUsed[0];
    }

    private static boolean hasParameter(Expr expression) {
        return ExprTree.contains(
                expression, part -> part instanceof Expr.Param p && !p.isExecution());
    }
}
