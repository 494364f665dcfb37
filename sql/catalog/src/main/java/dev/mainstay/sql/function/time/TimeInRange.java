package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.time.TimeArguments.date;
import static dev.mainstay.sql.function.time.TimeArguments.interval;
import static dev.mainstay.sql.function.time.TimeArguments.micros;
import static dev.mainstay.sql.function.time.TimeArguments.timeTz;
import static dev.mainstay.sql.function.time.TimeArguments.zone;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.InRangeComparison;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.time.Timestamps;
import org.jspecify.annotations.Nullable;

/// The `in_range` support functions for RANGE window frames, which test whether a value is within
/// an offset of a base. Their arguments are value, base, offset, `sub` and `less`.
final class TimeInRange {

    private static final Interval ZERO = new Interval(0, 0, 0);

    private TimeInRange() {}

    static void register(Builtins builtins) {
        builtins.many(
                        "in_range_date_interval",
                        (_, a) ->
                                isWithin(
                                        Timestamps.ofDate(date(a[0])),
                                        Timestamps.ofDate(date(a[1])),
                                        a,
                                        null))
                .many(
                        "in_range_timestamp_interval",
                        (_, a) -> isWithin(micros(a[0]), micros(a[1]), a, null))
                .many(
                        "in_range_timestamptz_interval",
                        (call, a) -> isWithin(micros(a[0]), micros(a[1]), a, zone(call)))
                .many("in_range_interval_interval", (_, a) -> isIntervalWithin(a))
                .many("in_range_time_interval", (_, a) -> isTimeWithin(a))
                .many("in_range_timetz_interval", (_, a) -> isTimeTzWithin(a));
    }

    private static Interval offset(@Nullable Object[] a) {
        var offset = interval(a[2]);
        InRangeComparison.check(Types.get(Oids.INTERVAL).codec().compare(offset, ZERO) < 0);
        return bool(a[3]) ? IntervalArithmetic.negate(offset) : offset;
    }

    private static boolean isWithin(
            long value, long base, @Nullable Object[] a, @Nullable Zone zone) {
        if (offset(a).infinitySign() * Timestamps.infinitySign(base) < 0) {
            return true;
        }
        long limit = DateArithmetic.add(base, offset(a), zone);
        return bool(a[4]) ? value <= limit : value >= limit;
    }

    private static boolean isIntervalWithin(@Nullable Object[] a) {
        if (offset(a).infinitySign() * interval(a[1]).infinitySign() < 0) {
            return true;
        }
        Codec codec = Types.get(Oids.INTERVAL).codec();
        int order =
                codec.compare(interval(a[0]), IntervalArithmetic.add(interval(a[1]), offset(a)));
        return bool(a[4]) ? order <= 0 : order >= 0;
    }

    /// Implements `in_range` for time. The limit does not wrap around at midnight.
    private static boolean isTimeWithin(@Nullable Object[] a) {
        long limit = saturated(micros(a[1]), offset(a).micros());
        return bool(a[4]) ? micros(a[0]) <= limit : micros(a[0]) >= limit;
    }

    private static boolean isTimeTzWithin(@Nullable Object[] a) {
        var base = timeTz(a[1]);
        long limit = saturated(base.micros(), offset(a).micros());
        Codec codec = Types.get(Oids.TIMETZ).codec();
        int order = codec.compare(timeTz(a[0]), new TimeTz(limit, base.secondsWest()));
        return bool(a[4]) ? order <= 0 : order >= 0;
    }

    private static long saturated(long time, long offset) {
        long sum = time + offset;
        return ((time ^ sum) & (offset ^ sum)) < 0 ? Long.MAX_VALUE / 2 : sum;
    }
}
