package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.WindowDef;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;

/// Analyzes calls with OVER.
final class WindowCallAnalyzer {

    private WindowCallAnalyzer() {}

    static Expr analyze(QueryScope scope, FunctionCallAnalyzer.Resolved call, WindowDef over) {
        var written = call.written();
        var filter =
                written.aggFilter() == null
                        ? null
                        : ExpressionAnalyzer.condition(
                                scope, written.aggFilter(), ExpressionKind.FILTER, "FILTER");
        for (var argument : call.arguments()) {
            check(argument);
        }
        if (!scope.kind.allowsWindows()) {
            throw new SqlException(
                            SqlState.WINDOWING_ERROR,
                            "window functions are not allowed in " + scope.kind.errorName)
                    .at(call.location());
        }
        scope.query.hasWindows = true;
        return new Expr.WindowCall(
                call.procedure().oid(),
                call.type(),
                call.arguments(),
                filter,
                written.aggStar(),
                call.procedure().kind() == RoutineKind.AGGREGATE,
                window(scope, over),
                call.location());
    }

    private static void check(Expr argument) {
        int location = SetReturningCalls.firstLocation(argument);
        if (location >= 0) {
            throw SqlErrors.notSupported(
                            "window function calls cannot contain set-returning function calls")
                    .withHint(
                            "You might be able to move the set-returning function into a LATERAL"
                                    + " FROM item.")
                    .at(location);
        }
        ExprTree.contains(
                argument,
                e -> {
                    if (e instanceof Expr.WindowCall inner) {
                        throw new SqlException(
                                        SqlState.WINDOWING_ERROR,
                                        "window function calls cannot be nested")
                                .at(inner.location());
                    }
                    return false;
                });
    }

    /// Returns the index of the call's window in the scope. `OVER (…)` adds a new window.
    private static int window(QueryScope scope, WindowDef over) {
        var name = over.name();
        if (name == null) {
            scope.windows.add(over);
            return scope.windows.size() - 1;
        }
        for (int i = 0; i < scope.windows.size(); i++) {
            if (name.equals(scope.windows.get(i).name())) {
                return i;
            }
        }
        throw SqlErrors.undefinedObject("window \"" + name + "\" does not exist")
                .at(over.location() + 1);
    }
}
