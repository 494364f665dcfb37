package dev.mainstay.sql.function.range;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.PgRange;
import dev.mainstay.sql.type.PgRange.Bound;
import dev.mainstay.sql.type.RangeOrder;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The predicates over ranges and multiranges, in any combination.
final class RangeComparisons {

    @FunctionalInterface
    private interface Relation {
        boolean holds(RangeOrder order, RangeParts a, RangeParts b);
    }

    private RangeComparisons() {}

    static void register(Builtins builtins) {
        relate(builtins, "overlaps", (order, a, b) -> a.overlaps(order, b));
        relate(builtins, "contains", (order, a, b) -> a.contains(order, b));
        relate(builtins, "contained_by", (order, a, b) -> b.contains(order, a));
        relate(builtins, "before", (order, a, b) -> a.isBefore(order, b));
        relate(builtins, "after", (order, a, b) -> b.isBefore(order, a));
        relate(builtins, "overleft", (order, a, b) -> a.endsWithin(order, b));
        relate(builtins, "overright", (order, a, b) -> a.beginsWithin(order, b));
        relate(builtins, "adjacent", (order, a, b) -> a.isAdjacent(order, b));
        for (var kind : new String[] {"range", "multirange"}) {
            registerOrder(builtins, kind + "_");
            registerBounds(builtins, kind + "_");
            builtins.two(
                            kind + "_contains_elem",
                            (call, a, b) -> contains(RangeFunctions.order(call, 0), a, b))
                    .two(
                            "elem_contained_by_" + kind,
                            (call, a, b) -> contains(RangeFunctions.order(call, 1), b, a));
        }
    }

    private static void relate(Builtins builtins, String name, Relation relation) {
        for (var source :
                new String[] {
                    "range_" + name,
                    "range_" + name + "_multirange",
                    "multirange_" + name + "_range",
                    "multirange_" + name + "_multirange"
                }) {
            builtins.two(
                    source,
                    (call, a, b) ->
                            relation.holds(
                                    RangeFunctions.order(call, 0),
                                    RangeParts.of(a),
                                    RangeParts.of(b)));
        }
    }

    private static boolean contains(
            RangeOrder order, @Nullable Object ranges, @Nullable Object element) {
        var only = new PgRange(new Bound(element, true, true), new Bound(element, true, false));
        return RangeParts.of(ranges).contains(order, new RangeParts(List.of(only)));
    }

    private static void registerOrder(Builtins builtins, String kind) {
        builtins.two(kind + "cmp", (call, a, b) -> Integer.signum(compare(call, a, b)))
                .two(kind + "eq", (call, a, b) -> compare(call, a, b) == 0)
                .two(kind + "ne", (call, a, b) -> compare(call, a, b) != 0)
                .two(kind + "lt", (call, a, b) -> compare(call, a, b) < 0)
                .two(kind + "le", (call, a, b) -> compare(call, a, b) <= 0)
                .two(kind + "gt", (call, a, b) -> compare(call, a, b) > 0)
                .two(kind + "ge", (call, a, b) -> compare(call, a, b) >= 0);
    }

    private static int compare(CallSite call, @Nullable Object a, @Nullable Object b) {
        return call.argumentType(0)
                .codec()
                .compare(Objects.requireNonNull(a), Objects.requireNonNull(b));
    }

    private static void registerBounds(Builtins builtins, String kind) {
        builtins.one(kind + "empty", (_, a) -> RangeParts.of(a).isEmpty())
                .one(kind + "lower", (_, a) -> value(bound(a, true)))
                .one(kind + "upper", (_, a) -> value(bound(a, false)))
                .one(kind + "lower_inc", (_, a) -> isInclusive(bound(a, true)))
                .one(kind + "upper_inc", (_, a) -> isInclusive(bound(a, false)))
                .one(kind + "lower_inf", (_, a) -> isInfinite(bound(a, true)))
                .one(kind + "upper_inf", (_, a) -> isInfinite(bound(a, false)));
    }

    /// Returns the lower bound of the first range or the upper bound of the last, or null if the
    /// value is empty.
    private static @Nullable Bound bound(@Nullable Object value, boolean isLower) {
        var parts = RangeParts.of(value);
        return parts.isEmpty() ? null : isLower ? parts.lower() : parts.upper();
    }

    private static @Nullable Object value(@Nullable Bound bound) {
        return bound == null ? null : bound.value();
    }

    private static boolean isInclusive(@Nullable Bound bound) {
        return bound != null && bound.isInclusive();
    }

    private static boolean isInfinite(@Nullable Bound bound) {
        return bound != null && bound.isInfinite();
    }
}
