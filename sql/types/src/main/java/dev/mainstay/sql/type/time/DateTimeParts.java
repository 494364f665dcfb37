package dev.mainstay.sql.type.time;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.calendar.Julian;

/// The broken-down fields of a date and time, like C's `struct tm`. Year 0 is 1 BC.
public final class DateTimeParts {

    public int year;
    public int month;
    public int day;
    public int dayOfYear;
    public int hour;
    public int minute;
    public int second;
    public int micros;

    /// Sets the date.
    public void date(int julianDay) {
        long date = Julian.date(julianDay);
        year = Julian.year(date);
        month = Julian.month(date);
        day = Julian.dayOfMonth(date);
    }

    /// Sets the time.
    public void time(int hour, int minute, int second, int micros) {
        this.hour = hour;
        this.minute = minute;
        this.second = second;
        this.micros = micros;
    }

    /// @param micros since midnight
    public void time(long micros) {
        int seconds = (int) (micros / 1_000_000);
        time(
                seconds / 3600,
                seconds / 60 % 60,
                seconds % 60,
                (int) (micros - seconds * 1_000_000L));
    }

    /// Takes a timestamp apart, in microseconds since 2000-01-01.
    public static DateTimeParts of(long timestamp) {
        var parts = new DateTimeParts();
        long days = Math.floorDiv(timestamp, Timestamps.DAY);
        parts.date((int) days + Julian.EPOCH);
        parts.time(timestamp - days * Timestamps.DAY);
        return parts;
    }

    public int julianDay() {
        return Julian.day(year, month, day);
    }

    /// Returns the microseconds since midnight.
    public long timeOfDay() {
        return ((hour * 60L + minute) * 60 + second) * 1_000_000 + micros;
    }

    /// Returns the seconds since 1970, reading the fields as UTC.
    public long localSeconds() {
        return ((long) julianDay() - Julian.UNIX_EPOCH) * 86_400
                + (hour * 60L + minute) * 60
                + second;
    }

    public boolean isTimeTooLate() {
        return hour < 0
                || hour > 24
                || minute < 0
                || minute > 59
                || second < 0
                || second > 60
                || micros < 0
                || micros > 1_000_000
                || timeOfDay() > Timestamps.DAY;
    }

    /// @param text the input, for the error message
    public int toDate(String text) {
        if (Julian.isValid(year, month)) {
            int date = julianDay() - Julian.EPOCH;
            if (Timestamps.isValidDate(date)) {
                return date;
            }
        }
        throw SqlErrors.datetimeOverflow("date out of range: \"" + text + "\"");
    }
}
