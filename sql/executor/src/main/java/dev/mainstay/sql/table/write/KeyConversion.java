package dev.mainstay.sql.table.write;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.function.BuiltInCasts;
import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.plan.ImplicitConversion;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts key values between the two sides of a foreign key whose types differ, as when `int`
/// refers to `bigint` or `timestamp` to `date`. Belongs to one statement's thread.
final class KeyConversion {

    private final Execution execution;
    private final Map<Long, Evaluator> casts = new HashMap<>();

    KeyConversion(Execution execution) {
        this.execution = execution;
    }

    /// Returns the value of the parent's type that equals the child's value, or null if there is
    /// none.
    @Nullable Object toParent(@Nullable Object value, PgType child, PgType parent) {
        int from = base(child);
        int to = base(parent);
        if (value == null || from == to) {
            return value;
        }
        var cast = BuiltInCasts.of(from, to);
        return cast != null && cast.context() == CastContext.IMPLICIT
                ? cast(value, from, to)
                : convertExactly(value, child, parent);
    }

    /// Returns a value of the child's type that equals the parent's value, or null if there is
    /// none. It is the only such value if the types [#areOneToOne].
    @Nullable Object toChild(@Nullable Object value, PgType parent, PgType child) {
        return value == null || base(parent) == base(child)
                ? value
                : convertExactly(value, parent, child);
    }

    /// Converts a value without loss. Returns null if the target type cannot represent it.
    private @Nullable Object convertExactly(Object value, PgType from, PgType to) {
        try {
            var there = cast(value, base(from), base(to));
            var back = there == null ? null : cast(there, base(to), base(from));
            return from.codec().isEqual(back, value) ? there : null;
        } catch (SqlException e) {
            if (e.state().code().startsWith("22") || e.state() == SqlState.FEATURE_NOT_SUPPORTED) {
                // The value is out of range, or NaN for an integer.
                return null;
            }
            throw e;
        }
    }

    private @Nullable Object cast(Object value, int from, int to) {
        var cast =
                casts.computeIfAbsent(
                        ((long) from << 32) | (to & 0xFFFF_FFFFL),
                        _ ->
                                Evaluators.compile(
                                        ImplicitConversion.convert(
                                                new Expr.Slot(0, 0, from, -1), to, -1),
                                        execution));
        return cast.value(new @Nullable Object[] {value}, Evaluator.NO_ROW);
    }

    /// Returns whether at most one value of the child's type equals each value of the parent's
    /// type.
    boolean areOneToOne(PgType child, PgType parent) {
        int from = base(child);
        int to = base(parent);
        return from == to
                || switch (to) {
                    case Oids.INT2, Oids.INT4, Oids.INT8, Oids.NUMERIC -> Oids.isInteger(from);
                    case Oids.TEXT, Oids.VARCHAR ->
                            from == Oids.TEXT || from == Oids.VARCHAR || from == Oids.BPCHAR;
                    case Oids.FLOAT8 ->
                            from == Oids.FLOAT4 || from == Oids.INT4 || from == Oids.INT2;
                    case Oids.TIMESTAMP, Oids.TIMESTAMPTZ -> from == Oids.DATE;
                    case Oids.DATE -> from == Oids.TIMESTAMP;
                    default -> false;
                };
    }

    private int base(PgType type) {
        return type.baseType(execution::type).oid();
    }
}
