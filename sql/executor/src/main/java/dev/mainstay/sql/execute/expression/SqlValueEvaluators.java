package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Fn;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Compiles the functions that are called without parentheses, such as `current_date` and
/// `current_user`.
final class SqlValueEvaluators {

    private SqlValueEvaluators() {}

    static Evaluator compile(Expr.SqlValue value, ExpressionCompiler compiler) {
        var execution = compiler.execution;
        Evaluator now = (_, _) -> execution.formats().readClock();
        var evaluator =
                switch (value.name()) {
                    case "current_date" -> time(execution, "timestamptz_date", Oids.DATE);
                    case "current_timestamp" -> scaled(execution, "timestamptz_scale", value, now);
                    case "localtimestamp" ->
                            scaled(execution, "timestamptz_timestamp", "timestamp_scale", value);
                    case "current_time" ->
                            scaled(execution, "timestamptz_timetz", "timetz_scale", value);
                    case "localtime" -> scaled(execution, "timestamptz_time", "time_scale", value);
                    case "current_user", "current_role", "user" -> name(execution, "current_user");
                    case "session_user" -> name(execution, "session_user");
                    case "current_catalog" -> name(execution, "current_database");
                    case "current_schema" -> name(execution, "current_schema");
                    default -> throw SqlException.unsupported(value.name());
                };
        // Between two evaluations, a routine may commit, or change its role or its time zone.
        return execution.areArgumentsVariable() ? evaluator : new LazyConstant(evaluator, compiler);
    }

    private static Evaluator name(Execution execution, String source) {
        return (_, _) -> call(execution, source, Oids.NAME, List.of());
    }

    private static Evaluator time(Execution execution, String source, int type) {
        return (_, _) -> {
            var now = List.<@Nullable Object>of(execution.formats().readClock());
            return call(execution, source, type, now, Oids.TIMESTAMPTZ);
        };
    }

    /// Converts the current time to another type, rounded to the requested precision.
    private static Evaluator scaled(
            Execution execution, String source, String scale, Expr.SqlValue value) {
        return scaled(execution, scale, value, time(execution, source, value.type()));
    }

    private static Evaluator scaled(
            Execution execution, String scale, Expr.SqlValue value, Evaluator exact) {
        if (value.typmod() < 0) {
            return exact;
        }
        return (left, right) ->
                call(
                        execution,
                        scale,
                        value.type(),
                        List.of(Objects.requireNonNull(exact.value(left, right)), value.typmod()),
                        value.type(),
                        Oids.INT4);
    }

    private static @Nullable Object call(
            Execution execution,
            String source,
            int type,
            List<? extends @Nullable Object> arguments,
            int... argumentTypes) {
        var types = new ArrayList<PgType>();
        for (int argument : argumentTypes) {
            types.add(execution.type(argument));
        }
        var call = new CallSite(execution.env(), types, execution.type(type));
        return switch (Builtins.function(source)) {
            case Fn.Zero f -> f.call(call);
            case Fn.One f -> f.call(call, arguments.get(0));
            case Fn.Two f -> f.call(call, arguments.get(0), arguments.get(1));
            case Fn.Many f -> f.call(call, arguments.toArray());
            case Fn.Rows _ -> throw new AssertionError(source);
            case null -> throw SqlException.unsupported("function " + source);
        };
    }
}
