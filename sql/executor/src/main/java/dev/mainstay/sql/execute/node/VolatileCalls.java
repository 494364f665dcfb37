package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;

/// Finds the volatile calls in a planned expression, whose value a step must not reuse.
final class VolatileCalls {

    private VolatileCalls() {}

    static boolean areIn(Expr expression, Execution execution) {
        return ExprTree.contains(expression, part -> isVolatile(part, execution));
    }

    private static boolean isVolatile(Expr expression, Execution execution) {
        return switch (expression) {
            case Expr.FunctionCall _, Expr.OperatorCall _, Expr.ScalarArrayCall _ ->
                    ProcedureCatalog.get(execution.catalog(), ExprTree.function(expression))
                                    .volatility()
                            == Volatility.VOLATILE;
            case Expr.SubPlan subPlan -> subPlan.isVolatile();
            case Expr.NextValue _ -> true;
            default -> false;
        };
    }
}
