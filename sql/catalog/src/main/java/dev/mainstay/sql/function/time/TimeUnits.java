package dev.mainstay.sql.function.time;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.time.DateTimeKeywords;
import dev.mainstay.sql.type.time.DateTimeKeywords.Unit;
import java.util.Locale;

/// Resolves the unit names that functions take, and reports units that a type does not support.
final class TimeUnits {

    static final String DATE = "date";
    static final String TIME = "time without time zone";
    static final String TIMETZ = "time with time zone";
    static final String TIMESTAMP = "timestamp without time zone";
    static final String TIMESTAMPTZ = "timestamp with time zone";
    static final String INTERVAL = "interval";

    private TimeUnits() {}

    static Unit of(String name, String type) {
        var unit = DateTimeKeywords.unit(name.toLowerCase(Locale.ROOT));
        boolean isMoment =
                unit == Unit.NOW
                        || unit == Unit.TODAY
                        || unit == Unit.TOMORROW
                        || unit == Unit.YESTERDAY;
        boolean hasNoDate = type.equals(INTERVAL) || type.equals(TIME) || type.equals(TIMETZ);
        if (unit == Unit.NONE || (isMoment && hasNoDate)) {
            throw unknown(name, type);
        }
        return unit;
    }

    /// Resolves a unit for `date_trunc`, which accepts fewer units than `extract`.
    static Unit ofInterval(String name, String type) {
        var unit = DateTimeKeywords.intervalUnit(name.toLowerCase(Locale.ROOT));
        if (unit == Unit.NONE) {
            throw unknown(name, type);
        }
        return unit;
    }

    private static SqlException unknown(String name, String type) {
        return SqlErrors.invalidParameter(
                "unit \"" + name.toLowerCase(Locale.ROOT) + "\" not recognized for type " + type);
    }

    static SqlException unsupported(String name, String type) {
        return SqlErrors.notSupported(
                "unit \"" + name.toLowerCase(Locale.ROOT) + "\" not supported for type " + type);
    }

    static boolean isOfTime(Unit unit) {
        return switch (unit) {
            case MICROSECOND, MILLISECOND, SECOND, MINUTE, HOUR -> true;
            default -> false;
        };
    }

    static boolean isOfDate(Unit unit) {
        return switch (unit) {
            case DAY,
                    MONTH,
                    QUARTER,
                    WEEK,
                    YEAR,
                    DECADE,
                    CENTURY,
                    MILLENNIUM,
                    JULIAN,
                    ISO_YEAR,
                    DAY_OF_WEEK,
                    ISO_DAY_OF_WEEK,
                    DAY_OF_YEAR ->
                    true;
            default -> false;
        };
    }
}
