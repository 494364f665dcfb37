package dev.mainstay.sql.execute.parallel;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.plan.tree.Fragment;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Tests whether a [Fragment] gives the same rows when it runs by ranges, on other threads, and
/// perhaps twice. Built-in functions that need their session pass here, and are caught by
/// [WorkerEnv].
final class FragmentSafety {

    private FragmentSafety() {}

    static boolean isSafe(Fragment fragment, Execution execution) {
        var steps = new ArrayList<>(fragment.steps());
        fragment.joins().forEach(join -> addTree(join.right(), steps));
        var assigned = new HashSet<Integer>();
        var expressions = new ArrayList<Expr>();
        for (var step : steps) {
            if (!isRepeatable(step)) {
                return false;
            }
            if (step instanceof Plan.NestedLoop loop) {
                loop.parameters().forEach(assign -> assigned.add(assign.number()));
            }
            PlanTree.expressions(step, expressions::add);
        }
        return expressions.stream()
                        .noneMatch(
                                whole -> ExprTree.contains(whole, part -> !isSafe(part, assigned)))
                && (!(fragment.top() instanceof Plan.Aggregate top)
                        || top.aggregates().stream()
                                .allMatch(call -> isCombinable(call, execution)));
    }

    /// Tests an expression that is no part of a plan.
    static boolean isSafe(Expr expression) {
        return !ExprTree.contains(expression, part -> !isSafe(part, Set.of()));
    }

    private static void addTree(Plan plan, List<Plan> steps) {
        steps.add(plan);
        PlanTree.inputs(plan).forEach(input -> addTree(input, steps));
    }

    private static boolean isRepeatable(Plan step) {
        return !(step instanceof Plan.LockRows
                || step instanceof Plan.Modify
                || step instanceof Plan.WorkTableScan);
    }

    /// @param assigned the execution parameters that the fragment sets itself
    private static boolean isSafe(Expr node, Set<Integer> assigned) {
        return switch (node) {
            case Expr.SubPlan _, Expr.NextValue _, Expr.CoerceToDomain _ -> false;
            case Expr.Param parameter ->
                    !parameter.isExecution() || assigned.contains(parameter.number());
            case Expr.AggregateCall call -> isSafe(call.function());
            case Expr.WindowCall call -> isSafe(call.function());
            case Expr.RowCompare rows ->
                    rows.operators().stream().allMatch(operator -> operator < Oids.FIRST_USER_OID);
            default -> ExprTree.function(node) == 0 || isSafe(ExprTree.function(node));
        };
    }

    private static boolean isSafe(int function) {
        var builtIn = BuiltInProcedures.of(function);
        return builtIn != null && builtIn.volatility() != Volatility.VOLATILE;
    }

    private static boolean isCombinable(Expr.AggregateCall call, Execution execution) {
        var aggregate = Builtins.aggregate(call.function());
        if (aggregate == null || call.isDistinct() || !call.order().isEmpty()) {
            return false;
        }
        var types =
                call.arguments().stream().map(argument -> execution.type(argument.type())).toList();
        return aggregate.begin(new CallSite(execution.env(), types, execution.type(call.type())))
                instanceof Aggregate.Combinable;
    }
}
