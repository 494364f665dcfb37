package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Finds the tables and subqueries of a step, for EXPLAIN.
final class StepContents {

    private StepContents() {}

    /// Counts the tables and other row sources that a plan reads or writes.
    static int tables(Plan plan) {
        var inputs = PlanTree.inputs(plan);
        if (inputs.isEmpty()) {
            return plan instanceof Plan.Result ? 0 : 1;
        }
        int tables =
                plan instanceof Plan.Modify modify && modify.command() == Query.Command.INSERT
                        ? 1
                        : 0;
        for (var input : inputs) {
            tables += tables(input);
        }
        return tables;
    }

    /// Returns the subqueries in a step's own expressions, without those that only a recheck
    /// evaluates.
    static List<Expr.SubPlan> subPlans(Plan plan) {
        var found = new ArrayList<Expr.SubPlan>();
        Consumer<Expr> collect = value -> ExprTree.all(value, Expr.SubPlan.class, found::add);
        switch (plan) {
            case Plan.LockRows _ -> {}
            case Plan.Modify p -> {
                p.values().forEach(collect);
                p.returning().forEach(collect);
                for (var step : p.steps()) {
                    step.values().forEach(collect);
                }
            }
            default -> PlanTree.expressions(plan, collect);
        }
        return found;
    }
}
