package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.time.TimeArguments.date;
import static dev.mainstay.sql.function.time.TimeArguments.micros;
import static dev.mainstay.sql.function.time.TimeArguments.now;
import static dev.mainstay.sql.function.time.TimeArguments.timeTz;
import static dev.mainstay.sql.function.time.TimeArguments.zone;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.time.SecondsPrecision;
import dev.mainstay.sql.type.time.Timestamps;
import org.jspecify.annotations.Nullable;

/// Casts between dates, times, timestamps and intervals, and to a precision.
final class TimeCasts {

    private TimeCasts() {}

    static void register(Builtins builtins) {
        toTimestamps(builtins);
        fromTimestamps(builtins);
        times(builtins);
        builtins.two("timestamp_scale", (_, a, b) -> SecondsPrecision.timestamp(micros(a), int4(b)))
                .two(
                        "timestamptz_scale",
                        (_, a, b) -> SecondsPrecision.timestamp(micros(a), int4(b)))
                .two("time_scale", (_, a, b) -> SecondsPrecision.time(micros(a), int4(b)))
                .two(
                        "timetz_scale",
                        (_, a, b) -> {
                            var time = timeTz(a);
                            long micros = SecondsPrecision.time(time.micros(), int4(b));
                            return new TimeTz(micros, time.secondsWest());
                        })
                .one("date_finite", (_, a) -> Timestamps.isFiniteDate(date(a)))
                .one("timestamp_finite", (_, a) -> Timestamps.isFinite(micros(a)));
    }

    private static void toTimestamps(Builtins builtins) {
        builtins.one("date_timestamp", (_, a) -> Timestamps.ofDate(date(a)))
                .one("date_timestamptz", (call, a) -> toUtc(Timestamps.ofDate(date(a)), zone(call)))
                .one("timestamp_timestamptz", (call, a) -> toUtc(micros(a), zone(call)))
                .two("datetime_timestamp", (_, a, b) -> join(date(a), micros(b)))
                .two("#1296", (_, a, b) -> join(date(b), micros(a)))
                .two("#1176", (call, a, b) -> toUtc(join(date(a), micros(b)), zone(call)))
                .two("datetimetz_timestamptz", (_, a, b) -> join(date(a), timeTz(b)))
                .two("#1298", (_, a, b) -> join(date(b), timeTz(a)));
    }

    private static void fromTimestamps(Builtins builtins) {
        builtins.one("timestamp_date", (_, a) -> Timestamps.toDate(micros(a)))
                .one(
                        "timestamptz_date",
                        (call, a) -> Timestamps.toDate(toLocal(micros(a), zone(call))))
                .one("timestamptz_timestamp", (call, a) -> toLocal(micros(a), zone(call)))
                .one("timestamp_time", (_, a) -> timeOfDay(micros(a)))
                .one("timestamptz_time", (call, a) -> timeOfDay(toLocal(micros(a), zone(call))))
                .one("timestamptz_timetz", (call, a) -> withOffset(micros(a), zone(call)));
    }

    private static void times(Builtins builtins) {
        builtins.one("time_interval", (_, a) -> new Interval(0, 0, micros(a)))
                .one(
                        "interval_time",
                        (_, a) ->
                                DateArithmetic.ofDay(
                                        DateArithmetic.timePart(
                                                a, "cannot convert infinite interval to time")))
                .one("timetz_time", (_, a) -> timeTz(a).micros())
                .one(
                        "time_timetz",
                        (call, a) -> {
                            // Use the zone's offset at this time on today's date.
                            long today =
                                    Timestamps.toDate(Timestamps.toLocal(now(call), zone(call)));
                            long local = today * Timestamps.DAY + micros(a);
                            var span = zone(call).atLocal(Timestamps.unixSeconds(local));
                            return new TimeTz(micros(a), -span.offset());
                        });
    }

    static long toUtc(long local, Zone zone) {
        return Timestamps.isFinite(local) ? Timestamps.fromLocal(local, zone) : local;
    }

    static long toLocal(long timestamp, Zone zone) {
        return Timestamps.isFinite(timestamp) ? Timestamps.toLocal(timestamp, zone) : timestamp;
    }

    private static long join(int date, long time) {
        long midnight = Timestamps.ofDate(date);
        return Timestamps.isFinite(midnight) ? Timestamps.at(date, time) : midnight;
    }

    private static long join(int date, TimeTz time) {
        return join(date, time.micros() + time.secondsWest() * Timestamps.SECOND);
    }

    private static @Nullable Long timeOfDay(long timestamp) {
        return Timestamps.isFinite(timestamp) ? Math.floorMod(timestamp, Timestamps.DAY) : null;
    }

    private static @Nullable TimeTz withOffset(long timestamp, Zone zone) {
        if (!Timestamps.isFinite(timestamp)) {
            return null;
        }
        int offset = Timestamps.span(zone, timestamp).offset();
        long local = timestamp + offset * Timestamps.SECOND;
        return new TimeTz(Math.floorMod(local, Timestamps.DAY), -offset);
    }
}
