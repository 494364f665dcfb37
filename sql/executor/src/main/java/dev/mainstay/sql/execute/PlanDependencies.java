package dev.mainstay.sql.execute;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The outside values that a plan's rows depend on: execution parameters, and the work tables of
/// enclosing recursive unions. A step may reuse its cached rows while none of them changes.
/// PostgreSQL's counterparts are `extParam` and `chgParam`.
public final class PlanDependencies {

    private final Execution execution;
    private final Set<Integer> parameters = new HashSet<>();
    private final Set<Integer> workTables = new HashSet<>();

    /// The dependencies of each CTE by plan number, so that a CTE is walked only once.
    private final Map<Integer, PlanDependencies> ofCtes;

    public PlanDependencies(Plan plan, Execution execution) {
        this(plan, execution, new HashMap<>());
    }

    private PlanDependencies(
            Plan plan, Execution execution, Map<Integer, PlanDependencies> ofCtes) {
        this.execution = execution;
        this.ofCtes = ofCtes;
        walk(plan, Set.of());
    }

    /// @param keys expressions that are computed from the rows and cached with them
    public PlanDependencies(Plan plan, List<Expr> keys, Execution execution) {
        this(plan, execution);
        keys.forEach(key -> walk(key, Set.of()));
    }

    /// Returns whether a dependency was set after [Execution#clock] had the value `clock`.
    public boolean haveChangedSince(long clock) {
        for (int parameter : parameters) {
            if (execution.stamp(parameter) > clock) {
                return true;
            }
        }
        return haveWorkTablesChangedSince(clock);
    }

    public int[] parameters() {
        return parameters.stream().mapToInt(Integer::intValue).toArray();
    }

    public boolean haveWorkTablesChangedSince(long clock) {
        for (int union : workTables) {
            if (execution.workTableStamp(union) > clock) {
                return true;
            }
        }
        return false;
    }

    public boolean isEmpty() {
        return parameters.isEmpty() && workTables.isEmpty();
    }

    /// @param inside the values that the plan sets itself: parameter numbers, and recursive unions
    ///   as −1 − id
    private void walk(Plan plan, Set<Integer> inside) {
        PlanTree.expressions(plan, expression -> walk(expression, inside));
        switch (plan) {
            case Plan.NestedLoop loop -> {
                walk(loop.left(), inside);
                var set = new HashSet<>(inside);
                loop.parameters().forEach(parameter -> set.add(parameter.number()));
                walk(loop.right(), set);
            }
            case Plan.RecursiveUnion union -> {
                walk(union.first(), inside);
                var set = new HashSet<>(inside);
                set.add(-1 - union.id());
                walk(union.next(), set);
            }
            case Plan.WorkTableScan scan -> {
                if (!inside.contains(-1 - scan.union())) {
                    workTables.add(scan.union());
                }
            }
            case Plan.CteScan scan -> addCte(scan.plan(), inside);
            default -> PlanTree.inputs(plan).forEach(input -> walk(input, inside));
        }
    }

    private void addCte(int plan, Set<Integer> inside) {
        var cte = ofCtes.get(plan);
        if (cte == null) {
            cte = new PlanDependencies(execution.subPlan(plan), execution, ofCtes);
            ofCtes.put(plan, cte);
        }
        cte.parameters.stream().filter(number -> !inside.contains(number)).forEach(parameters::add);
        cte.workTables.stream()
                .filter(union -> !inside.contains(-1 - union))
                .forEach(workTables::add);
    }

    private void walk(Expr expression, Set<Integer> inside) {
        switch (expression) {
            case Expr.Param parameter
                    when parameter.isExecution()
                            && parameter.number() >= 0
                            && !inside.contains(parameter.number()) ->
                    parameters.add(parameter.number());
            case Expr.SubPlan subPlan -> {
                var set = new HashSet<>(inside);
                set.addAll(subPlan.parameters());
                walk(execution.subPlan(subPlan.plan()), set);
            }
            default -> {}
        }
        ExprTree.each(expression, child -> walk(child, inside));
    }
}
