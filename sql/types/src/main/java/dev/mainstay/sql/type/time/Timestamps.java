package dev.mainstay.sql.type.time;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.Julian;
import org.jspecify.annotations.Nullable;

/// Dates and timestamps as days and microseconds since 2000-01-01. The minimum and maximum values
/// stand for the infinities.
public final class Timestamps {

    public static final long SECOND = 1_000_000;
    public static final long MINUTE = 60 * SECOND;
    public static final long HOUR = 60 * MINUTE;
    public static final long DAY = 24 * HOUR;

    public static final long INFINITY = Long.MAX_VALUE;
    public static final long MINUS_INFINITY = Long.MIN_VALUE;
    public static final int DATE_INFINITY = Integer.MAX_VALUE;
    public static final int DATE_MINUS_INFINITY = Integer.MIN_VALUE;

    /// 1970-01-01 as a timestamp.
    public static final long UNIX_EPOCH = (Julian.UNIX_EPOCH - Julian.EPOCH) * DAY;

    private static final long UNIX_EPOCH_SECONDS = UNIX_EPOCH / SECOND;

    private static final long MIN = -211_813_488_000_000_000L;
    private static final long END = 9_223_371_331_200_000_000L;
    private static final long DAYS_MAX = Long.MAX_VALUE / DAY;
    private static final int DATE_MIN = -Julian.EPOCH;
    private static final int DATE_END = 2_147_483_494 - Julian.EPOCH;

    private Timestamps() {}

    public static boolean isFinite(long timestamp) {
        return timestamp != INFINITY && timestamp != MINUS_INFINITY;
    }

    /// Returns 1 for infinity, -1 for minus infinity, and 0 for a finite timestamp.
    public static int infinitySign(long timestamp) {
        return isFinite(timestamp) ? 0 : Long.signum(timestamp);
    }

    public static boolean isFiniteDate(int date) {
        return date != DATE_INFINITY && date != DATE_MINUS_INFINITY;
    }

    public static boolean isValid(long timestamp) {
        return MIN <= timestamp && timestamp < END;
    }

    public static boolean isValidDate(int date) {
        return DATE_MIN <= date && date < DATE_END;
    }

    public static SqlException outOfRange() {
        return SqlErrors.datetimeOverflow("timestamp out of range");
    }

    public static SqlException dateOutOfRange() {
        return SqlErrors.datetimeOverflow("date out of range");
    }

    /// Returns the timestamp for a finite date and time, or null if it is out of range.
    static @Nullable Long timestamp(DateTimeParts parts, int secondsWest) {
        if (!Julian.isValid(parts.year, parts.month)) {
            return null;
        }
        long days = (long) parts.julianDay() - Julian.EPOCH;
        long time = parts.timeOfDay();
        // Only the first and the last representable day can overflow.
        if (days < DATE_MIN || days > DAYS_MAX) {
            return null;
        }
        long timestamp = days * DAY + time;
        if (days > 0 && timestamp < 0) {
            return null;
        }
        timestamp += secondsWest * SECOND;
        return isValid(timestamp) ? timestamp : null;
    }

    /// Returns the zone's span that contains a timestamptz.
    public static Zone.Span span(Zone zone, long timestamp) {
        return zone.at(unixSeconds(timestamp));
    }

    public static long unixSeconds(long timestamp) {
        return Math.floorDiv(timestamp, SECOND) - UNIX_EPOCH_SECONDS;
    }

    /// Converts a finite timestamptz to the zone's local time.
    public static long toLocal(long timestamp, Zone zone) {
        return timestamp + span(zone, timestamp).offset() * SECOND;
    }

    /// Converts a finite local time to a timestamptz, without a range check.
    public static long fromLocalUnchecked(long local, Zone zone) {
        return local - zone.atLocal(unixSeconds(local)).offset() * SECOND;
    }

    /// Converts a finite local time to a timestamptz. Throws 22008 if it is out of range.
    public static long fromLocal(long local, Zone zone) {
        long timestamp = fromLocalUnchecked(local, zone);
        if (!isValid(timestamp)) {
            throw outOfRange();
        }
        return timestamp;
    }

    /// Returns the timestamp for a day and a time of day. Throws 22008 if it is out of range.
    public static long at(long days, long time) {
        long timestamp = Math.abs(days) > DAYS_MAX ? MINUS_INFINITY : days * DAY + time;
        if (!isValid(timestamp)) {
            throw outOfRange();
        }
        return timestamp;
    }

    /// Returns true if a finite date is within the range of timestamps.
    public static boolean hasTimestamp(int date) {
        return date < END / DAY;
    }

    /// Returns the timestamp of a date's midnight. An infinite date becomes an infinite timestamp.
    public static long ofDate(int date) {
        if (!isFiniteDate(date)) {
            return date == DATE_INFINITY ? INFINITY : MINUS_INFINITY;
        }
        if (!hasTimestamp(date)) {
            throw SqlErrors.datetimeOverflow("date out of range for timestamp");
        }
        return date * DAY;
    }

    /// Returns the date of a timestamp.
    public static int toDate(long timestamp) {
        if (!isFinite(timestamp)) {
            return timestamp == INFINITY ? DATE_INFINITY : DATE_MINUS_INFINITY;
        }
        return (int) Math.floorDiv(timestamp, DAY);
    }
}
