package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TimeTz;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares a value with a base plus or minus an offset, like PostgreSQL's `in_range` functions.
@FunctionalInterface
interface InRangeComparison {

    long MICROS_PER_DAY = 86_400_000_000L;

    int compare(Object value, Object base, Object offset);

    /// @param isSubtracted whether the base is moved towards smaller values
    static InRangeComparison of(
            int type, int offsetType, boolean isSubtracted, Execution execution) {
        if (execution.type(type).kind() == TypeKind.DOMAIN) {
            return of(execution.type(type).base(), offsetType, isSubtracted, execution);
        }
        return switch (type) {
            case Oids.NUMERIC -> decimal(isSubtracted);
            case Oids.TIMETZ -> timeWithZone(isSubtracted, execution.type(type).codec());
            case Oids.INT2, Oids.INT4, Oids.INT8 -> whole(isSubtracted);
            case Oids.FLOAT4, Oids.FLOAT8 -> floating(isSubtracted);
            case Oids.TIME -> time(isSubtracted);
            default -> byOperator(type, offsetType, isSubtracted, execution);
        };
    }

    private static InRangeComparison whole(boolean isSubtracted) {
        return (value, base, offset) -> {
            long by = ((Number) offset).longValue();
            check(by < 0);
            long from = ((Number) base).longValue();
            long end = isSubtracted ? from - by : from + by;
            // The bound overflowed, so every value lies on this side of it.
            if (isSubtracted ? end > from : end < from) {
                return isSubtracted ? 1 : -1;
            }
            return Long.compare(((Number) value).longValue(), end);
        };
    }

    private static InRangeComparison floating(boolean isSubtracted) {
        return (value, base, offset) -> {
            double by = ((Number) offset).doubleValue();
            check(Double.isNaN(by) || by < 0);
            double from = ((Number) base).doubleValue();
            double x = ((Number) value).doubleValue();
            if (Double.isNaN(x) || Double.isNaN(from)) {
                return Boolean.compare(Double.isNaN(x), Double.isNaN(from));
            }
            double end = isSubtracted ? from - by : from + by;
            // Infinity minus infinity: every value is in range.
            return Double.isNaN(end) ? 0 : Double.compare(x + 0.0, end + 0.0);
        };
    }

    private static InRangeComparison decimal(boolean isSubtracted) {
        return (value, base, offset) -> {
            var by = (Numeric) offset;
            check(by.isNaN() || by.signum() < 0);
            var from = (Numeric) base;
            var x = (Numeric) value;
            if (x.isNaN() || from.isNaN()) {
                return Boolean.compare(x.isNaN(), from.isNaN());
            }
            var end = from.add(isSubtracted ? by.negate() : by);
            return end.isNaN() ? 0 : x.compareTo(end);
        };
    }

    /// Computes the bound without wrapping around midnight, which the type's operators would do.
    private static InRangeComparison timeWithZone(boolean isSubtracted, Codec order) {
        return (value, base, offset) -> {
            long by = micros(offset);
            check(by < 0);
            var from = (TimeTz) base;
            return order.compare(
                    value,
                    new TimeTz(from.micros() + (isSubtracted ? -by : by), from.secondsWest()));
        };
    }

    private static InRangeComparison time(boolean isSubtracted) {
        return (value, base, offset) -> {
            long by = micros(offset);
            check(by < 0);
            long end = isSubtracted ? (Long) base - by : (Long) base + by;
            return Long.compare((Long) value, end);
        };
    }

    private static InRangeComparison byOperator(
            int type, int offsetType, boolean isSubtracted, Execution execution) {
        var operator = BuiltInOperators.exact(isSubtracted ? "-" : "+", type, offsetType);
        if (operator == null) {
            throw SqlException.unsupported(
                    "RANGE with an offset for a column of type " + execution.type(type).name());
        }
        var end =
                Evaluators.compile(
                        new Expr.OperatorCall(
                                OperatorForm.PLAIN,
                                operator.oid(),
                                operator.function(),
                                operator.result(),
                                List.of(
                                        new Expr.Slot(0, 0, type, -1),
                                        new Expr.Slot(0, 1, offsetType, -1)),
                                0),
                        execution);
        var order = execution.type(operator.result()).codec();
        var offsets = execution.type(offsetType).codec();
        var zero = new Interval(0, 0, 0);
        boolean isDate = type == Oids.DATE;
        return (value, base, offset) -> {
            check(offsets.compare(offset, zero) < 0);
            if (!((Interval) offset).isFinite() && infinitySign(base) == (isSubtracted ? 1 : -1)) {
                // Infinity minus infinity: every value is in range.
                return 0;
            }
            var moved = end.value(new @Nullable Object[] {base, offset}, Evaluator.NO_ROW);
            return compare(order, isDate ? timestamp((Integer) value) : value, moved);
        };
    }

    /// Returns the time part of an offset, cut so that no bound overflows.
    private static long micros(Object offset) {
        return Math.min(((Interval) offset).micros(), Long.MAX_VALUE / 4);
    }

    private static int infinitySign(Object base) {
        return switch (base) {
            case Interval span -> span.infinitySign();
            case Integer days -> infinitySign(timestamp(days));
            case Long micros -> micros == Long.MAX_VALUE ? 1 : micros == Long.MIN_VALUE ? -1 : 0;
            default -> 0;
        };
    }

    private static int compare(Codec order, Object value, @Nullable Object end) {
        return end == null ? 0 : order.compare(value, end);
    }

    /// A date moved by an interval is a timestamp.
    private static Object timestamp(int days) {
        return switch (days) {
            case Integer.MIN_VALUE -> Long.MIN_VALUE;
            case Integer.MAX_VALUE -> Long.MAX_VALUE;
            default -> days * MICROS_PER_DAY;
        };
    }

    private static void check(boolean isNegative) {
        if (isNegative) {
            throw new SqlException(
                    SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE,
                    "invalid preceding or following size in window function");
        }
    }
}
