package dev.mainstay.sql.deparse;

import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.SqlJsonCalls;
import dev.mainstay.sql.query.SqlJsonSyntax;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes calls of functions, aggregates and window functions.
final class CallText {

    private CallText() {}

    static void function(SqlWriter out, Expr.FunctionCall call) {
        if (SqlJsonCalls.form(call) != null) {
            SqlJsonSyntax.write(new SqlJsonText(out), call);
            return;
        }
        var procedure = ProcedureCatalog.get(out.catalog(), call.function());
        var arguments = call.arguments();
        if (call.form() == Expr.Form.SQL_SYNTAX && SpecialFormText.write(out, call, procedure)) {
            return;
        }
        if (isSystemUserKeyword(out, procedure)) {
            out.add("SYSTEM_USER");
            return;
        }
        name(out, procedure).add("(");
        var notation = call.notation();
        if (notation == null) {
            var shown = CastDetour.arguments(out.names, call.function(), arguments);
            arguments(out, shown, call.isVariadic());
        } else {
            writtenArguments(out, call, notation, procedure.inputNames());
        }
        out.add(")");
    }

    /// Returns whether a call is shown as PostgreSQL 18's keyword. The word is not reserved here,
    /// so a column or table of that name would take its place.
    private static boolean isSystemUserKeyword(SqlWriter out, Procedure procedure) {
        var word = "system_user";
        return procedure.isNewer()
                && procedure.name().equals(word)
                && !out.style.isExact()
                && out.catalog().hasShape18()
                && !out.isInScope(word);
    }

    private static SqlWriter name(SqlWriter out, Procedure procedure) {
        out.checks.call(procedure);
        return out.add(out.names.function(procedure));
    }

    private static void arguments(SqlWriter out, List<Expr> arguments, boolean isVariadic) {
        for (int i = 0; i < arguments.size(); i++) {
            out.add(i == 0 ? "" : ", ");
            out.add(isVariadic && i == arguments.size() - 1 ? "VARIADIC " : "");
            ExpressionText.write(out, arguments.get(i), true);
        }
    }

    /// Writes the arguments as the call had them. The others follow the function's defaults.
    private static void writtenArguments(
            SqlWriter out, Expr.FunctionCall call, Expr.Notation notation, List<String> names) {
        arguments(out, call.arguments().subList(0, notation.positional()), false);
        var separator = notation.positional() == 0 ? "" : ", ";
        for (int index : notation.named()) {
            out.add(separator);
            out.add(call.isVariadic() && index == notation.named().getLast() ? "VARIADIC " : "");
            out.name(names.get(index)).add(" => ");
            ExpressionText.write(out, call.arguments().get(index), true);
            separator = ", ";
        }
    }

    private static String text(SqlWriter out, Expr expression) {
        return out.capture(() -> ExpressionText.write(out, expression, false));
    }

    static void aggregate(SqlWriter out, Expr.AggregateCall call) {
        var procedure = ProcedureCatalog.get(out.catalog(), call.function());
        name(out, procedure).add(call.isDistinct() ? "(DISTINCT " : "(");
        if (OrderedSetAggregates.contains(procedure.oid())) {
            out.expressions(call.direct(), true);
            out.add(") WITHIN GROUP (ORDER BY ");
            ClauseText.orderBy(out, call.order());
        } else {
            if (call.isStar()) {
                out.add("*");
            } else {
                arguments(out, call.arguments(), call.isVariadic());
            }
            if (!call.order().isEmpty()) {
                out.add(" ORDER BY ");
                ClauseText.orderBy(out, converted(out, call));
            }
        }
        filter(out, call.filter());
        out.add(")");
    }

    /// Returns the ORDER BY keys. A key that is also an argument gets that argument's implicit
    /// casts.
    private static List<Expr.SortKey> converted(SqlWriter out, Expr.AggregateCall call) {
        var keys = new ArrayList<Expr.SortKey>();
        for (var key : call.order()) {
            var expression = key.expression();
            for (var argument : call.arguments()) {
                if (CastNode.of(argument) != null
                        && text(out, CastNode.withoutImplicit(argument))
                                .equals(text(out, expression))) {
                    expression = argument;
                }
            }
            keys.add(key.withExpression(expression));
        }
        return keys;
    }

    private static void filter(SqlWriter out, @Nullable Expr filter) {
        if (filter != null) {
            out.add(") FILTER (WHERE ");
            ExpressionText.write(out, filter, false);
        }
    }

    static void window(SqlWriter out, Expr.WindowCall call) {
        var procedure = ProcedureCatalog.get(out.catalog(), call.function());
        name(out, procedure).add("(");
        if (call.isStar()) {
            out.add("*");
        } else {
            arguments(
                    out,
                    call.arguments(),
                    procedure.variadic() != 0 && procedure.variadic() != Oids.ANY);
        }
        filter(out, call.filter());
        out.add(") OVER ");
        WindowText.reference(out, out.query().query, call.window());
    }
}
