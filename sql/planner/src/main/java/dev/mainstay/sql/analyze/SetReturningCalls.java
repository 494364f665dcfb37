package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;

/// Finds calls of set-returning functions.
final class SetReturningCalls {

    private SetReturningCalls() {}

    static boolean isIn(Expr expression) {
        return firstLocation(expression) >= 0;
    }

    /// Returns the position of the first such call, 0 if its position is unknown, or -1 if there is
    /// none.
    static int firstLocation(Expr expression) {
        int[] place = {-1};
        ExprTree.contains(
                expression,
                e -> {
                    if (e instanceof Expr.FunctionCall call && call.returnsSet()) {
                        place[0] = call.location();
                        return true;
                    }
                    return false;
                });
        return place[0];
    }

    /// Checks that the current clause allows a set-returning call, and marks the query as having
    /// one.
    static void check(QueryScope scope, int location) {
        if (!scope.kind.allowsSets()) {
            throw SqlErrors.notSupported(
                            "set-returning functions are not allowed in " + scope.kind.errorName)
                    .at(location);
        }
        if (scope.kind != ExpressionKind.FROM_FUNCTION) {
            scope.query.hasSetReturning = true;
        }
    }
}
