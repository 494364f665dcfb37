package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.plan.IndexBoundValues;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.List;

/// Compiles the keys of hash tables. Where an equality compares two types of time, both sides get
/// the wider type.
public final class HashKeys {

    private static final List<Integer> TIMES_BY_WIDTH =
            List.of(Oids.DATE, Oids.TIMESTAMP, Oids.TIMESTAMPTZ);

    private HashKeys() {}

    /// @param isLeft whether the keys are the left operands of their operators
    public static Evaluator[] compile(
            List<Expr> keys, List<Integer> operators, boolean isLeft, Execution execution) {
        var compiled = Evaluators.compile(keys, execution);
        for (int i = 0; i < compiled.length; i++) {
            compiled[i] = widened(compiled[i], operators.get(i), isLeft, execution);
        }
        return compiled;
    }

    static Evaluator widened(Evaluator key, int operator, boolean isLeft, Execution execution) {
        var types = BuiltInOperators.get(operator);
        int own = isLeft ? types.left() : types.right();
        int other = isLeft ? types.right() : types.left();
        if (TIMES_BY_WIDTH.indexOf(own) >= TIMES_BY_WIDTH.indexOf(other)) {
            return key;
        }
        var zone = execution.env().formats().timeZone();
        return (left, right) -> {
            var value = key.value(left, right);
            var nearest =
                    value == null ? null : IndexBoundValues.nearest(value, own, other, true, zone);
            // A date beyond all timestamps stays a date, and so equals none of them.
            return nearest != null && nearest.order() == 0 ? nearest.value() : value;
        };
    }
}
