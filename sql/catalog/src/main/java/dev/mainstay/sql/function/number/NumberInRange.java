package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.bool;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.InRangeComparison;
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
            builtins.many(
                    "in_range_" + types,
                    (_, a) ->
                            holds(
                                    InRangeComparison.decimal(bool(a[3]))
                                            .compare(exact(a[0]), exact(a[1]), exact(a[2])),
                                    a));
        }
        builtins.many("in_range_float4_float8", (_, a) -> isFloatWithin(a))
                .many("in_range_float8_float8", (_, a) -> isFloatWithin(a));
    }

    private static Numeric exact(@Nullable Object value) {
        return value instanceof Numeric number
                ? number
                : Numeric.of(StrictArguments.integer(value));
    }

    private static boolean holds(int order, @Nullable Object[] a) {
        return bool(a[4]) ? order <= 0 : order >= 0;
    }

    private static boolean isFloatWithin(@Nullable Object[] a) {
        var floats = InRangeComparison.floating(bool(a[3]));
        return holds(
                floats.compare(
                        StrictArguments.real(a[0]),
                        StrictArguments.real(a[1]),
                        StrictArguments.real(a[2])),
                a);
    }
}
