package dev.mainstay.sql.function.time;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.calendar.Julian;
import dev.mainstay.sql.type.time.DateTimeParts;
import dev.mainstay.sql.type.time.Timestamps;

/// Arithmetic of intervals.
public final class IntervalArithmetic {

    private static final int MONTH_DAYS = 30;
    private static final int YEAR_MONTHS = 12;
    private static final long DAY_SECONDS = 86_400;

    private IntervalArithmetic() {}

    static SqlException outOfRange() {
        return SqlErrors.datetimeOverflow("interval out of range");
    }

    public static Interval negate(Interval a) {
        return subtract(new Interval(0, 0, 0), a);
    }

    /// Returns the sum of two terms, one or both of which are infinite with these signs.
    static Interval infiniteSum(int a, int b) {
        if (a + b == 0) {
            throw outOfRange();
        }
        return Interval.infinite(a + b > 0);
    }

    public static Interval add(Interval a, Interval b) {
        if (!a.isFinite() || !b.isFinite()) {
            return infiniteSum(a.infinitySign(), b.infinitySign());
        }
        long micros = a.micros() + b.micros();
        if (((a.micros() ^ micros) & (b.micros() ^ micros)) < 0) {
            throw outOfRange();
        }
        return new Interval(
                narrow((long) a.months() + b.months()), narrow((long) a.days() + b.days()), micros);
    }

    public static Interval subtract(Interval a, Interval b) {
        if (!a.isFinite() || !b.isFinite()) {
            return infiniteSum(a.infinitySign(), -b.infinitySign());
        }
        return new Interval(
                narrow((long) a.months() - b.months()),
                narrow((long) a.days() - b.days()),
                subtract(a.micros(), b.micros()));
    }

    private static long subtract(long a, long b) {
        long difference = a - b;
        if (((a ^ b) & (a ^ difference)) < 0) {
            throw outOfRange();
        }
        return difference;
    }

    private static int narrow(long value) {
        if (value != (int) value) {
            throw outOfRange();
        }
        return (int) value;
    }

    private static int narrow(double value) {
        if (Double.isNaN(value) || value > Integer.MAX_VALUE || value < Integer.MIN_VALUE) {
            throw outOfRange();
        }
        return (int) value;
    }

    static Interval multiply(Interval a, double factor) {
        if (!a.isFinite() || Double.isInfinite(factor)) {
            int sign = Types.get(Oids.INTERVAL).codec().compare(a, new Interval(0, 0, 0));
            // Zero or NaN as a factor gives no sign.
            return infiniteSum(Integer.signum(sign) * (int) Math.signum(factor), 0);
        }
        return scale(a.months() * factor, a.days() * factor, a.micros() * factor);
    }

    public static Interval divide(Interval a, double divisor) {
        if (divisor == 0) {
            throw ValueErrors.divisionByZero();
        }
        if (!a.isFinite()) {
            return multiply(a, Double.isInfinite(divisor) ? 0 : divisor);
        }
        return scale(a.months() / divisor, a.days() / divisor, a.micros() / divisor);
    }

    /// Builds an interval from fractional fields. Fractions of months spill into days, and
    /// fractions of days into the time.
    private static Interval scale(double exactMonths, double exactDays, double time) {
        int months = narrow(exactMonths);
        int days = narrow(exactDays);
        double daysLeft = round((exactMonths - months) * MONTH_DAYS);
        double secondsLeft = round((exactDays - days + daysLeft - (int) daysLeft) * DAY_SECONDS);
        if (Math.abs(secondsLeft) >= DAY_SECONDS) {
            days += (int) (secondsLeft / DAY_SECONDS);
            secondsLeft %= DAY_SECONDS;
        }
        days += (int) daysLeft;
        double micros = Math.rint(time + secondsLeft * Timestamps.SECOND);
        if (Double.isNaN(micros) || micros < Long.MIN_VALUE || micros >= -(double) Long.MIN_VALUE) {
            throw outOfRange();
        }
        return new Interval(months, days, (long) micros);
    }

    /// Rounds to six decimal places, so that floating-point error does not spoil a whole number.
    private static double round(double value) {
        return Math.rint(value * 1_000_000) / 1_000_000;
    }

    static Interval justifyHours(Interval a) {
        if (!a.isFinite()) {
            return a;
        }
        long wholeDays = a.micros() / Timestamps.DAY;
        return alignTime(
                a.months(), narrow(a.days() + wholeDays), a.micros() - wholeDays * Timestamps.DAY);
    }

    /// Builds an interval, borrowing one day if the days and the time have different signs.
    private static Interval alignTime(int months, int days, long micros) {
        if (days > 0 && micros < 0) {
            return new Interval(months, days - 1, micros + Timestamps.DAY);
        }
        if (days < 0 && micros > 0) {
            return new Interval(months, days + 1, micros - Timestamps.DAY);
        }
        return new Interval(months, days, micros);
    }

    static Interval justifyDays(Interval a) {
        if (!a.isFinite()) {
            return a;
        }
        int wholeMonths = a.days() / MONTH_DAYS;
        int days = a.days() - wholeMonths * MONTH_DAYS;
        int months = narrow((long) a.months() + wholeMonths);
        if (months > 0 && days < 0) {
            days += MONTH_DAYS;
            months--;
        } else if (months < 0 && days > 0) {
            days -= MONTH_DAYS;
            months++;
        }
        return new Interval(months, days, a.micros());
    }

    static Interval justify(Interval a) {
        if (!a.isFinite()) {
            return a;
        }
        long wholeDays = a.micros() / Timestamps.DAY;
        long micros = a.micros() - wholeDays * Timestamps.DAY;
        long allDays = a.days() + wholeDays;
        int days = (int) (allDays % MONTH_DAYS);
        int months = narrow(a.months() + allDays / MONTH_DAYS);
        if (months > 0 && (days < 0 || (days == 0 && micros < 0))) {
            days += MONTH_DAYS;
            months--;
        } else if (months < 0 && (days > 0 || (days == 0 && micros > 0))) {
            days -= MONTH_DAYS;
            months++;
        }
        return alignTime(months, days, micros);
    }

    /// Implements `age`: subtracts field by field, so that years and months follow the calendar. As
    /// in PostgreSQL 15, `infinity` counts as a day in the year 294277, because partition keys and
    /// generated columns have stored such ages.
    static Interval age(long a, long b) {
        if (a == Timestamps.MINUS_INFINITY || b == Timestamps.MINUS_INFINITY) {
            return infiniteSum(Timestamps.infinitySign(a), -Timestamps.infinitySign(b));
        }
        boolean isNegative = a < b;
        var later = DateTimeParts.of(isNegative ? b : a);
        var earlier = DateTimeParts.of(isNegative ? a : b);
        long micros = later.timeOfDay() - earlier.timeOfDay();
        int days = later.day - earlier.day;
        int months = later.month - earlier.month;
        int years = later.year - earlier.year;
        if (micros < 0) {
            micros += Timestamps.DAY;
            days--;
        }
        while (days < 0) {
            days += Julian.daysOfMonth(earlier.year, earlier.month);
            months--;
        }
        while (months < 0) {
            months += YEAR_MONTHS;
            years--;
        }
        int sign = isNegative ? -1 : 1;
        return new Interval(sign * (years * YEAR_MONTHS + months), sign * days, sign * micros);
    }
}
