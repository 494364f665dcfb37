package dev.mainstay.sql.type.calendar;

/// Julian day numbers and the proleptic Gregorian calendar. Year 0 is 1 BC. Day 0 is Monday,
/// November 24th, 4714 BC.
public final class Julian {

    public static final int UNIX_EPOCH = 2_440_588;

    /// 2000-01-01, from which dates and timestamps count.
    public static final int EPOCH = 2_451_545;

    private static final int YEAR_MIN = -4713;
    private static final int MONTH_MIN = 11;
    private static final int YEAR_MAX = 5_874_898;
    private static final int MONTH_MAX = 6;

    private static final int[] DAYS = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};

    private Julian() {}

    /// Returns true if the month is within the range of [#day].
    public static boolean isValid(int year, int month) {
        return (year > YEAR_MIN || (year == YEAR_MIN && month >= MONTH_MIN))
                && (year < YEAR_MAX || (year == YEAR_MAX && month < MONTH_MAX));
    }

    public static boolean isLeap(int year) {
        return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
    }

    public static int daysOfMonth(int year, int month) {
        return month == 2 && isLeap(year) ? 29 : DAYS[month - 1];
    }

    /// Returns the Julian day number. A month beyond December, or a day beyond the end of the
    /// month, carries over.
    public static int day(int year, int month, int day) {
        int m = month + (month > 2 ? 1 : 13);
        int y = year + (month > 2 ? 4800 : 4799);
        int century = y / 100;
        int number = y * 365 - 32_167;
        number += y / 4 - century + century / 4;
        return number + 7834 * m / 256 + day;
    }

    /// Returns the date of a Julian day, packed for [#year], [#month] and [#dayOfMonth].
    public static long date(int number) {
        int julian = number + 32_044;
        int quad = Integer.divideUnsigned(julian, 146_097);
        int extra = Integer.remainderUnsigned(julian, 146_097) * 4 + 3;
        julian += 60 + quad * 3 + extra / 146_097;
        quad = Integer.divideUnsigned(julian, 1461);
        julian = Integer.remainderUnsigned(julian, 1461);
        int y = julian * 4 / 1461;
        julian = (y != 0 ? (julian + 305) % 365 : (julian + 306) % 366) + 123;
        y += quad * 4;
        quad = julian * 2141 / 65_536;
        int day = julian - 7834 * quad / 256;
        int month = (quad + 10) % 12 + 1;
        return ((long) (y - 4800) << 16) | (month << 8) | day;
    }

    public static int year(long date) {
        return (int) (date >> 16);
    }

    public static int month(long date) {
        return (int) (date >> 8) & 0xFF;
    }

    public static int dayOfMonth(long date) {
        return (int) date & 0xFF;
    }

    static int yearOf(long number) {
        return year(date(Math.clamp(number, -1_000, Integer.MAX_VALUE - 40_000)));
    }

    /// Returns the day of the week, where 0 is Sunday.
    public static int dayOfWeek(int number) {
        return Math.floorMod(number + 1, 7);
    }
}
