package dev.mainstay.sql.function.time;

import static dev.mainstay.sql.function.StrictArguments.text;
import static dev.mainstay.sql.function.time.TimeArguments.date;
import static dev.mainstay.sql.function.time.TimeArguments.interval;
import static dev.mainstay.sql.function.time.TimeArguments.micros;
import static dev.mainstay.sql.function.time.TimeArguments.timeTz;
import static dev.mainstay.sql.function.time.TimeArguments.zone;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.IsoWeek;
import dev.mainstay.sql.type.calendar.Julian;
import dev.mainstay.sql.type.time.DateTimeKeywords.Unit;
import dev.mainstay.sql.type.time.DateTimeParts;
import dev.mainstay.sql.type.time.Timestamps;
import org.jspecify.annotations.Nullable;

/// EXTRACT, which returns a numeric, and `date_part`, which returns a float8.
final class TimeFields {

    private static final int MICROS = 6;
    private static final int MILLIS = 3;
    private static final long UNIX_EPOCH_DAYS = Timestamps.UNIX_EPOCH / Timestamps.DAY;
    private static final long QUARTER_YEAR_DAYS = 1461;

    private TimeFields() {}

    static void register(Builtins builtins) {
        builtins.two("extract_date", (_, a, b) -> ofDate(text(a), date(b)))
                .two("extract_time", (_, a, b) -> ofTime(text(a), micros(b)))
                .two("extract_timetz", (_, a, b) -> ofTimeTz(text(a), timeTz(b)))
                .two("extract_timestamp", (_, a, b) -> ofTimestamp(text(a), micros(b), null))
                .two(
                        "extract_timestamptz",
                        (call, a, b) -> ofTimestamp(text(a), micros(b), zone(call)))
                .two("extract_interval", (_, a, b) -> ofInterval(text(a), interval(b)))
                .two(
                        "#1384",
                        (_, a, b) ->
                                toFloat(ofTimestamp(text(a), Timestamps.ofDate(date(b)), null)))
                .two("time_part", (_, a, b) -> toFloat(ofTime(text(a), micros(b))))
                .two("timetz_part", (_, a, b) -> partOfTimeTz(text(a), timeTz(b)))
                .two("timestamp_part", (_, a, b) -> toFloat(ofTimestamp(text(a), micros(b), null)))
                .two(
                        "timestamptz_part",
                        (call, a, b) -> toFloat(ofTimestamp(text(a), micros(b), zone(call))))
                .two("interval_part", (_, a, b) -> toFloat(ofInterval(text(a), interval(b))));
    }

    private static @Nullable Double partOfTimeTz(String name, TimeTz time) {
        if (TimeUnits.of(name, TimeUnits.TIMETZ) == Unit.EPOCH) {
            return time.micros() / (double) Timestamps.SECOND + time.secondsWest();
        }
        return toFloat(ofTimeTz(name, time));
    }

    private static @Nullable Double toFloat(@Nullable Numeric value) {
        if (value == null) {
            return null;
        }
        if (!value.isFinite()) {
            return value.signum() * Double.POSITIVE_INFINITY;
        }
        return value.isSmall() && value.scale() <= MICROS
                ? value.smallValue() / Math.pow(10, value.scale())
                : value.toBigDecimal().doubleValue();
    }

    private static @Nullable Numeric ofDate(String name, int date) {
        var unit = TimeUnits.of(name, TimeUnits.DATE);
        if (unit == Unit.EPOCH) {
            return Timestamps.isFiniteDate(date)
                    ? Numeric.of((date - UNIX_EPOCH_DAYS) * 86_400)
                    : infinite(unit, date > 0);
        }
        boolean isDate = TimeUnits.isOfDate(unit);
        if (!isDate) {
            throw TimeUnits.unsupported(name, TimeUnits.DATE);
        }
        if (!Timestamps.isFiniteDate(date)) {
            return infinite(unit, date > 0);
        }
        var parts = new DateTimeParts();
        parts.date(date + Julian.EPOCH);
        return unit == Unit.JULIAN
                ? Numeric.of(parts.julianDay())
                : Numeric.of(calendarField(unit, parts));
    }

    /// Returns a field of an infinite value: infinity for a monotonic field, null for a cyclic
    /// field.
    private static @Nullable Numeric infinite(Unit unit, boolean isPositive) {
        return switch (unit) {
            case YEAR, DECADE, CENTURY, MILLENNIUM, JULIAN, ISO_YEAR, EPOCH ->
                    isPositive ? Numeric.INFINITY : Numeric.NEGATIVE_INFINITY;
            default -> null;
        };
    }

    private static @Nullable Numeric ofTimestamp(String name, long timestamp, @Nullable Zone zone) {
        var type = zone == null ? TimeUnits.TIMESTAMP : TimeUnits.TIMESTAMPTZ;
        var unit = TimeUnits.of(name, type);
        boolean isOffset = unit == Unit.ZONE || unit == Unit.ZONE_HOUR || unit == Unit.ZONE_MINUTE;
        boolean isKnown =
                isOffset
                        ? zone != null || !Timestamps.isFinite(timestamp)
                        : TimeUnits.isOfTime(unit) || TimeUnits.isOfDate(unit);

        if (!isKnown && unit != Unit.EPOCH) {
            throw TimeUnits.unsupported(name, type);
        }
        if (!Timestamps.isFinite(timestamp)) {
            return infinite(unit, timestamp > 0);
        }
        if (unit == Unit.EPOCH) {
            return epoch(timestamp);
        }
        int offset = zone == null ? 0 : Timestamps.span(zone, timestamp).offset();
        if (isOffset) {
            return Numeric.of(offsetField(unit, offset));
        }
        var parts = DateTimeParts.of(timestamp + offset * Timestamps.SECOND);
        if (TimeUnits.isOfTime(unit)) {
            return timeField(unit, parts);
        }
        if (unit == Unit.JULIAN) {
            return Numeric.of(parts.julianDay())
                    .add(Numeric.of(parts.timeOfDay()).divide(Numeric.of(Timestamps.DAY)));
        }
        return Numeric.of(calendarField(unit, parts));
    }

    private static Numeric epoch(long timestamp) {
        long limit = Timestamps.INFINITY + Timestamps.UNIX_EPOCH;
        return timestamp < limit
                ? Numeric.of(timestamp - Timestamps.UNIX_EPOCH, MICROS)
                : Numeric.of(timestamp, MICROS).subtract(Numeric.of(Timestamps.UNIX_EPOCH, MICROS));
    }

    private static int offsetField(Unit unit, int offset) {
        return switch (unit) {
            case ZONE_HOUR -> offset / 3600;
            case ZONE_MINUTE -> offset / 60 % 60;
            default -> offset;
        };
    }

    private static long calendarField(Unit unit, DateTimeParts parts) {
        int year = parts.year;
        return switch (unit) {
            case DAY -> parts.day;
            case MONTH -> parts.month;
            case QUARTER -> (parts.month - 1) / 3 + 1;
            case WEEK -> IsoWeek.of(year, parts.julianDay()).number();
            case YEAR -> year > 0 ? year : year - 1;
            case DECADE -> Math.floorDiv(year, 10);
            case CENTURY -> year > 0 ? (year + 99) / 100 : -((99 - (year - 1)) / 100);
            case MILLENNIUM -> year > 0 ? (year + 999) / 1000 : -((999 - (year - 1)) / 1000);
            case ISO_YEAR -> {
                int found = IsoWeek.of(year, parts.julianDay()).year();
                yield found > 0 ? found : found - 1;
            }
            case DAY_OF_WEEK -> Julian.dayOfWeek(parts.julianDay());
            case ISO_DAY_OF_WEEK -> Math.floorMod(parts.julianDay(), 7) + 1;
            default -> parts.julianDay() - Julian.day(year, 1, 1) + 1;
        };
    }

    private static Numeric timeField(Unit unit, DateTimeParts parts) {
        long seconds = parts.second * Timestamps.SECOND + parts.micros;
        return switch (unit) {
            case MICROSECOND -> Numeric.of(seconds);
            case MILLISECOND -> Numeric.of(seconds, MILLIS);
            case SECOND -> Numeric.of(seconds, MICROS);
            case MINUTE -> Numeric.of(parts.minute);
            default -> Numeric.of(parts.hour);
        };
    }

    private static Numeric ofTime(String name, long time) {
        var unit = TimeUnits.of(name, TimeUnits.TIME);
        if (unit == Unit.EPOCH) {
            return Numeric.of(time, MICROS);
        }
        if (!TimeUnits.isOfTime(unit)) {
            throw TimeUnits.unsupported(name, TimeUnits.TIME);
        }
        var parts = new DateTimeParts();
        parts.time(time);
        return timeField(unit, parts);
    }

    private static Numeric ofTimeTz(String name, TimeTz time) {
        var unit = TimeUnits.of(name, TimeUnits.TIMETZ);
        if (unit == Unit.ZONE || unit == Unit.ZONE_HOUR || unit == Unit.ZONE_MINUTE) {
            return Numeric.of(offsetField(unit, -time.secondsWest()));
        }
        if (unit == Unit.EPOCH) {
            return Numeric.of(time.micros() + time.secondsWest() * Timestamps.SECOND, MICROS);
        }
        if (!TimeUnits.isOfTime(unit)) {
            throw TimeUnits.unsupported(name, TimeUnits.TIMETZ);
        }
        var parts = new DateTimeParts();
        parts.time(time.micros());
        return timeField(unit, parts);
    }

    private static @Nullable Numeric ofInterval(String name, Interval value) {
        var unit = TimeUnits.of(name, TimeUnits.INTERVAL);
        var field = ofFiniteInterval(name, unit, value);
        if (value.isFinite()) {
            return field;
        }
        // The days and hours of an interval have no upper bound, unlike those of a timestamp.
        return infinite(
                unit == Unit.DAY || unit == Unit.HOUR ? Unit.EPOCH : unit,
                value.infinitySign() > 0);
    }

    private static Numeric ofFiniteInterval(String name, Unit unit, Interval value) {
        int years = value.months() / 12;
        long seconds = value.micros() % Timestamps.MINUTE;
        return switch (unit) {
            case MICROSECOND -> Numeric.of(seconds);
            case MILLISECOND -> Numeric.of(seconds, MILLIS);
            case SECOND -> Numeric.of(seconds, MICROS);
            case MINUTE -> Numeric.of(value.micros() / Timestamps.MINUTE % 60);
            case HOUR -> Numeric.of(value.micros() / Timestamps.HOUR);
            case DAY -> Numeric.of(value.days());
            case WEEK -> Numeric.of(value.days() / 7);
            case MONTH -> Numeric.of(value.months() % 12);
            case QUARTER -> Numeric.of(value.months() % 12 / 3 + 1);
            case YEAR -> Numeric.of(years);
            case DECADE -> Numeric.of(years / 10);
            case CENTURY -> Numeric.of(years / 100);
            case MILLENNIUM -> Numeric.of(years / 1000);
            case EPOCH -> epoch(value);
            default -> throw TimeUnits.unsupported(name, TimeUnits.INTERVAL);
        };
    }

    /// Returns the interval in seconds. A year counts as 365.25 days, so the days are summed in
    /// quarters.
    private static Numeric epoch(Interval value) {
        long quarterDays =
                QUARTER_YEAR_DAYS * (value.months() / 12)
                        + 120L * (value.months() % 12)
                        + 4L * value.days();
        return Numeric.of(quarterDays * (86_400 / 4)).add(Numeric.of(value.micros(), MICROS));
    }
}
