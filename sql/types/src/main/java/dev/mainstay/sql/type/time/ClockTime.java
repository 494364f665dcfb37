package dev.mainstay.sql.type.time;

import static dev.mainstay.sql.type.time.DateReader.integer;

import dev.mainstay.sql.type.Ascii;

/// A time written with colons. The caller checks the range of the hour.
record ClockTime(long hour, int minute, int second, int micros) {

    /// @param isMinuteToSecond true if a time of two fields means minutes and seconds
    static ClockTime parse(String text, boolean isMinuteToSecond) {
        int end = Ascii.skipDigits(text, 0);
        long hour = hour(text, end);
        if (end == text.length() || text.charAt(end) != ':') {
            throw DateTimeParseError.format();
        }
        int from = end + 1;
        end = Ascii.skipDigits(text, from);
        int minute = integer(text, from, end);
        if (end == text.length()) {
            return isMinuteToSecond ? shifted(hour, minute, 0) : checked(hour, minute, 0, 0);
        }
        if (text.charAt(end) == '.') {
            return shifted(hour, minute, DateReader.fraction(text, end));
        }
        from = end + 1;
        end = Ascii.skipDigits(text, from);
        int second = integer(text, from, end);
        if (end < text.length() && text.charAt(end) != '.') {
            throw DateTimeParseError.format();
        }
        int micros = end < text.length() ? DateReader.fraction(text, end) : 0;
        return checked(hour, minute, second, micros);
    }

    private static long hour(String text, int end) {
        long value = 0;
        for (int i = 0; i < end; i++) {
            int digit = text.charAt(i) - '0';
            if (value > (Long.MAX_VALUE - digit) / 10) {
                throw DateTimeParseError.overflow();
            }
            value = value * 10 + digit;
        }
        return value;
    }

    private static ClockTime shifted(long minute, int second, int micros) {
        if (minute > Integer.MAX_VALUE) {
            throw DateTimeParseError.overflow();
        }
        return checked(0, (int) minute, second, micros);
    }

    private static ClockTime checked(long hour, int minute, int second, int micros) {
        if (minute > 59 || second > 60 || micros > 1_000_000) {
            throw DateTimeParseError.overflow();
        }
        return new ClockTime(hour, minute, second, micros);
    }
}
