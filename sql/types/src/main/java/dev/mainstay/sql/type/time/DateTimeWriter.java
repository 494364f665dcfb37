package dev.mainstay.sql.type.time;

import dev.mainstay.sql.type.Formats.DateOrder;
import dev.mainstay.sql.type.Formats.DateStyle;
import dev.mainstay.sql.type.calendar.Julian;
import org.jspecify.annotations.Nullable;

/// Writes dates and times in the notations of `DateStyle`.
final class DateTimeWriter {

    private static final String[] DAYS = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
    private static final String[] MONTHS = {
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"
    };

    private static final int ABBREVIATION_MAX = 10;

    private DateTimeWriter() {}

    static void date(StringBuilder out, DateTimeParts parts, DateStyle style, DateOrder order) {
        switch (style) {
            case ISO -> {
                year(out, parts);
                two(out.append('-'), parts.month);
                two(out.append('-'), parts.day);
            }
            case GERMAN -> dayAndMonth(out, parts, '.', true);
            case SQL -> dayAndMonth(out, parts, '/', order == DateOrder.DMY);
            case POSTGRES -> dayAndMonth(out, parts, '-', order == DateOrder.DMY);
        }
        era(out, parts);
    }

    private static void dayAndMonth(
            StringBuilder out, DateTimeParts parts, char separator, boolean isDayFirst) {
        two(out, isDayFirst ? parts.day : parts.month).append(separator);
        two(out, isDayFirst ? parts.month : parts.day).append(separator);
        year(out, parts);
    }

    static void time(StringBuilder out, DateTimeParts parts) {
        two(out, parts.hour);
        two(out.append(':'), parts.minute);
        seconds(out.append(':'), parts.second, parts.micros, true);
    }

    /// Writes a timestamp, with its zone unless `zone` is null.
    static void dateTime(
            StringBuilder out,
            DateTimeParts parts,
            @Nullable ZoneText zone,
            DateStyle style,
            DateOrder order) {
        switch (style) {
            case ISO -> {
                year(out, parts);
                two(out.append('-'), parts.month);
                two(out.append('-'), parts.day);
                time(out.append(' '), parts);
                if (zone != null) {
                    offset(out, zone.offset, false);
                }
            }
            case SQL, GERMAN -> {
                boolean isDayFirst = style == DateStyle.GERMAN || order == DateOrder.DMY;
                dayAndMonth(out, parts, style == DateStyle.SQL ? '/' : '.', isDayFirst);
                time(out.append(' '), parts);
                if (zone != null) {
                    zone.append(out, false);
                }
            }
            case POSTGRES -> {
                out.append(DAYS[Julian.dayOfWeek(parts.julianDay())]).append(' ');
                if (order == DateOrder.DMY) {
                    two(out, parts.day).append(' ').append(MONTHS[parts.month - 1]);
                } else {
                    two(out.append(MONTHS[parts.month - 1]).append(' '), parts.day);
                }
                time(out.append(' '), parts);
                year(out.append(' '), parts);
                if (zone != null) {
                    zone.append(out, true);
                }
            }
        }
        era(out, parts);
    }

    /// An offset in seconds east of UTC, and its abbreviation.
    record ZoneText(int offset, String abbreviation) {

        private void append(StringBuilder out, boolean isSpaced) {
            if (isNumeric()) {
                DateTimeWriter.offset(isSpaced ? out.append(' ') : out, offset, false);
                return;
            }
            int length = Math.min(abbreviation.length(), ABBREVIATION_MAX);
            out.append(' ').append(abbreviation, 0, length);
        }

        private boolean isNumeric() {
            return abbreviation.isEmpty();
        }
    }

    private static void era(StringBuilder out, DateTimeParts parts) {
        if (parts.year <= 0) {
            out.append(" BC");
        }
    }

    private static void year(StringBuilder out, DateTimeParts parts) {
        int year = parts.year > 0 ? parts.year : 1 - parts.year;
        if (year < 1000) {
            out.append(year < 10 ? "000" : year < 100 ? "00" : "0");
        }
        out.append(year);
    }

    static StringBuilder two(StringBuilder out, int number) {
        return out.append((char) ('0' + number / 10)).append((char) ('0' + number % 10));
    }

    /// Writes seconds with as many fractional digits as needed. The signs of both arguments are
    /// ignored.
    static void seconds(StringBuilder out, int second, int micros, boolean isPadded) {
        int whole = Math.abs(second);
        if (isPadded) {
            two(out, whole);
        } else {
            out.append(whole);
        }
        int rest = Math.abs(micros);
        if (rest == 0) {
            return;
        }
        out.append('.');
        for (int unit = 100_000; rest > 0; unit /= 10) {
            out.append((char) ('0' + rest / unit));
            rest %= unit;
        }
    }

    /// @param offset in seconds east of UTC
    /// @param hasMinutes whether minutes are written even if they are 0
    static void offset(StringBuilder out, int offset, boolean hasMinutes) {
        int seconds = Math.abs(offset);
        int hours = seconds / 3600;
        // AT TIME ZONE can give a timetz an offset of 100 hours or more.
        out.append(offset < 0 ? '-' : '+').append(hours < 10 ? "0" : "").append(hours);
        if (seconds % 3600 != 0 || hasMinutes) {
            two(out.append(':'), seconds / 60 % 60);
        }
        if (seconds % 60 != 0) {
            two(out.append(':'), seconds % 60);
        }
    }
}
