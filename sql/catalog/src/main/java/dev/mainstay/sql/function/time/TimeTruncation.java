package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.StrictArguments.text;
import static dev.mainstay.sql.function.time.TimeArguments.interval;
import static dev.mainstay.sql.function.time.TimeArguments.micros;
import static dev.mainstay.sql.function.time.TimeArguments.zone;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.Julian;
import dev.mainstay.sql.type.time.DateTimeKeywords.Unit;
import dev.mainstay.sql.type.time.DateTimeParts;
import dev.mainstay.sql.type.time.Timestamps;

/// `date_trunc` and `date_bin`.
final class TimeTruncation {

    private TimeTruncation() {}

    static void register(Builtins builtins) {
        builtins.two("timestamp_trunc", (_, a, b) -> truncate(text(a), micros(b)))
                .two("timestamptz_trunc", (call, a, b) -> truncate(text(a), micros(b), zone(call)))
                .many(
                        "timestamptz_trunc_zone",
                        (_, a) ->
                                Timestamps.isFinite(micros(a[1]))
                                        ? truncate(
                                                text(a[0]),
                                                micros(a[1]),
                                                TimeZoneFunctions.whole(text(a[2])))
                                        : micros(a[1]))
                .two("interval_trunc", (_, a, b) -> truncate(text(a), interval(b)))
                .many("timestamp_bin", (_, a) -> bin(interval(a[0]), micros(a[1]), micros(a[2])))
                .many("timestamptz_bin", (_, a) -> bin(interval(a[0]), micros(a[1]), micros(a[2])));
    }

    private static long truncate(String name, long timestamp) {
        if (!Timestamps.isFinite(timestamp)) {
            return timestamp;
        }
        return truncate(
                name,
                TimeUnits.ofInterval(name, TimeUnits.TIMESTAMP),
                timestamp,
                TimeUnits.TIMESTAMP);
    }

    private static long truncate(String name, long timestamp, Zone zone) {
        if (!Timestamps.isFinite(timestamp)) {
            return timestamp;
        }
        var unit = TimeUnits.ofInterval(name, TimeUnits.TIMESTAMPTZ);
        long offset = Timestamps.span(zone, timestamp).offset() * Timestamps.SECOND;
        long local = truncate(name, unit, timestamp + offset, TimeUnits.TIMESTAMPTZ);
        return TimeUnits.isOfTime(unit) ? local - offset : Timestamps.fromLocal(local, zone);
    }

    private static long truncate(String name, Unit unit, long timestamp, String type) {
        long size =
                switch (unit) {
                    case MICROSECOND -> 1;
                    case MILLISECOND -> 1000;
                    case SECOND -> Timestamps.SECOND;
                    case MINUTE -> Timestamps.MINUTE;
                    case HOUR -> Timestamps.HOUR;
                    case DAY -> Timestamps.DAY;
                    default -> 0;
                };
        if (size > 0) {
            return Math.floorDiv(timestamp, size) * size;
        }
        long days = Math.floorDiv(timestamp, Timestamps.DAY);
        if (unit == Unit.WEEK) {
            return Timestamps.at(days - Math.floorMod(days + Julian.EPOCH, 7), 0);
        }
        var parts = DateTimeParts.of(timestamp);
        parts.day = 1;
        switch (unit) {
            case MONTH -> {}
            case QUARTER -> parts.month = (parts.month - 1) / 3 * 3 + 1;
            case YEAR, DECADE, CENTURY, MILLENNIUM -> {
                parts.month = 1;
                parts.year = firstYear(unit, parts.year);
            }
            default -> throw TimeUnits.unsupported(name, type);
        }
        if (!Julian.isValid(parts.year, parts.month)) {
            throw Timestamps.outOfRange();
        }
        return Timestamps.at((long) parts.julianDay() - Julian.EPOCH, 0);
    }

    /// Returns the first year of the decade, century or millennium. Centuries and millennia count
    /// from the year 1, decades from 1 BC.
    private static int firstYear(Unit unit, int year) {
        return switch (unit) {
            case DECADE -> Math.floorDiv(year, 10) * 10;
            case CENTURY -> Math.floorDiv(year - 1, 100) * 100 + 1;
            case MILLENNIUM -> Math.floorDiv(year - 1, 1000) * 1000 + 1;
            default -> year;
        };
    }

    private static Interval truncate(String name, Interval value) {
        var unit = TimeUnits.ofInterval(name, TimeUnits.INTERVAL);
        var truncated = truncate(name, unit, value);
        return value.isFinite() ? truncated : value;
    }

    private static Interval truncate(String name, Unit unit, Interval value) {
        int months = value.months();
        long micros = value.micros();
        return switch (unit) {
            case MICROSECOND -> value;
            case MILLISECOND -> cut(value, micros - micros % 1000);
            case SECOND -> cut(value, micros - micros % Timestamps.SECOND);
            case MINUTE -> cut(value, micros - micros % Timestamps.MINUTE);
            case HOUR -> cut(value, micros - micros % Timestamps.HOUR);
            case DAY -> cut(value, 0);
            case MONTH -> new Interval(months, 0, 0);
            case QUARTER -> new Interval(months - months % 3, 0, 0);
            case YEAR -> new Interval(months - months % 12, 0, 0);
            case DECADE -> new Interval(months - months % 120, 0, 0);
            case CENTURY -> new Interval(months - months % 1200, 0, 0);
            case MILLENNIUM -> new Interval(months - months % 12_000, 0, 0);
            case WEEK ->
                    throw TimeUnits.unsupported(name, TimeUnits.INTERVAL)
                            .withDetail("Months usually have fractional weeks.");
            default -> throw TimeUnits.unsupported(name, TimeUnits.INTERVAL);
        };
    }

    private static Interval cut(Interval value, long micros) {
        return new Interval(value.months(), value.days(), micros);
    }

    private static long bin(Interval stride, long timestamp, long origin) {
        if (!Timestamps.isFinite(timestamp)) {
            return timestamp;
        }
        if (!Timestamps.isFinite(origin)) {
            throw SqlErrors.datetimeOverflow("origin out of range");
        }
        if (!stride.isFinite()) {
            throw SqlErrors.datetimeOverflow("timestamps cannot be binned into infinite intervals");
        }
        if (stride.months() != 0) {
            throw SqlErrors.notSupported(
                    "timestamps cannot be binned into intervals containing months or years");
        }
        long size = stride.days() * Timestamps.DAY + stride.micros();
        if (Math.abs((long) stride.days()) > Long.MAX_VALUE / Timestamps.DAY
                || ((stride.micros() ^ size) & (stride.days() * Timestamps.DAY ^ size)) < 0) {
            throw IntervalArithmetic.outOfRange();
        }
        if (size <= 0) {
            throw SqlErrors.datetimeOverflow("stride must be greater than zero");
        }
        long distance = timestamp - origin;
        if (((timestamp ^ origin) & (timestamp ^ distance)) < 0) {
            throw IntervalArithmetic.outOfRange();
        }
        long result = timestamp - Math.floorMod(distance, size);
        if (result > timestamp || !Timestamps.isValid(result)) {
            throw Timestamps.outOfRange();
        }
        return result;
    }
}
