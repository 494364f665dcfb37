package dev.mainstay.sql.function.time;

import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.Julian;
import dev.mainstay.sql.type.time.DateTimeParts;
import dev.mainstay.sql.type.time.Timestamps;
import java.util.Locale;

/// Formats the result of `timeofday`, such as `Wed Feb 26 10:09:08.123456 2020 CET`.
final class TimeOfDay {

    private static final String DAYS = "SunMonTueWedThuFriSat";
    private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";

    private TimeOfDay() {}

    static String format(long timestamp, Zone zone) {
        var span = Timestamps.span(zone, timestamp);
        var parts = DateTimeParts.of(timestamp + span.offset() * Timestamps.SECOND);
        return String.format(
                Locale.ROOT,
                "%s %s %02d %02d:%02d:%02d.%06d %04d %s",
                letters(DAYS, Julian.dayOfWeek(parts.julianDay())),
                letters(MONTHS, parts.month - 1),
                parts.day,
                parts.hour,
                parts.minute,
                parts.second,
                parts.micros,
                parts.year,
                span.abbreviation());
    }

    private static String letters(String names, int index) {
        return names.substring(index * 3, index * 3 + 3);
    }
}
