package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;

/// Finds expressions whose value may change within one statement. PostgreSQL's counterpart is
/// `contain_volatile_functions`.
final class VolatilityCheck {

    private VolatilityCheck() {}

    static boolean isVolatile(Expr expression) {
        return ExprTree.contains(expression, VolatilityCheck::isVolatileItself);
    }

    /// Tests the node alone, without its children.
    static boolean isVolatileItself(Expr expression) {
        return switch (expression) {
            case Expr.FunctionCall e -> e.isVolatile();
            case Expr.OperatorCall e -> isVolatile(e.function());
            case Expr.ScalarArrayCall e -> isVolatile(e.function());

            case Expr.NextValue _ -> true;
            case Expr.SubPlan e -> e.isVolatile();
            default -> false;
        };
    }

    /// Whether the node alone is built in, and may depend on the role or the settings.
    static boolean isStableItself(Expr expression) {
        var function = BuiltInProcedures.of(ExprTree.function(expression));
        return expression instanceof Expr.SqlValue
                || expression instanceof Expr.CoerceViaText
                || (function != null && function.volatility() == Volatility.STABLE);
    }

    private static boolean isVolatile(int oid) {
        var function = BuiltInProcedures.of(oid);
        return function == null || function.volatility() == Volatility.VOLATILE;
    }
}
