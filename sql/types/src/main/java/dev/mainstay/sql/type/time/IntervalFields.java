package dev.mainstay.sql.type.time;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.time.DateTimeKeywords.Unit;

/// The type modifier of an interval: which fields it has (`DAY TO HOUR`), a bit each, and how many
/// digits its seconds have after the point.
public final class IntervalFields {

    static final int ALL = 0x7FFF;
    private static final int PRECISION_FULL = 0xFFFF;

    private static final int MONTH = 1 << 1;
    private static final int YEAR = 1 << 2;
    private static final int DAY = 1 << 3;
    private static final int HOUR = 1 << 10;
    private static final int MINUTE = 1 << 11;
    private static final int SECOND = 1 << 12;

    static final int MINUTE_TO_SECOND = MINUTE | SECOND;

    private IntervalFields() {}

    static int range(int typmod) {
        return typmod < 0 ? ALL : typmod >> 16 & 0x7FFF;
    }

    /// Returns the last field of the range, which is the unit of a number without a unit.
    static Unit last(int range) {
        return switch (range) {
            case YEAR -> Unit.YEAR;
            case MONTH, YEAR | MONTH -> Unit.MONTH;
            case DAY -> Unit.DAY;
            case HOUR, DAY | HOUR -> Unit.HOUR;
            case MINUTE, HOUR | MINUTE, DAY | HOUR | MINUTE -> Unit.MINUTE;
            default -> Unit.SECOND;
        };
    }

    /// Applies a type modifier: drops the fields smaller than its last field, and rounds the
    /// seconds.
    public static Interval fit(Interval value, int typmod) {
        if (typmod < 0 || !value.isFinite()) {
            return value;
        }
        int months = value.months();
        int days = value.days();
        long micros = value.micros();
        switch (range(typmod)) {
            case YEAR -> {
                months = months / 12 * 12;
                days = 0;
                micros = 0;
            }
            case MONTH, YEAR | MONTH -> {
                days = 0;
                micros = 0;
            }
            case DAY -> micros = 0;
            case HOUR, DAY | HOUR -> micros = micros / Timestamps.HOUR * Timestamps.HOUR;
            case MINUTE, DAY | HOUR | MINUTE, HOUR | MINUTE ->
                    micros = micros / Timestamps.MINUTE * Timestamps.MINUTE;
            default -> {}
        }
        int precision = typmod & 0xFFFF;
        if (precision != PRECISION_FULL) {
            long rounded = SecondsPrecision.round(micros, precision, "interval");
            if (Long.signum(rounded) * Long.signum(micros) < 0) {
                throw SqlErrors.datetimeOverflow("interval out of range");
            }
            micros = rounded;
        }
        return new Interval(months, days, micros);
    }
}
