package dev.mainstay.sql.type.time;

import static dev.mainstay.sql.type.Ascii.isDigit;
import static dev.mainstay.sql.type.Ascii.isLetter;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Formats.DateOrder;
import dev.mainstay.sql.type.calendar.Julian;

/// Decides which field each number of a date or time is, from its position, its length and the
/// fields that are already known.
final class DateReader {

    static final int YEAR = 1;
    static final int MONTH = 2;
    static final int DAY = 4;
    static final int DATE = YEAR | MONTH | DAY;
    static final int HOUR = 8;
    static final int MINUTE = 16;
    static final int SECOND = 32;
    static final int FRACTION = 64;
    static final int SECONDS = SECOND | FRACTION;
    static final int TIME = HOUR | MINUTE | SECONDS;
    static final int ZONE = 128;
    static final int DAY_OF_YEAR = 256;
    static final int SUMMER = 512;
    static final int AM_PM = 1024;
    static final int ERA = 2048;
    static final int DAY_OF_WEEK = 4096;
    static final int SUMMER_ZONE = 8192;
    static final int SPECIAL = 16_384;

    private static final int LAST_DAY_OF_YEAR = 366;

    /// A result of [#part] that is not a field: the number read as the year was really the day.
    private static final int SWAPPED = -1;

    final DateTimeParts parts = new DateTimeParts();
    private final DateOrder order;
    private boolean hasShortYear;

    DateReader(DateOrder order) {
        this.order = order;
    }

    /// Reads `2024-01-31` or `31-jan-2024`, and returns the fields that it found.
    int date(String text, int known) {
        var pieces = pieces(text);
        int found = 0;
        boolean hasMonthName = false;
        for (int i = 0; i < pieces.length; i++) {
            if (!pieces[i].isEmpty() && isLetter(pieces[i].charAt(0))) {
                var word = DateTimeKeywords.ofDate(pieces[i]);
                pieces[i] = "";
                if (word != null && word.role() == DateTimeKeywords.Role.IGNORED) {
                    continue;
                }
                if (word == null || word.role() != DateTimeKeywords.Role.MONTH) {
                    throw DateTimeParseError.format();
                }
                parts.month = word.number();
                hasMonthName = true;
                found |= once(known | found, MONTH);
            }
        }
        for (var piece : pieces) {
            if (!piece.isEmpty()) {
                int part = number(piece, hasMonthName, known | found);
                found |= once(known | found, part);
            }
        }
        if (((known | found) & ~(DAY_OF_YEAR | ZONE)) != DATE) {
            throw DateTimeParseError.format();
        }
        return found;
    }

    static int once(int known, int found) {
        if ((known & found) != 0) {
            throw DateTimeParseError.format();
        }
        return found;
    }

    /// Splits the text into runs of digits or of letters. The character after each run is dropped.
    private static String[] pieces(String text) {
        var pieces = new CheckedList<String>(3);
        int at = 0;
        while (at < text.length()) {
            while (at < text.length() && !isDigit(text.charAt(at)) && !isLetter(text.charAt(at))) {
                at++;
            }
            if (at == text.length()) {
                throw DateTimeParseError.format();
            }
            int from = at;
            boolean isNumber = isDigit(text.charAt(at));
            while (at < text.length()
                    && (isNumber ? isDigit(text.charAt(at)) : isLetter(text.charAt(at)))) {
                at++;
            }
            pieces.add(text.substring(from, at));
            at++;
        }
        return pieces.toArray(String[]::new);
    }

    /// Reads a lone number as a date field or, once the date is complete, as a time without colons.
    int number(String text, boolean hasMonthName, int known) {
        int digits = Ascii.skipDigits(text, 0);
        int value = integer(text, 0, digits);
        if (digits == 0) {
            throw DateTimeParseError.format();
        }
        if (digits < text.length()) {
            if (text.charAt(digits) != '.') {
                throw DateTimeParseError.format();
            }
            if (digits > 2) {
                return run(text, known | DATE);
            }
            parts.micros = fraction(text, digits);
        }
        int length = text.length();
        if (length == 3 && (known & DATE) == YEAR && value >= 1 && value <= LAST_DAY_OF_YEAR) {
            parts.dayOfYear = value;
            return DAY_OF_YEAR | MONTH | DAY;
        }
        int part = part(length, hasMonthName, known & DATE);
        if (part == DATE) {
            return run(text, known);
        }
        if (part == SWAPPED) {
            // The first number was taken for the year; it was the day.
            parts.day = parts.year;
            parts.year = value;
            hasShortYear = false;
            return DAY;
        }
        set(part, value);
        if (part == YEAR) {
            hasShortYear = length <= 2;
        }
        return part;
    }

    /// Returns the date field that the next number fills, or [#DATE] if the date is complete.
    private int part(int length, boolean hasMonthName, int known) {
        boolean isYear = length >= 3 || order == DateOrder.YMD;
        return switch (known) {
            case 0 -> isYear ? YEAR : order == DateOrder.DMY ? DAY : MONTH;
            case YEAR -> MONTH;
            case MONTH -> hasMonthName && isYear ? YEAR : DAY;
            case YEAR | MONTH -> hasMonthName && length >= 3 && hasShortYear ? SWAPPED : DAY;
            case DAY -> MONTH;
            case MONTH | DAY -> YEAR;
            case DATE -> DATE;
            default -> throw DateTimeParseError.format();
        };
    }

    void set(int part, int value) {
        switch (part) {
            case YEAR -> parts.year = value;
            case MONTH -> parts.month = value;
            case DAY -> parts.day = value;
            case HOUR -> parts.hour = value;
            case MINUTE -> parts.minute = value;
            default -> parts.second = value;
        }
    }

    /// Reads digits without separators: `yymmdd`, `yyyymmdd`, `hhmmss` or `hhmm`.
    int run(String text, int known) {
        int length = text.indexOf('.');
        if (length >= 0) {
            parts.micros = length + 1 == text.length() ? 0 : fraction(text, length);
        } else {
            length = text.length();
            if ((known & DATE) != DATE && length >= 6) {
                parts.day = wrapped(text, length - 2, length);
                parts.month = wrapped(text, length - 4, length - 2);
                parts.year = wrapped(text, 0, length - 4);
                hasShortYear |= length == 6;
                return DATE;
            }
        }
        if ((known & TIME) != TIME && (length == 6 || length == 4)) {
            parts.hour = integer(text, 0, 2);
            parts.minute = integer(text, 2, 4);
            parts.second = length == 6 ? integer(text, 4, 6) : 0;
            return TIME;
        }
        throw DateTimeParseError.format();
    }

    /// Checks the date once all of it is known, and brings the year into its final form.
    void validate(int known, boolean isJulian, boolean isBc) {
        if ((known & YEAR) != 0 && !isJulian) {
            validateYear(isBc);
        }
        if ((known & DAY_OF_YEAR) != 0) {
            parts.date(Julian.day(parts.year, 1, 1) + parts.dayOfYear - 1);
        }
        if ((known & MONTH) != 0 && (parts.month < 1 || parts.month > 12)) {
            throw DateTimeParseError.monthDay();
        }
        if ((known & DAY) != 0 && (parts.day < 1 || parts.day > 31)) {
            throw DateTimeParseError.monthDay();
        }
        if ((known & DATE) == DATE && parts.day > Julian.daysOfMonth(parts.year, parts.month)) {
            throw DateTimeParseError.overflow();
        }
    }

    private void validateYear(boolean isBc) {
        if (isBc) {
            if (parts.year <= 0) {
                throw DateTimeParseError.overflow();
            }
            parts.year = 1 - parts.year;
        } else if (hasShortYear) {
            parts.year += parts.year < 70 ? 2000 : parts.year < 100 ? 1900 : 0;
        } else if (parts.year <= 0) {
            throw DateTimeParseError.overflow();
        }
    }

    /// Parses a range that holds only digits. An empty range is 0.
    static int integer(String text, int from, int to) {
        long value = 0;
        for (int i = from; i < to; i++) {
            value = value * 10 + text.charAt(i) - '0';
            if (value > Integer.MAX_VALUE) {
                throw DateTimeParseError.overflow();
            }
        }
        return (int) value;
    }

    /// Parses digits like C's `atoi`: a value that overflows keeps only its low 32 bits, and is no
    /// error here.
    private static int wrapped(String text, int from, int to) {
        long value = 0;
        for (int i = from; i < to; i++) {
            int digit = text.charAt(i) - '0';
            value = value > (Long.MAX_VALUE - digit) / 10 ? Long.MAX_VALUE : value * 10 + digit;
        }
        return (int) value;
    }

    /// Returns, in microseconds, the fraction that runs from the point at `at` to the end of the
    /// text.
    static int fraction(String text, int at) {
        return (int) Math.rint(NumberPrefixes.fraction(text, at) * 1_000_000);
    }
}
