package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.time.TimeArguments.date;
import static dev.mainstay.sql.function.time.TimeArguments.interval;
import static dev.mainstay.sql.function.time.TimeArguments.micros;
import static dev.mainstay.sql.function.time.TimeArguments.timeTz;
import static dev.mainstay.sql.function.time.TimeArguments.zone;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.Julian;
import dev.mainstay.sql.type.time.DateTimeParts;
import dev.mainstay.sql.type.time.Timestamps;
import org.jspecify.annotations.Nullable;

/// `+` and `-` with dates, times and timestamps.
final class DateArithmetic {

    private static final int MONTHS = 12;

    private DateArithmetic() {}

    static void register(Builtins builtins) {
        dates(builtins);
        times(builtins);
        timestamps(builtins);
    }

    private static void dates(Builtins builtins) {
        builtins.two("date_mi", (_, a, b) -> subtract(date(a), date(b)))
                .two("date_pli", (_, a, b) -> add(date(a), StrictArguments.int4(b)))
                .two("date_mii", (_, a, b) -> add(date(a), -(long) StrictArguments.int4(b)))
                .two("#2550", (_, a, b) -> add(date(b), StrictArguments.int4(a)))
                .two(
                        "date_pl_interval",
                        (_, a, b) -> add(Timestamps.ofDate(date(a)), interval(b), null))
                .two(
                        "date_mi_interval",
                        (_, a, b) -> subtract(Timestamps.ofDate(date(a)), interval(b), null))
                .two("#2546", (_, a, b) -> add(Timestamps.ofDate(date(b)), interval(a), null));
    }

    private static void times(Builtins builtins) {
        builtins.two("time_pl_interval", (_, a, b) -> ofDay(micros(a) + added(b)))
                .two("#1848", (_, a, b) -> ofDay(micros(b) + added(a)))
                .two("time_mi_interval", (_, a, b) -> ofDay(micros(a) - subtracted(b)))
                .two("time_mi_time", (_, a, b) -> new Interval(0, 0, micros(a) - micros(b)))
                .two("timetz_pl_interval", (_, a, b) -> add(timeTz(a), added(b)))
                .two("#2547", (_, a, b) -> add(timeTz(b), added(a)))
                .two("timetz_mi_interval", (_, a, b) -> add(timeTz(a), -subtracted(b)));
    }

    private static void timestamps(Builtins builtins) {
        builtins.two("timestamp_mi", (_, a, b) -> subtract(micros(a), micros(b)))
                .two("timestamp_pl_interval", (_, a, b) -> add(micros(a), interval(b), null))
                .two("#2548", (_, a, b) -> add(micros(b), interval(a), null))
                .two("timestamp_mi_interval", (_, a, b) -> subtract(micros(a), interval(b), null))
                .two(
                        "timestamptz_pl_interval",
                        (call, a, b) -> add(micros(a), interval(b), zone(call)))
                .many(
                        "timestamptz_pl_interval_at_zone",
                        (_, a) ->
                                add(
                                        micros(a[0]),
                                        interval(a[1]),
                                        TimeZoneFunctions.named(StrictArguments.text(a[2]))))
                .many(
                        "timestamptz_mi_interval_at_zone",
                        (_, a) ->
                                subtract(
                                        micros(a[0]),
                                        interval(a[1]),
                                        TimeZoneFunctions.named(StrictArguments.text(a[2]))))
                .two("#2549", (call, a, b) -> add(micros(b), interval(a), zone(call)))
                .two(
                        "timestamptz_mi_interval",
                        (call, a, b) -> subtract(micros(a), interval(b), zone(call)));
    }

    private static int subtract(int a, int b) {
        if (!Timestamps.isFiniteDate(a) || !Timestamps.isFiniteDate(b)) {
            throw SqlErrors.datetimeOverflow("cannot subtract infinite dates");
        }
        return a - b;
    }

    private static int add(int date, long days) {
        if (!Timestamps.isFiniteDate(date)) {
            return date;
        }
        long sum = date + days;
        if (sum != (int) sum || !Timestamps.isValidDate((int) sum)) {
            throw Timestamps.dateOutOfRange();
        }
        return (int) sum;
    }

    /// Returns the part of an interval that is added to a time of day.
    static long added(@Nullable Object span) {
        return timePart(span, "cannot add infinite interval to time");
    }

    private static long subtracted(@Nullable Object span) {
        return timePart(span, "cannot subtract infinite interval from time");
    }

    static long timePart(@Nullable Object span, String refusal) {
        if (!interval(span).isFinite()) {
            throw SqlErrors.datetimeOverflow(refusal);
        }
        return interval(span).micros();
    }

    static long ofDay(long time) {
        return Math.floorMod(time, Timestamps.DAY);
    }

    private static TimeTz add(TimeTz time, long micros) {
        return new TimeTz(ofDay(time.micros() + micros), time.secondsWest());
    }

    private static Interval subtract(long a, long b) {
        if (!Timestamps.isFinite(a) || !Timestamps.isFinite(b)) {
            return IntervalArithmetic.infiniteSum(
                    Timestamps.infinitySign(a), -Timestamps.infinitySign(b));
        }
        return IntervalArithmetic.justifyHours(
                IntervalArithmetic.subtract(new Interval(0, 0, a), new Interval(0, 0, b)));
    }

    static long subtract(long timestamp, Interval span, @Nullable Zone zone) {
        if (!Timestamps.isFinite(timestamp) && span.isFinite()) {
            // Negating the interval could overflow.
            return timestamp;
        }
        return add(timestamp, IntervalArithmetic.negate(span), zone);
    }

    /// Adds the months, then the days, then the time. With a zone, months and days are added in
    /// local time; the time part is absolute.
    static long add(long timestamp, Interval span, @Nullable Zone zone) {
        if (!span.isFinite()) {
            if (Timestamps.infinitySign(timestamp) == -span.infinitySign()) {
                throw Timestamps.outOfRange();
            }
            return span.infinitySign() > 0 ? Timestamps.INFINITY : Timestamps.MINUS_INFINITY;
        }
        if (!Timestamps.isFinite(timestamp)) {
            return timestamp;
        }
        long sum = timestamp;
        if (span.months() != 0) {
            sum = toZone(addMonths(fromZone(sum, zone), span.months()), zone);
        }
        if (span.days() != 0) {
            long local = fromZone(sum, zone);
            long days = Math.floorDiv(local, Timestamps.DAY) + span.days();
            long limit = Integer.MAX_VALUE - Julian.EPOCH;
            if (days > limit || days < -Julian.EPOCH) {
                throw Timestamps.outOfRange();
            }
            sum = toZone(Timestamps.at(days, Math.floorMod(local, Timestamps.DAY)), zone);
        }
        long result = sum + span.micros();
        boolean hasOverflow = ((sum ^ result) & (span.micros() ^ result)) < 0;
        if (hasOverflow || !Timestamps.isValid(result)) {
            throw Timestamps.outOfRange();
        }
        return result;
    }

    private static long fromZone(long timestamp, @Nullable Zone zone) {
        return zone == null ? timestamp : Timestamps.toLocal(timestamp, zone);
    }

    private static long toZone(long local, @Nullable Zone zone) {
        return zone == null ? local : Timestamps.fromLocal(local, zone);
    }

    /// Clamps to the end of the month: January 31 plus one month is the last day of February.
    private static long addMonths(long timestamp, int months) {
        var parts = DateTimeParts.of(timestamp);
        long month = parts.month - 1L + months;
        parts.year += (int) Math.floorDiv(month, MONTHS);
        parts.month = Math.floorMod(month, MONTHS) + 1;
        parts.day = Math.min(parts.day, Julian.daysOfMonth(parts.year, parts.month));
        if (!Julian.isValid(parts.year, parts.month)) {
            throw Timestamps.outOfRange();
        }
        return Timestamps.at((long) parts.julianDay() - Julian.EPOCH, parts.timeOfDay());
    }
}
