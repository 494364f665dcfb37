package dev.mainstay.sql.type.time;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.time.DateTimeKeywords.Unit;

/// Accumulates the fields of an interval. A fraction of a unit spills into smaller units, counting
/// 30 days per month and 24 hours per day.
final class IntervalSum {

    private static final int MONTHS = 12;
    private static final int DAYS = 30;

    long micros;
    private int days;
    private int months;
    private int years;

    /// Adds `value + fraction` of a unit.
    ///
    /// @param fraction between -1 and 1
    void add(Unit unit, long value, double fraction) {
        switch (unit) {
            case MICROSECOND -> time(value, fraction, 1);
            case MILLISECOND -> time(value, fraction, 1000);
            case SECOND -> time(value, fraction, Timestamps.SECOND);
            case MINUTE -> time(value, fraction, Timestamps.MINUTE);
            case HOUR -> time(value, fraction, Timestamps.HOUR);
            case DAY -> {
                days = add(days, value, 1);
                time(0, fraction, Timestamps.DAY);
            }
            case WEEK -> {
                days = add(days, value, 7);
                partOfDays(fraction * 7);
            }
            case MONTH -> {
                months = add(months, value, 1);
                partOfDays(fraction * DAYS);
            }
            case YEAR -> years(value, fraction, 1);
            case DECADE -> years(value, fraction, 10);
            case CENTURY -> years(value, fraction, 100);
            case MILLENNIUM -> years(value, fraction, 1000);
            default -> throw DateTimeParseError.format();
        }
    }

    private void time(long value, double fraction, long scale) {
        micros = add(micros, multiply(value, scale));
        if (fraction != 0) {
            double part = fraction * scale;
            long whole = (long) part;
            double rest = part - whole;
            micros = add(micros, whole + (rest > 0.5 ? 1 : rest < -0.5 ? -1 : 0));
        }
    }

    private void partOfDays(double part) {
        if (part != 0) {
            int whole = (int) part;
            days = add(days, whole, 1);
            time(0, part - whole, Timestamps.DAY);
        }
    }

    private void years(long value, double fraction, int scale) {
        years = add(years, value, scale);
        months = add(months, (int) Math.rint(fraction * scale * MONTHS), 1);
    }

    void negate() {
        if (micros == Long.MIN_VALUE
                || days == Integer.MIN_VALUE
                || months == Integer.MIN_VALUE
                || years == Integer.MIN_VALUE) {
            throw DateTimeParseError.overflow();
        }
        micros = -micros;
        days = -days;
        months = -months;
        years = -years;
    }

    Interval interval() {
        long total = (long) years * MONTHS + months;
        if (total != (int) total) {
            throw SqlErrors.datetimeOverflow("interval out of range");
        }
        return new Interval((int) total, days, micros);
    }

    private static int add(int sum, long value, int scale) {
        long result = sum + value * scale;
        if (value != (int) value || result != (int) result) {
            throw DateTimeParseError.overflow();
        }
        return (int) result;
    }

    static long add(long a, long b) {
        long sum = a + b;
        if (((a ^ sum) & (b ^ sum)) < 0) {
            throw DateTimeParseError.overflow();
        }
        return sum;
    }

    static long multiply(long a, long b) {
        long high = Math.multiplyHigh(a, b);
        long low = a * b;
        if (high != low >> 63) {
            throw DateTimeParseError.overflow();
        }
        return low;
    }

    /// Parses a range that holds only digits.
    static long parse(String text, int from, int to, boolean isNegative) {
        long value = 0;
        for (int i = from; i < to; i++) {
            int digit = text.charAt(i) - '0';
            value = add(multiply(value, 10), isNegative ? -digit : digit);
        }
        return value;
    }
}
