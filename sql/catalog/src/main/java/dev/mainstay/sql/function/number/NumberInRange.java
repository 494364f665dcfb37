package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.bool;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.type.Numeric;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `in_range` functions of numbers, which test whether a value is within an offset of a base.
/// Their arguments are value, base, offset, `sub` and `less`.
final class NumberInRange {

    private NumberInRange() {}

    static void register(Builtins builtins) {
        for (var types :
                List.of(
                        "int2_int2",
                        "int2_int4",
                        "int2_int8",
                        "int4_int2",
                        "int4_int4",
                        "int4_int8",
                        "int8_int8",
                        "numeric_numeric")) {
            builtins.many("in_range_" + types, (_, a) -> isExactWithin(a));
        }
        builtins.many("in_range_float4_float8", (_, a) -> isFloatWithin(a))
                .many("in_range_float8_float8", (_, a) -> isFloatWithin(a));
    }

    private static boolean isExactWithin(@Nullable Object[] a) {
        var base = exact(a[1]);
        var offset = exact(a[2]);
        checkOffset(!offset.isNaN() && offset.signum() >= 0);
        var limit = bool(a[3]) ? base.subtract(offset) : base.add(offset);
        if (limit.isNaN() && !base.isNaN()) {
            limit = exact(a[0]).isNaN() ? base : exact(a[0]);
        }
        return holds(exact(a[0]).compareTo(limit), a);
    }

    private static boolean isFloatWithin(@Nullable Object[] a) {
        double value = StrictArguments.real(a[0]);
        double base = StrictArguments.real(a[1]);
        double offset = StrictArguments.real(a[2]);
        checkOffset(offset >= 0);
        double limit = bool(a[3]) ? base - offset : base + offset;
        // Every number is within an infinite offset of an infinite base.
        if (Double.isNaN(limit) && !Double.isNaN(base)) {
            limit = Double.isNaN(value) ? base : value;
        }
        return holds(value == limit ? 0 : Double.compare(value, limit), a);
    }

    private static Numeric exact(@Nullable Object value) {
        return value instanceof Numeric number
                ? number
                : Numeric.of(StrictArguments.integer(value));
    }

    private static boolean holds(int order, @Nullable Object[] a) {
        return bool(a[4]) ? order <= 0 : order >= 0;
    }

    private static void checkOffset(boolean isValid) {
        if (!isValid) {
            throw new SqlException(
                    SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE,
                    "invalid preceding or following size in window function");
        }
    }
}
