package dev.mainstay.sql.function.format;

import dev.mainstay.sql.function.format.DateTemplate.Kind;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.calendar.Julian;
import dev.mainstay.sql.type.time.SecondsPrecision;
import dev.mainstay.sql.type.time.Timestamps;

/// A date or time parsed by the SQL standard's rules, as in jsonpath's `datetime()`. The template
/// also determines the type.
///
/// @param type date, time, timetz, timestamp or timestamptz
/// @param offset in seconds east of UTC, if the type has one
public record StandardDateTime(int type, Object value, int offset) {

    private static final String SEPARATORS = "-./,':; ";

    public static StandardDateTime parse(String text, String template) {
        boolean hasDate = false;
        boolean hasTime = false;
        boolean hasZone = false;
        for (var node : DateTemplate.of(template).nodes()) {
            var pattern = node.pattern();
            if (pattern == null) {
                if (node.kind() != Kind.TEXT && SEPARATORS.indexOf(node.text()) < 0) {
                    throw ScanErrors.invalid(
                            "invalid datetime format separator: \"" + node.text() + "\"");
                }
                continue;
            }
            switch (pattern.field()) {
                case ZONE, OFFSET, ZONE_HOUR, ZONE_MINUTE -> hasZone = true;
                case AM,
                        AM_DOTTED,
                        HOUR12,
                        HOUR24,
                        MINUTE,
                        SECOND,
                        SECOND_OF_DAY,
                        FRACTION,
                        MILLISECOND,
                        MICROSECOND ->
                        hasTime = true;
                case FIXED -> {}
                default -> hasDate = true;
            }
        }
        if (!hasTime) {
            if (hasZone || !hasDate) {
                throw ScanErrors.invalid(
                        hasDate
                                ? "datetime format is zoned but not timed"
                                : "datetime format is not dated and not timed");
            }
            var found = DateScanner.standard(text, template);
            return new StandardDateTime(Oids.DATE, found.date(text), 0);
        }
        return timed(text, DateScanner.standard(text, template), hasDate, hasZone);
    }

    private static StandardDateTime timed(
            String text, ScannedDate found, boolean hasDate, boolean hasZone) {
        var parts = found.parts(text);
        int typmod = found.precision() == 0 ? -1 : found.precision();
        int offset = found.offset();
        if (!hasDate) {
            long time = SecondsPrecision.time(parts.timeOfDay(), typmod);
            return hasZone
                    ? new StandardDateTime(Oids.TIMETZ, new TimeTz(time, -offset), offset)
                    : new StandardDateTime(Oids.TIME, time, 0);
        }
        if (!Julian.isValid(parts.year, parts.month)) {
            throw Timestamps.outOfRange();
        }
        long local = Timestamps.at((long) parts.julianDay() - Julian.EPOCH, parts.timeOfDay());
        long timestamp = SecondsPrecision.timestamp(local - offset * Timestamps.SECOND, typmod);
        return new StandardDateTime(hasZone ? Oids.TIMESTAMPTZ : Oids.TIMESTAMP, timestamp, offset);
    }
}
