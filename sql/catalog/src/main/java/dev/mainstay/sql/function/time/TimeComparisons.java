package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.time.TimeArguments.date;
import static dev.mainstay.sql.function.time.TimeArguments.micros;
import static dev.mainstay.sql.function.time.TimeArguments.zone;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.ComparisonFunctions;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.time.Timestamps;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Comparison operators, those between different types included.
final class TimeComparisons {

    /// A comparator that may depend on the session's time zone.
    private interface Order {
        int compare(CallSite call, @Nullable Object a, @Nullable Object b);
    }

    private TimeComparisons() {}

    static void register(Builtins builtins) {
        same(builtins, "date", Oids.DATE);
        same(builtins, "time", Oids.TIME);
        same(builtins, "timetz", Oids.TIMETZ);
        same(builtins, "timestamp", Oids.TIMESTAMP);
        same(builtins, "interval", Oids.INTERVAL);
        mixed(builtins, "date", "timestamp", (_, a, b) -> compare(date(a), micros(b), null));
        mixed(
                builtins,
                "date",
                "timestamptz",
                (call, a, b) -> compare(date(a), micros(b), zone(call)));
        mixed(
                builtins,
                "timestamp",
                "timestamptz",
                (call, a, b) -> compare(micros(a), micros(b), zone(call)));
    }

    private static void same(Builtins builtins, String type, int oid) {
        Codec codec = Types.get(oid).codec();
        ComparisonFunctions.add(builtins, type + "_", "", type + "_cmp", codec::compare);
        builtins.two(type + "_larger", (_, a, b) -> order(codec, a, b) > 0 ? a : b)
                .two(type + "_smaller", (_, a, b) -> order(codec, a, b) < 0 ? a : b);
    }

    private static int order(Codec codec, @Nullable Object a, @Nullable Object b) {
        return codec.compare(Objects.requireNonNull(a), Objects.requireNonNull(b));
    }

    private static void mixed(Builtins builtins, String left, String right, Order order) {
        six(builtins, left, right, order);
        six(builtins, right, left, (call, a, b) -> -order.compare(call, b, a));
    }

    private static void six(Builtins builtins, String left, String right, Order order) {
        builtins.two(left + "_eq_" + right, (c, a, b) -> order.compare(c, a, b) == 0)
                .two(left + "_ne_" + right, (c, a, b) -> order.compare(c, a, b) != 0)
                .two(left + "_lt_" + right, (c, a, b) -> order.compare(c, a, b) < 0)
                .two(left + "_le_" + right, (c, a, b) -> order.compare(c, a, b) <= 0)
                .two(left + "_gt_" + right, (c, a, b) -> order.compare(c, a, b) > 0)
                .two(left + "_ge_" + right, (c, a, b) -> order.compare(c, a, b) >= 0)
                .two(left + "_cmp_" + right, order::compare);
    }

    /// Compares a date with a timestamp. The date may lie beyond the range of timestamps.
    private static int compare(int date, long timestamp, @Nullable Zone zone) {
        if (Timestamps.isFiniteDate(date) && !Timestamps.hasTimestamp(date)) {
            return timestamp == Timestamps.INFINITY ? -1 : 1;
        }
        long midnight = Timestamps.ofDate(date);
        return zone == null
                ? Long.compare(midnight, timestamp)
                : compare(midnight, timestamp, zone);
    }

    private static int compare(long local, long timestamp, Zone zone) {
        long moment =
                Timestamps.isFinite(local) ? Timestamps.fromLocalUnchecked(local, zone) : local;
        return Long.compare(moment, timestamp);
    }
}
