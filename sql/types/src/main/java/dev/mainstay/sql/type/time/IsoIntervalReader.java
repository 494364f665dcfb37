package dev.mainstay.sql.type.time;

import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.time.DateTimeKeywords.Unit;

/// Reads ISO 8601's intervals: `P1Y2M3DT4H5M6S`, `P0001-02-03T04:05:06` and `P00010203T040506`.
final class IsoIntervalReader {

    private static final double MAX = 1e15;

    private final String text;
    private final IntervalSum sum = new IntervalSum();
    private int at = 1;

    /// The number read last.
    private long value;

    private double fraction;
    private int width;

    private IsoIntervalReader(String text) {
        this.text = text;
    }

    static IntervalSum read(String text) {
        if (text.length() < 2 || text.charAt(0) != 'P') {
            throw DateTimeParseError.format();
        }
        var reader = new IsoIntervalReader(text);
        reader.read();
        return reader.sum;
    }

    private void read() {
        boolean isTime = false;
        boolean isFirst = true;
        while (at < text.length()) {
            if (text.charAt(at) == 'T') {
                isTime = true;
                isFirst = true;
                at++;
                continue;
            }
            number();
            char unit = next();
            var known = isTime ? timeUnit(unit) : dateUnit(unit);
            if (known != Unit.NONE) {
                sum.add(known, value, fraction);
                isFirst = false;
                continue;
            }
            if (isTime ? unit != '\0' && unit != ':' : unit != '\0' && unit != '-' && unit != 'T') {
                throw DateTimeParseError.format();
            }
            if (isTime) {
                timeWithoutUnits(unit, isFirst);
                return;
            }
            dateWithoutUnits(unit, isFirst);
            isTime = true;
            isFirst = true;
        }
    }

    private char next() {
        return at < text.length() ? text.charAt(at++) : '\0';
    }

    private static Unit dateUnit(char letter) {
        return switch (letter) {
            case 'Y' -> Unit.YEAR;
            case 'M' -> Unit.MONTH;
            case 'W' -> Unit.WEEK;
            case 'D' -> Unit.DAY;
            default -> Unit.NONE;
        };
    }

    private static Unit timeUnit(char letter) {
        return switch (letter) {
            case 'H' -> Unit.HOUR;
            case 'M' -> Unit.MINUTE;
            case 'S' -> Unit.SECOND;
            default -> Unit.NONE;
        };
    }

    /// Leaves the text's end or what follows the T as the rest.
    private void dateWithoutUnits(char after, boolean isFirst) {
        if (after != '-' && width == 8 && isFirst) {
            sum.add(Unit.YEAR, value / 10_000, 0);
            sum.add(Unit.MONTH, value / 100 % 100, 0);
            sum.add(Unit.DAY, value % 100, fraction);
            return;
        }
        if (!isFirst) {
            throw DateTimeParseError.format();
        }
        sum.add(Unit.YEAR, value, fraction);
        if (after != '-') {
            return;
        }
        number();
        sum.add(Unit.MONTH, value, fraction);
        char next = next();
        if (next == '-') {
            number();
            sum.add(Unit.DAY, value, fraction);
            next = next();
        }
        if (next != '\0' && next != 'T') {
            throw DateTimeParseError.format();
        }
    }

    private void timeWithoutUnits(char after, boolean isFirst) {
        if (after == '\0' && width == 6 && isFirst) {
            sum.add(Unit.HOUR, value / 10_000, 0);
            sum.add(Unit.MINUTE, value / 100 % 100, 0);
            sum.add(Unit.SECOND, value % 100, 0);
            sum.add(Unit.MICROSECOND, 0, fraction);
            return;
        }
        if (!isFirst) {
            throw DateTimeParseError.format();
        }
        sum.add(Unit.HOUR, value, fraction);
        if (after == '\0') {
            return;
        }
        number();
        sum.add(Unit.MINUTE, value, fraction);
        char next = next();
        if (next == ':') {
            number();
            sum.add(Unit.SECOND, value, fraction);
            next = next();
        }
        if (next != '\0') {
            throw DateTimeParseError.format();
        }
    }

    private void number() {
        int end = NumberPrefixes.floatEnd(text, at);
        if (end == at) {
            throw DateTimeParseError.format();
        }
        double number = Double.parseDouble(text.substring(at, end));
        if (number < -MAX || number > MAX) {
            throw DateTimeParseError.overflow();
        }
        value = (long) number;
        fraction = number - value;
        int from = text.charAt(at) == '-' ? at + 1 : at;
        width = Ascii.skipDigits(text, from) - from;
        at = end;
    }
}
