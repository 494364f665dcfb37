package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.StrictArguments.float8;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.time.TimeArguments.interval;
import static dev.mainstay.sql.function.time.TimeArguments.micros;
import static dev.mainstay.sql.function.time.TimeArguments.zone;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.time.IntervalFields;
import dev.mainstay.sql.type.time.Timestamps;

/// The operators and functions that take only intervals, and `age`.
final class IntervalFunctions {

    private IntervalFunctions() {}

    static void register(Builtins builtins) {
        builtins.one("interval_um", (_, a) -> IntervalArithmetic.negate(interval(a)))
                .two("interval_pl", (_, a, b) -> IntervalArithmetic.add(interval(a), interval(b)))
                .two(
                        "interval_mi",
                        (_, a, b) -> IntervalArithmetic.subtract(interval(a), interval(b)))
                .two(
                        "interval_mul",
                        (_, a, b) -> IntervalArithmetic.multiply(interval(a), float8(b)))
                .two(
                        "mul_d_interval",
                        (_, a, b) -> IntervalArithmetic.multiply(interval(b), float8(a)))
                .two("interval_div", (_, a, b) -> IntervalArithmetic.divide(interval(a), float8(b)))
                .one(
                        "interval_justify_hours",
                        (_, a) -> IntervalArithmetic.justifyHours(interval(a)))
                .one("interval_justify_days", (_, a) -> IntervalArithmetic.justifyDays(interval(a)))
                .one("interval_justify_interval", (_, a) -> IntervalArithmetic.justify(interval(a)))
                .one("interval_finite", (_, a) -> interval(a).isFinite())
                .two("interval_scale", (_, a, b) -> IntervalFields.fit(interval(a), int4(b)));
        ages(builtins);
    }

    private static void ages(Builtins builtins) {
        builtins.two("timestamp_age", (_, a, b) -> IntervalArithmetic.age(micros(a), micros(b)))
                .two("timestamptz_age", (call, a, b) -> age(micros(a), micros(b), zone(call)))
                .one(
                        "#2059",
                        (call, a) -> {
                            long now = Timestamps.toLocal(TimeArguments.now(call), zone(call));
                            return IntervalArithmetic.age(midnight(now), micros(a));
                        })
                .one(
                        "#1386",
                        (call, a) -> {
                            long now = Timestamps.toLocal(TimeArguments.now(call), zone(call));
                            return IntervalArithmetic.age(
                                    midnight(now), TimeCasts.toLocal(micros(a), zone(call)));
                        });
    }

    private static long midnight(long timestamp) {
        return Math.floorDiv(timestamp, Timestamps.DAY) * Timestamps.DAY;
    }

    private static Interval age(long a, long b, Zone zone) {
        return IntervalArithmetic.age(TimeCasts.toLocal(a, zone), TimeCasts.toLocal(b, zone));
    }
}
