package dev.mainstay.sql.function.range;

import static dev.mainstay.sql.function.StrictArguments.numeric;
import static dev.mainstay.sql.function.StrictArguments.real;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Floats;
import dev.mainstay.sql.type.MultirangeCodec;
import dev.mainstay.sql.type.PgRange;
import dev.mainstay.sql.type.PgRange.Bound;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.RangeCodec;
import dev.mainstay.sql.type.RangeOrder;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The constructors, accessors and set operations of ranges. The predicates that ranges share with
/// multiranges are in [RangeComparisons].
public final class RangeFunctions {

    private RangeFunctions() {}

    public static void register(Builtins builtins) {
        builtins.two("range_constructor2", (call, a, b) -> make(call, a, b, "[)"))
                .many("range_constructor3", (call, a) -> make(call, a[0], a[1], flags(a[2])))
                .two("range_union", (call, a, b) -> union(order(call, 0), range(a), range(b)))
                .two("range_merge", (call, a, b) -> order(call, 0).hull(range(a), range(b)))
                .two("range_minus", (call, a, b) -> minus(order(call, 0), range(a), range(b)));
        for (var source : new String[] {"range_intersect", "range_intersect_agg_transfn"}) {
            builtins.two(source, (call, a, b) -> order(call, 0).intersection(range(a), range(b)));
        }
        for (var type : List.of("int4", "int8", "date")) {
            // Every range is made canonical when it is built.
            builtins.one(type + "range_canonical", (_, a) -> a)
                    .two(type + "range_subdiff", (_, a, b) -> real(a) - real(b));
        }
        builtins.two(
                        "numrange_subdiff",
                        (_, a, b) -> Floats.toDouble(numeric(a).subtract(numeric(b))))
                .two("tsrange_subdiff", (_, a, b) -> (real(a) - real(b)) / 1e6)
                .two("tstzrange_subdiff", (_, a, b) -> (real(a) - real(b)) / 1e6);
        RangeComparisons.register(builtins);
        MultirangeFunctions.register(builtins);
    }

    static PgRange range(@Nullable Object value) {
        return (PgRange) Objects.requireNonNull(value);
    }

    static RangeOrder order(CallSite call, int argument) {
        return order(call.argumentType(argument));
    }

    /// Returns the ordering of a range or multirange type.
    static RangeOrder order(PgType type) {
        return type.codec() instanceof MultirangeCodec multirange
                ? multirange.ranges().order()
                : ((RangeCodec) type.codec()).order();
    }

    private static String flags(@Nullable Object value) {
        if (value == null) {
            throw new SqlException(
                    SqlState.DATA_EXCEPTION, "range constructor flags argument must not be null");
        }
        var flags = text(value);
        if (flags.length() != 2
                || "[(".indexOf(flags.charAt(0)) < 0
                || "])".indexOf(flags.charAt(1)) < 0) {
            throw SqlErrors.syntax("invalid range bound flags")
                    .withHint("Valid values are \"[]\", \"[)\", \"(]\", and \"()\".");
        }
        return flags;
    }

    private static PgRange make(
            CallSite call, @Nullable Object lower, @Nullable Object upper, String flags) {
        return order(call.resultType())
                .between(
                        new Bound(lower, flags.charAt(0) == '[', true),
                        new Bound(upper, flags.charAt(1) == ']', false));
    }

    private static PgRange union(RangeOrder order, PgRange a, PgRange b) {
        if (!a.isEmpty() && !b.isEmpty() && !order.overlap(a, b) && !order.areAdjacent(a, b)) {
            throw notContiguous("union");
        }
        return order.hull(a, b);
    }

    private static SqlException notContiguous(String operation) {
        return new SqlException(
                SqlState.DATA_EXCEPTION,
                "result of range " + operation + " would not be contiguous");
    }

    private static PgRange minus(RangeOrder order, PgRange a, PgRange b) {
        if (a.isEmpty() || b.isEmpty()) {
            return a;
        }
        var before = order.before(a, b);
        var behind = order.after(a, b);
        if (!before.isEmpty() && !behind.isEmpty()) {
            throw notContiguous("difference");
        }
        return before.isEmpty() ? behind : before;
    }
}
