package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Json;
import org.jspecify.annotations.Nullable;

/// Compiles subscripts of jsonb, such as `j['a'][2]`.
final class JsonSubscriptEvaluators {

    private JsonSubscriptEvaluators() {}

    static Evaluator compile(
            Expr.Subscript subscript, Evaluator container, ExpressionCompiler compiler) {
        var path = new Evaluator[subscript.upper().size()];
        for (int i = 0; i < path.length; i++) {
            var step = subscript.upper().get(i);
            path[i] = step == null ? new ConstantEvaluator(null) : compiler.compile(step);
        }
        return subscript.value() == null
                ? (left, right) ->
                        container.value(left, right) instanceof Json json
                                ? JsonAccess.get(json, steps(path, left, right))
                                : null
                : store(subscript.value(), container, path, compiler);
    }

    /// A null container becomes an array if the first subscript is a number, else an object.
    private static Evaluator store(
            Expr assigned, Evaluator container, Evaluator[] path, ExpressionCompiler compiler) {
        var old = new PlaceholderEvaluator();
        var value = compiler.compileWith(old, assigned);
        return (left, right) -> {
            var steps = steps(path, left, right);
            if (steps == null) {
                throw SqlErrors.nullNotAllowed("jsonb subscript in assignment must not be null");
            }
            var json = (Json) container.value(left, right);
            if (json == null) {
                boolean isArray = path[0].value(left, right) instanceof Integer;
                json = isArray ? Json.Array.EMPTY : Json.Members.EMPTY;
            }
            old.content = JsonAccess.get(json, steps);
            var stored = (Json) value.value(left, right);
            return JsonAccess.with(json, steps, stored == null ? Json.Null.VALUE : stored);
        };
    }

    /// Evaluates the path as texts. Returns null if a step is NULL.
    private static String @Nullable [] steps(
            Evaluator[] path, @Nullable Object[] left, @Nullable Object[] right) {
        var steps = new String[path.length];
        for (int i = 0; i < steps.length; i++) {
            var step = path[i].value(left, right);
            if (step == null) {
                return null;
            }
            steps[i] = step.toString();
        }
        return steps;
    }
}
