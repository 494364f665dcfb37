package dev.mainstay.sql.function.format;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.format.DatePattern.Field;
import dev.mainstay.sql.function.format.DateTemplate.Kind;
import dev.mainstay.sql.function.format.DateTemplate.Node;
import dev.mainstay.sql.function.format.DateTemplate.Ordinal;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.calendar.IsoWeek;
import dev.mainstay.sql.type.calendar.Julian;
import dev.mainstay.sql.type.time.DateTimeParts;
import dev.mainstay.sql.type.time.Timestamps;
import java.util.Locale;

/// Formats a timestamp or an interval by a `to_char` template. Each value needs a new instance.
final class DateFormatter {

    private static final int NAME_WIDTH = 9;

    private final StringBuilder out = new StringBuilder();
    private final boolean isInterval;
    private int year;
    private int month;
    private int day;
    private int dayOfYear;
    private int julianDay;
    private long hour;
    private int minute;
    private int second;
    private int micros;
    private int offset;
    private String zone = "";

    private DateFormatter(boolean isInterval) {
        this.isInterval = isInterval;
    }

    /// Formats a timestamp.
    ///
    /// @param timestamp the local time
    /// @param offset in seconds east of UTC
    /// @param zone the zone's abbreviation, or empty if there is no zone
    static String timestamp(long timestamp, int offset, String zone, String template) {
        var formatter = new DateFormatter(false);
        var parts = DateTimeParts.of(timestamp);
        formatter.year = parts.year;
        formatter.month = parts.month;
        formatter.day = parts.day;
        formatter.julianDay = parts.julianDay();
        formatter.dayOfYear = formatter.julianDay - Julian.day(parts.year, 1, 1) + 1;
        formatter.time(parts.timeOfDay());
        formatter.offset = offset;
        formatter.zone = zone;
        return formatter.write(DateTemplate.of(template));
    }

    static String interval(Interval value, String template) {
        var formatter = new DateFormatter(true);
        formatter.year = value.months() / 12;
        formatter.month = value.months() % 12;
        formatter.day = value.days();
        formatter.julianDay = Julian.day(formatter.year, formatter.month, formatter.day);
        formatter.dayOfYear = value.months() * 30 + value.days();
        formatter.time(value.micros());
        return formatter.write(DateTemplate.of(template));
    }

    private void time(long time) {
        hour = time / Timestamps.HOUR;
        minute = (int) (time / Timestamps.MINUTE % 60);
        second = (int) (time / Timestamps.SECOND % 60);
        micros = (int) (time % Timestamps.SECOND);
    }

    private String write(DateTemplate template) {
        for (var node : template.nodes()) {
            var pattern = node.pattern();
            if (node.kind() != Kind.FIELD || pattern == null) {
                out.append(node.text());
                continue;
            }
            int from = out.length();
            field(node, pattern);
            if (node.ordinal() != Ordinal.NONE && out.length() > from) {
                var ending = CalendarNames.ordinal(out.substring(from));
                boolean isUpper = node.ordinal() == Ordinal.UPPER;
                out.append(isUpper ? ending.toUpperCase(Locale.ROOT) : ending);
            }
        }
        return out.toString();
    }

    private void field(Node node, DatePattern pattern) {
        boolean isFilled = node.isFilled();
        switch (pattern.field()) {
            case AM_DOTTED -> name(pattern, isAfternoon() ? "P.M." : "A.M.");
            case AM -> name(pattern, isAfternoon() ? "PM" : "AM");
            case HOUR12 -> {
                long shown = hour % 12 == 0 ? 12 : hour % 12;
                number(shown, width(isFilled, 2, hour));
            }
            case HOUR24 -> number(hour, width(isFilled, 2, hour));
            case MINUTE -> number(minute, width(isFilled, 2, minute));
            case SECOND -> number(second, width(isFilled, 2, second));
            case FRACTION -> fraction(pattern.text().charAt(2) - '0');
            case MILLISECOND -> fraction(3);
            case MICROSECOND -> fraction(6);
            case SECOND_OF_DAY -> out.append(hour * 3600 + minute * 60L + second);
            case ZONE -> {
                checkDate();
                name(pattern, zone);
            }
            case ZONE_HOUR -> {
                checkDate();
                out.append(offset < 0 ? '-' : '+');
                number(Math.abs(offset) / 3600, 2);
            }
            case ZONE_MINUTE -> {
                checkDate();
                number(Math.abs(offset) % 3600 / 60, 2);
            }
            case OFFSET -> {
                checkDate();
                out.append(offset < 0 ? '-' : '+');
                number(Math.abs(offset) / 3600, isFilled ? 0 : 2);
                if (offset % 3600 != 0) {
                    out.append(':');
                    number(Math.abs(offset) % 3600 / 60, 2);
                }
            }
            case FIXED -> {}
            default -> date(pattern, isFilled);
        }
    }

    private void date(DatePattern pattern, boolean isFilled) {
        switch (pattern.field()) {
            case AD_DOTTED, AD -> {
                checkDate();
                boolean isDotted = pattern.field() == Field.AD_DOTTED;
                name(pattern, year <= 0 ? isDotted ? "B.C." : "BC" : isDotted ? "A.D." : "AD");
            }
            case MONTH_NAME, SHORT_MONTH_NAME -> {
                checkDate();
                if (month != 0) {
                    boolean isShort = pattern.field() == Field.SHORT_MONTH_NAME;
                    var names = isShort ? CalendarNames.SHORT_MONTHS : CalendarNames.MONTHS;
                    padded(pattern, names[month - 1], isFilled || isShort ? 0 : NAME_WIDTH);
                }
            }
            case DAY_NAME, SHORT_DAY_NAME -> {
                checkDate();
                boolean isShort = pattern.field() == Field.SHORT_DAY_NAME;
                var names = isShort ? CalendarNames.SHORT_DAYS : CalendarNames.DAYS;
                int weekday = Julian.dayOfWeek(julianDay);
                padded(pattern, names[weekday], isFilled || isShort ? 0 : NAME_WIDTH);
            }
            case ROMAN_MONTH -> {
                if (month != 0 || year != 0) {
                    padded(pattern, CalendarNames.ROMAN_MONTHS[romanIndex()], isFilled ? 0 : 4);
                }
            }
            case YEAR, ISO_YEAR, YEAR_WITH_COMMA, CENTURY -> year(pattern, isFilled);
            default -> day(pattern, isFilled);
        }
    }

    private int romanIndex() {
        if (month == 0) {
            return year >= 0 ? 0 : 11;
        }
        return month < 0 ? -(month + 1) : 12 - month;
    }

    private void day(DatePattern pattern, boolean isFilled) {
        switch (pattern.field()) {
            case MONTH -> number(month, width(isFilled, 2, month));
            case DAY_OF_YEAR -> number(dayOfYear, isFilled ? 0 : 3);
            case ISO_DAY_OF_YEAR -> {
                var week = IsoWeek.of(year, julianDay);
                number(julianDay - IsoWeek.monday(week.year(), 1) + 1, isFilled ? 0 : 3);
            }
            case DAY -> number(day, isFilled ? 0 : 2);
            case DAY_OF_WEEK -> {
                checkDate();
                out.append(Julian.dayOfWeek(julianDay) + 1);
            }
            case ISO_DAY_OF_WEEK -> {
                checkDate();
                out.append(Math.floorMod(julianDay, 7) + 1);
            }
            case WEEK_OF_YEAR -> number((dayOfYear - 1) / 7 + 1, isFilled ? 0 : 2);
            case ISO_WEEK -> number(IsoWeek.of(year, julianDay).number(), isFilled ? 0 : 2);
            case WEEK_OF_MONTH -> out.append((day - 1) / 7 + 1);
            case QUARTER -> {
                if (month != 0) {
                    out.append((month - 1) / 3 + 1);
                }
            }
            default -> out.append(julianDay);
        }
    }

    private void year(DatePattern pattern, boolean isFilled) {
        if (pattern.field() == Field.CENTURY) {
            int century =
                    isInterval ? year / 100 : year > 0 ? (year - 1) / 100 + 1 : year / 100 - 1;
            number(century, Math.abs(century) > 99 ? 0 : width(isFilled, 2, century));
            return;
        }
        int shown = counted(year);
        if (pattern.field() == Field.YEAR_WITH_COMMA) {
            out.append(shown / 1000).append(',');
            number(shown - shown / 1000 * 1000, 3);
            return;
        }
        if (pattern.field() == Field.ISO_YEAR) {
            shown = counted(IsoWeek.of(year, julianDay).year());
        }
        int digits = pattern.text().length();
        int value = digits == 4 ? shown : shown % (digits == 3 ? 1000 : digits == 2 ? 100 : 10);
        number(value, digits == 1 ? 1 : width(isFilled, digits, counted(year)));
    }

    /// Returns the year as it is displayed: year 0 is 1 BC, year -1 is 2 BC.
    private int counted(int year) {
        return isInterval || year > 0 ? year : 1 - year;
    }

    private boolean isAfternoon() {
        return hour % 24 >= 12;
    }

    private void checkDate() {
        if (isInterval) {
            throw new SqlException(
                            SqlState.INVALID_DATETIME_FORMAT,
                            "invalid format specification for an interval value")
                    .withHint("Intervals are not tied to specific calendar dates.");
        }
    }

    private void name(DatePattern pattern, String text) {
        out.append(
                CalendarNames.cased(
                        text,
                        pattern.letters() == DatePattern.Case.LOWER
                                ? DatePattern.Case.LOWER
                                : DatePattern.Case.CAPITAL));
    }

    private void padded(DatePattern pattern, String name, int width) {
        var text = CalendarNames.cased(name, pattern.letters());
        out.append(text).repeat(' ', Math.max(0, width - text.length()));
    }

    /// Returns the width to pad a number to: 0 with `FM`, else `digits` plus room for a minus sign.
    private static int width(boolean isFilled, int digits, long value) {
        return isFilled ? 0 : value >= 0 ? digits : digits + 1;
    }

    private void number(long value, int width) {
        var digits = Long.toString(Math.abs(value));
        if (value < 0) {
            out.append('-');
        }
        out.repeat('0', Math.max(0, width - digits.length() - (value < 0 ? 1 : 0)));
        out.append(digits);
    }

    private void fraction(int digits) {
        int value = micros;
        for (int i = digits; i < 6; i++) {
            value /= 10;
        }
        number(value, digits);
    }
}
