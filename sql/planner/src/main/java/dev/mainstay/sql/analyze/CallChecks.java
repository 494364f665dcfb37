package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.query.Expr;
import java.util.List;

/// Checks that the clauses of a call, such as DISTINCT or OVER, suit the kind of function. It also
/// builds the errors for missing and ambiguous functions.
final class CallChecks {

    private CallChecks() {}

    static void check(QueryScope scope, FunctionCallAnalyzer.Resolved call) {
        var written = call.written();
        var name = call.name();
        switch (call.procedure().kind()) {
            case AGGREGATE -> aggregate(call, written, name);
            case WINDOW -> window(written, name);
            case PROCEDURE ->
                    throw wrong(signature(scope, call) + " is a procedure", written)
                            .withHint("To call a procedure, use CALL.");
            case FUNCTION -> plain(written);
        }
    }

    static void procedure(QueryScope scope, FunctionCallAnalyzer.Resolved call) {
        if (call.procedure().kind() != RoutineKind.PROCEDURE) {
            throw SqlErrors.wrongObjectType(signature(scope, call) + " is not a procedure")
                    .withHint("To call a function, use SELECT.")
                    .at(call.location());
        }
    }

    private static String signature(QueryScope scope, FunctionCallAnalyzer.Resolved call) {
        return signature(scope, call.written(), call.arguments(), List.of());
    }

    private static SqlException wrong(String message, FuncCall call) {
        return SqlErrors.wrongObjectType(message).at(call.location() + 1);
    }

    static void plain(FuncCall call) {
        var name = String.join(".", call.funcname());
        String what =
                call.aggStar()
                        ? name + "(*)"
                        : call.aggDistinct()
                                ? "DISTINCT"
                                : call.aggWithinGroup()
                                        ? "WITHIN GROUP"
                                        : !call.aggOrder().isEmpty()
                                                ? "ORDER BY"
                                                : call.aggFilter() != null ? "FILTER" : null;
        if (what != null) {
            throw wrong(what + " specified, but " + name + " is not an aggregate function", call);
        }
        if (call.over() != null) {
            throw wrong(
                    "OVER specified, but "
                            + name
                            + " is not a window function nor an aggregate function",
                    call);
        }
    }

    private static void aggregate(
            FunctionCallAnalyzer.Resolved call, FuncCall written, String name) {
        boolean isOrderedSet = OrderedSetAnalyzer.isOrderedSet(call.procedure());
        if (isOrderedSet) {
            if (!written.aggWithinGroup()) {
                throw wrong("WITHIN GROUP is required for ordered-set aggregate " + name, written);
            }
            if (written.over() != null) {
                throw unsupported(
                        "OVER is not supported for ordered-set aggregate " + name, written);
            }
        } else if (written.aggWithinGroup()) {
            throw wrong(
                    name + " is not an ordered-set aggregate, so it cannot have WITHIN GROUP",
                    written);
        }
        if (call.arguments().isEmpty() && !written.aggStar() && !written.aggWithinGroup()) {
            throw wrong(
                    name + "(*) must be used to call a parameterless aggregate function", written);
        }
        if (written.over() != null) {
            if (written.aggDistinct()) {
                throw unsupported("DISTINCT is not implemented for window functions", written);
            }
            if (!written.aggOrder().isEmpty()) {
                throw unsupported(
                        "aggregate ORDER BY is not implemented for window functions", written);
            }
        }
    }

    private static void window(FuncCall call, String name) {
        if (call.over() == null) {
            throw SqlErrors.wrongObjectType("window function " + name + " requires an OVER clause")
                    .at(call.location() + 1);
        }
        if (call.aggWithinGroup()) {
            throw wrong("window function " + name + " cannot have WITHIN GROUP", call);
        }
        if (call.aggDistinct()) {
            throw unsupported("DISTINCT is not implemented for window functions", call);
        }
        if (!call.aggOrder().isEmpty()) {
            throw unsupported("aggregate ORDER BY is not implemented for window functions", call);
        }
        if (call.aggFilter() != null) {
            throw unsupported("FILTER is not implemented for non-aggregate window functions", call);
        }
    }

    private static SqlException unsupported(String message, FuncCall call) {
        return SqlErrors.notSupported(message).at(call.location() + 1);
    }

    static SqlException ambiguous(
            QueryScope scope, FuncCall call, List<Expr> arguments, List<String> names) {
        return new SqlException(
                        SqlState.AMBIGUOUS_FUNCTION,
                        "function " + signature(scope, call, arguments, names) + " is not unique")
                .withHint(
                        "Could not choose a best candidate function. You might need to add explicit"
                                + " type casts.");
    }

    static SqlException missing(
            QueryScope scope, FuncCall call, List<Expr> arguments, List<String> names) {
        boolean isMisplaced = call.aggOrder().size() > 1 && !call.aggWithinGroup();
        var kind = call.equals(scope.analysis.procedureCall) ? "procedure" : "function";
        return SqlErrors.undefinedFunction(
                        kind + " " + signature(scope, call, arguments, names) + " does not exist")
                .withHint(
                        isMisplaced
                                ? "No aggregate function matches the given name and argument types."
                                        + " Perhaps you misplaced ORDER BY; ORDER BY must appear"
                                        + " after all regular arguments of the aggregate."
                                : "No "
                                        + kind
                                        + " matches the given name and argument types. You might"
                                        + " need to add explicit type casts.");
    }

    private static String signature(
            QueryScope scope, FuncCall call, List<Expr> arguments, List<String> names) {
        var text = new StringBuilder(String.join(".", call.funcname())).append('(');
        int positional = arguments.size() - names.size();
        for (int i = 0; i < arguments.size(); i++) {
            if (i > 0) {
                text.append(", ");
            }
            if (i >= positional) {
                text.append(names.get(i - positional)).append(" => ");
            }
            text.append(scope.analysis.types.name(arguments.get(i).type()));
        }
        return text.append(')').toString();
    }
}
