package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.StrictArguments.float8;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;
import static dev.mainstay.sql.function.time.TimeArguments.now;
import static dev.mainstay.sql.function.time.TimeArguments.zone;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.FloatText;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.Julian;
import dev.mainstay.sql.type.time.Timestamps;
import dev.mainstay.sql.type.time.ZoneOffset;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Functions that return the current time, and that build dates and times from numbers.
final class TimeConstructors {

    private static final double DAY_SECONDS = 86_400;

    private TimeConstructors() {}

    static void register(Builtins builtins) {
        builtins.zero("now", call -> now(call))
                .zero("statement_timestamp", call -> call.env().statementMicros())
                .zero("clock_timestamp", _ -> clock())
                .zero("timeofday", call -> TimeOfDay.format(clock(), zone(call)))
                .one("float8_timestamptz", (_, a) -> ofUnixSeconds(float8(a)))
                .many("make_date", (_, a) -> (int) date(int4(a[0]), int4(a[1]), int4(a[2])))
                .many("make_time", (_, a) -> time(int4(a[0]), int4(a[1]), float8(a[2])))
                .many("make_timestamp", (_, a) -> timestamp(a))
                .many(
                        "make_timestamptz",
                        (call, a) -> Timestamps.fromLocal(timestamp(a), zone(call)))
                .many(
                        "make_timestamptz_at_timezone",
                        (_, a) -> Timestamps.fromLocal(timestamp(a), named(text(a[6]))))
                .many("make_interval", (_, a) -> interval(a));
    }

    /// Returns the current time as a timestamptz.
    static long clock() {
        var now = Instant.now();
        return now.getEpochSecond() * Timestamps.SECOND
                + now.getNano() / 1000
                + Timestamps.UNIX_EPOCH;
    }

    private static long ofUnixSeconds(double seconds) {
        if (Double.isNaN(seconds)) {
            throw SqlErrors.datetimeOverflow("timestamp cannot be NaN");
        }
        if (Double.isInfinite(seconds)) {
            return seconds > 0 ? Timestamps.INFINITY : Timestamps.MINUS_INFINITY;
        }
        double micros =
                Math.rint(
                        (seconds - (Julian.EPOCH - Julian.UNIX_EPOCH) * DAY_SECONDS)
                                * Timestamps.SECOND);
        if (Math.abs(micros) >= Long.MAX_VALUE || !Timestamps.isValid((long) micros)) {
            throw SqlErrors.datetimeOverflow(
                    "timestamp out of range: \"" + FloatText.forMessage(seconds) + "\"");
        }
        return (long) micros;
    }

    /// Returns the date as days since 2000-01-01. A negative year means BC.
    private static long date(int year, int month, int day) {
        int counted = year < 0 ? year + 1 : year;
        boolean isDate =
                year != 0
                        && month >= 1
                        && month <= 12
                        && day >= 1
                        && day <= Julian.daysOfMonth(counted, month);
        var shown = isDate && Julian.isValid(counted, month) ? "" : dashed(counted, month, day);
        if (!isDate) {
            throw SqlErrors.datetimeOverflow("date field value out of range: " + shown);
        }
        if (!shown.isEmpty()) {
            throw SqlErrors.datetimeOverflow("date out of range: " + shown);
        }
        return (long) Julian.day(counted, month, day) - Julian.EPOCH;
    }

    private static String dashed(int year, int month, int day) {
        return year + "-" + two(month) + "-" + two(day);
    }

    private static String two(int number) {
        return number >= 0 && number < 10 ? "0" + number : Integer.toString(number);
    }

    private static long time(int hour, int minute, double second) {
        double micros = Math.rint(second * Timestamps.SECOND);
        boolean isTime =
                hour >= 0
                        && hour <= 24
                        && minute >= 0
                        && minute <= 59
                        && micros >= 0
                        && micros <= Timestamps.MINUTE;
        long time = hour * Timestamps.HOUR + minute * Timestamps.MINUTE + (long) micros;
        if (!isTime || time > Timestamps.DAY) {
            var seconds = FloatText.forMessage(second);
            throw SqlErrors.datetimeOverflow(
                    "time field value out of range: "
                            + hour
                            + ":"
                            + two(minute)
                            + ":"
                            + (seconds.length() < 2 ? "0" + seconds : seconds));
        }
        return time;
    }

    private static long timestamp(@Nullable Object[] a) {
        long days = date(int4(a[0]), int4(a[1]), int4(a[2]));
        long time = time(int4(a[3]), int4(a[4]), float8(a[5]));
        return Timestamps.at(days, time);
    }

    private static Zone named(String name) {
        if (!name.isEmpty() && Character.isDigit(name.charAt(0))) {
            throw SqlErrors.invalidParameter(
                            "invalid input syntax for type numeric time zone: \"" + name + "\"")
                    .withHint("Numeric time zones must have \"-\" or \"+\" as first character.");
        }
        var west = ZoneOffset.parse(name);
        return west == null ? TimeZoneFunctions.named(name) : Zone.fixed(name, -west, name);
    }

    private static Interval interval(@Nullable Object[] a) {
        double seconds = float8(a[6]);
        if (Double.isInfinite(seconds) || Double.isNaN(seconds)) {
            throw IntervalArithmetic.outOfRange();
        }
        long micros =
                int4(a[4]) * Timestamps.HOUR
                        + int4(a[5]) * Timestamps.MINUTE
                        + (long) Math.rint(seconds * Timestamps.SECOND);
        return new Interval(int4(a[0]) * 12 + int4(a[1]), int4(a[2]) * 7 + int4(a[3]), micros);
    }
}
