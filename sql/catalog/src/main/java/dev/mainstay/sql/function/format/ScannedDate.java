package dev.mainstay.sql.function.format;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.function.format.DatePattern.Calendar;
import dev.mainstay.sql.function.format.DatePattern.Field;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.Abbreviations.Abbreviation;
import dev.mainstay.sql.type.calendar.IsoWeek;
import dev.mainstay.sql.type.calendar.Julian;
import dev.mainstay.sql.type.time.DateTimeParts;
import dev.mainstay.sql.type.time.SecondsPrecision;
import dev.mainstay.sql.type.time.Timestamps;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The fields that a template found in a text, and the date and time that they make together. A
/// field that is 0 counts as missing, as in PostgreSQL.
final class ScannedDate {

    private final Map<Field, Integer> fields = new EnumMap<>(Field.class);
    private Calendar calendar = Calendar.ANY;
    private boolean isTwelveHours;
    private int yearDigits;
    private int precision;
    private int zoneSign;
    private @Nullable Abbreviation abbreviation;

    void use(Calendar other) {
        if (other != Calendar.ANY) {
            if (calendar != Calendar.ANY && calendar != other) {
                throw ScanErrors.mixedCalendars();
            }
            calendar = other;
        }
    }

    private int get(Field field) {
        return fields.getOrDefault(field, 0);
    }

    private void put(Field field, int value, DatePattern pattern) {
        int present = get(field);
        if (present != 0 && present != value) {
            throw ScanErrors.conflict(pattern.text());
        }
        fields.put(field, value);
    }

    void set(int value, DatePattern pattern) {
        var field =
                switch (pattern.field()) {
                    case ISO_WEEK -> Field.WEEK_OF_YEAR;
                    default -> pattern.field();
                };
        put(field, value, pattern);
    }

    void afternoon(int value, DatePattern pattern) {
        put(Field.AM, value, pattern);
        isTwelveHours = true;
    }

    void era(int value, DatePattern pattern) {
        put(Field.AD, value, pattern);
    }

    void month(int value, DatePattern pattern) {
        put(Field.MONTH, value, pattern);
    }

    /// @param value the day of the week, where 0 is Sunday
    void weekday(int value, DatePattern pattern) {
        put(Field.DAY_OF_WEEK, value, pattern);
        fields.put(Field.DAY_OF_WEEK, value + 1);
    }

    void isoWeekday(int value, DatePattern pattern) {
        put(Field.DAY_OF_WEEK, value, pattern);
        fields.put(Field.DAY_OF_WEEK, value >= 7 ? 1 : value + 1);
    }

    void dayOfYear(int value, DatePattern pattern) {
        put(Field.DAY_OF_YEAR, value, pattern);
    }

    void hour(int value, DatePattern pattern) {
        put(Field.HOUR24, value, pattern);
        isTwelveHours |= pattern.field() == Field.HOUR12;
    }

    void millis(int value, DatePattern pattern) {
        put(Field.MILLISECOND, value, pattern);
    }

    void micros(int value, int digits, DatePattern pattern) {
        put(Field.MICROSECOND, value, pattern);
        precision = digits == 0 ? precision : digits;
    }

    void zoneHour(int value, boolean isNegative, DatePattern pattern) {
        zoneSign = isNegative ? -1 : 1;
        put(Field.ZONE_HOUR, value, pattern);
    }

    void abbreviation(Abbreviation named) {
        abbreviation = named;
        zoneSign = 0;
    }

    void zoneMinute(int value, DatePattern pattern) {
        zoneSign = zoneSign == 0 ? 1 : zoneSign;
        put(Field.ZONE_MINUTE, value, pattern);
    }

    /// Sets the year, and expands it if it is short.
    ///
    /// @param read the number of digits in the text
    /// @param digits the number of digits in the template
    void year(int value, int read, int digits, DatePattern pattern) {
        put(Field.YEAR, value, pattern);
        if (read < 4 && digits < 4) {
            fields.put(Field.YEAR, nearest(value));
        }
        yearDigits = digits;
    }

    /// Expands a short year to the year nearest to 2020 with these last digits.
    private static int nearest(int year) {
        if (year < 70) {
            return year + 2000;
        }
        if (year < 100) {
            return year + 1900;
        }
        return year < 520 ? year + 2000 : year < 1000 ? year + 1000 : year;
    }

    int date(String input) {
        return parts(input).toDate(input);
    }

    long timestamp(String input, Zone zone) {
        var parts = parts(input);
        if (!Julian.isValid(parts.year, parts.month)) {
            throw Timestamps.outOfRange();
        }
        long local = Timestamps.at((long) parts.julianDay() - Julian.EPOCH, parts.timeOfDay());
        long timestamp;
        if (zoneSign == 0 && abbreviation != null) {
            timestamp = local - offset(abbreviation, local) * Timestamps.SECOND;
        } else if (zoneSign == 0) {
            timestamp = Timestamps.fromLocal(local, zone);
        } else {
            long offset = get(Field.ZONE_HOUR) * 3600L + get(Field.ZONE_MINUTE) * 60L;
            timestamp = local - zoneSign * offset * Timestamps.SECOND;
        }
        return precision == 0 ? timestamp : SecondsPrecision.timestamp(timestamp, precision);
    }

    /// Returns the zone offset in seconds east of UTC.
    int offset() {
        if (zoneSign == 0 && abbreviation != null) {
            var parts = parts("");
            return offset(
                    abbreviation,
                    Timestamps.at((long) parts.julianDay() - Julian.EPOCH, parts.timeOfDay()));
        }
        return zoneSign * (get(Field.ZONE_HOUR) * 3600 + get(Field.ZONE_MINUTE) * 60);
    }

    /// Returns the offset that an abbreviation had at a local time.
    private static int offset(Abbreviation named, long local) {
        var zone = named.zone();
        if (zone == null) {
            return named.offset();
        }
        long seconds = Timestamps.unixSeconds(local);
        int ofZone = zone.atLocal(seconds).offset();
        return named.offsetAt(zone, seconds - ofZone, ofZone);
    }

    int precision() {
        return precision;
    }

    DateTimeParts parts(String input) {
        var parts = new DateTimeParts();
        parts.month = 1;
        parts.day = 1;
        time(parts);
        boolean hasYear = year(parts);
        boolean hasDate = date(parts) || hasYear;
        boolean isDate =
                parts.month >= 1
                        && parts.month <= 12
                        && parts.day >= 1
                        && parts.day <= Julian.daysOfMonth(parts.year, parts.month);
        boolean isTime =
                parts.hour >= 0
                        && parts.hour < 24
                        && parts.minute >= 0
                        && parts.minute < 60
                        && parts.second >= 0
                        && parts.second < 60
                        && parts.micros >= 0
                        && parts.micros < Timestamps.SECOND;
        if ((hasDate && !isDate) || !isTime) {
            throw ValueErrors.fieldOutOfRange(input);
        }
        if (zoneSign != 0 && (get(Field.ZONE_HOUR) > 15 || get(Field.ZONE_MINUTE) > 59)) {
            throw new SqlException(
                    SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE,
                    "time zone displacement out of range: \"" + input + "\"");
        }
        return parts;
    }

    private void time(DateTimeParts parts) {
        int ofDay = get(Field.SECOND_OF_DAY);
        parts.hour = ofDay / 3600;
        parts.minute = ofDay / 60 % 60;
        parts.second = ofDay % 60;
        parts.second = get(Field.SECOND) == 0 ? parts.second : get(Field.SECOND);
        parts.minute = get(Field.MINUTE) == 0 ? parts.minute : get(Field.MINUTE);
        parts.hour = get(Field.HOUR24) == 0 ? parts.hour : get(Field.HOUR24);
        parts.micros = get(Field.MILLISECOND) * 1000 + get(Field.MICROSECOND);
        if (isTwelveHours) {
            if (parts.hour < 1 || parts.hour > 12) {
                throw ScanErrors.invalid(
                                "hour \"" + parts.hour + "\" is invalid for the 12-hour clock")
                        .withHint("Use the 24-hour clock, or give an hour between 1 and 12.");
            }
            parts.hour = parts.hour % 12 + (get(Field.AM) == 1 ? 12 : 0);
        }
    }

    private boolean year(DateTimeParts parts) {
        int year = get(Field.YEAR);
        int century = get(Field.CENTURY);
        boolean isBc = get(Field.AD) == 1;
        int signed = isBc ? -century : century;
        if (year != 0 && century != 0 && yearDigits <= 2) {
            int last = year % 100;
            parts.year =
                    last == 0
                            ? signed * 100 + (signed >= 0 ? 0 : 1)
                            : signed >= 0
                                    ? last + (signed - 1) * 100
                                    : (signed + 1) * 100 - last + 1;
        } else if (year != 0) {
            int shown = isBc ? -year : year;
            parts.year = shown < 0 ? shown + 1 : shown;
        } else if (century != 0) {
            parts.year = signed >= 0 ? (signed - 1) * 100 + 1 : signed * 100 + 1;
        }
        return year != 0 || century != 0;
    }

    private boolean date(DateTimeParts parts) {
        int julian = get(Field.JULIAN);
        if (julian != 0) {
            parts.date(julian);
        }
        int dayOfYear = get(Field.DAY_OF_YEAR);
        int week = get(Field.WEEK_OF_YEAR);
        if (week != 0 && calendar == Calendar.ISO_WEEK) {
            int weekday = get(Field.DAY_OF_WEEK);
            int days = weekday == 0 ? 0 : weekday > 1 ? weekday - 2 : 6;
            parts.date(IsoWeek.monday(parts.year, week) + days);
        } else if (week != 0) {
            dayOfYear = (week - 1) * 7 + 1;
        }
        int weekOfMonth = get(Field.WEEK_OF_MONTH);
        int day = weekOfMonth == 0 ? get(Field.DAY) : (weekOfMonth - 1) * 7 + 1;
        parts.day = day == 0 ? parts.day : day;
        int month = get(Field.MONTH);
        parts.month = month == 0 ? parts.month : month;
        if (dayOfYear != 0 && (parts.month <= 1 || parts.day <= 1)) {
            dayOfYear(parts, dayOfYear);
        }
        return julian + week + day + month + dayOfYear != 0;
    }

    private void dayOfYear(DateTimeParts parts, int dayOfYear) {
        if (parts.year == 0 && get(Field.AD) == 0) {
            throw ScanErrors.invalid("cannot calculate day of year without year information");
        }
        if (calendar == Calendar.ISO_WEEK) {
            parts.date(IsoWeek.monday(parts.year, 1) + dayOfYear - 1);
            return;
        }
        int month = 1;
        int rest = dayOfYear;
        while (month <= 12 && rest > Julian.daysOfMonth(parts.year, month)) {
            rest -= Julian.daysOfMonth(parts.year, month++);
        }
        parts.month = parts.month <= 1 ? month : parts.month;
        parts.day = parts.day <= 1 ? rest : parts.day;
    }
}
