package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.HashSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Decides whether the body of a scalar SQL function may replace a call, by the rules of
/// PostgreSQL's `inline_function`.
final class FunctionInlining {
    /// An argument that costs more is not computed twice.
    private static final double REPEATED_COST_MAX = 10 * Costs.OPERATOR;

    private final PlanContext context;

    /// The functions whose bodies are being inlined, so that recursion ends.
    private final Set<Integer> active = new HashSet<>();

    FunctionInlining(PlanContext context) {
        this.context = context;
    }

    /// Returns the preprocessed body to stand in place of the call, or null.
    ///
    /// @param call a call whose arguments are preprocessed
    /// @param isCalled see [PlanContext#functionBody]
    /// @param preprocessor preprocesses the body, and replaces its parameters by the arguments
    @Nullable Expr inline(
            Expr.FunctionCall call, boolean isCalled, UnaryOperator<Expr> preprocessor) {
        var body = active.contains(call.function()) ? null : context.functionBody(call, isCalled);

        if (body == null || (VolatilityCheck.isVolatile(body) && !call.isVolatile())) {
            return null;
        }
        for (int i = 0; i < call.arguments().size(); i++) {
            if (!canSubstitute(call.arguments().get(i), uses(body, i + 1))) {
                return null;
            }
        }
        active.add(call.function());
        try {
            return preprocessor.apply(body);
        } finally {
            active.remove(call.function());
        }
    }

    private static boolean canSubstitute(Expr argument, int uses) {
        // A CASE in the body would capture the operand of a CASE around the call.
        if (ExprTree.contains(argument, FunctionInlining::isBoundToItsPlace)) {
            return false;
        }
        return uses == 1
                || (!VolatilityCheck.isVolatile(argument)
                        && Costs.of(argument) <= REPEATED_COST_MAX
                        && uses * Expansion.nodes(argument) <= Expansion.GROWTH_MAX);
    }

    private static boolean isBoundToItsPlace(Expr node) {
        return node instanceof Expr.CaseValue
                || (node instanceof Expr.FunctionCall call && call.returnsSet());
    }

    private static int uses(Expr expression, int number) {
        int[] count = {expression instanceof Expr.Param p && p.number() == number ? 1 : 0};
        ExprTree.each(expression, child -> count[0] += uses(child, number));
        return count[0];
    }
}
