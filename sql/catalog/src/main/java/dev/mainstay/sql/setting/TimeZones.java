package dev.mainstay.sql.setting;

import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.Zones;
import java.time.DateTimeException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The time zones that `TimeZone` may be set to: names of the tz database in any case, hours east
/// of Greenwich, and POSIX forms such as `<+05>-05`, whose sign counts westwards.
public final class TimeZones {

    private static final int OFFSET_HOURS_MAX = 168;

    private TimeZones() {}

    /// Returns the zone's name as SHOW prints it, or null if there is no such zone. Throws
    /// [DateTimeException] for an invalid offset.
    static @Nullable String canonical(String text) {
        if (text.regionMatches(true, 0, "interval", 0, "interval".length())) {
            return ofInterval(text.substring("interval".length()).strip());
        }
        try {
            double hours = Double.parseDouble(text);
            if (Math.abs(hours) > OFFSET_HOURS_MAX) {
                throw new DateTimeException("UTC timezone offset is out of range.");
            }
            return ofSeconds((int) Math.rint(hours * 3600));
        } catch (NumberFormatException e) {
            var zone = Zones.find(text);
            return zone == null ? null : zone.name();
        }
    }

    /// SQL's `SET TIME ZONE INTERVAL '-08:00' HOUR TO MINUTE`.
    private static @Nullable String ofInterval(String quoted) {
        if (quoted.length() < 2 || quoted.charAt(0) != '\'' || !quoted.endsWith("'")) {
            return null;
        }
        var text = quoted.substring(1, quoted.length() - 1);
        var value = (Interval) Types.get(Oids.INTERVAL).codec().parse(text, -1, Formats.DEFAULT);
        if (value.months() != 0 || value.days() != 0) {
            var unit = value.months() != 0 ? "months" : "days";
            throw new DateTimeException("Cannot specify " + unit + " in time zone interval.");
        }
        return ofSeconds((int) (value.micros() / 1_000_000));
    }

    /// Returns PostgreSQL's name for the zone that is `east` seconds east of UTC.
    static String ofSeconds(int east) {
        return Zones.ofOffset(east).name();
    }

    /// Returns the zone for a name that [#canonical] returned.
    public static Zone zone(String canonical) {
        return Objects.requireNonNullElse(Zones.find(canonical), Zone.UTC);
    }
}
