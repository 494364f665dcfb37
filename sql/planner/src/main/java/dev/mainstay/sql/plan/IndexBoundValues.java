package dev.mainstay.sql.plan;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.time.Timestamps;

/// Converts a compared value to the column's own type, as an index key needs it: `int4_column <
/// 5::int8`. PostgreSQL uses cross-type btree operators instead.
public final class IndexBoundValues {
    /// A zone's offset changes by less than this many days at once.
    private static final int SHIFT_DAYS_MAX = 2;

    private IndexBoundValues() {}

    /// The value of the column's type that is nearest to a compared value.
    ///
    /// @param order positive if `value` is greater than the compared value, negative if it is less
    public record Nearest(Object value, int order) {
        /// Returns whether `value` itself lies within a lower or upper bound at the compared value.
        public boolean isWithin(boolean isLower, boolean isInclusive) {
            return order == 0 ? isInclusive : (order > 0) == isLower;
        }
    }

    /// Returns whether a bound finds only matching rows. Local times are not in the order of their
    /// moments when clocks change, so their bounds are wider and each row must be checked.
    static boolean isExact(int type, int columnType) {
        return type != Oids.TIMESTAMPTZ || columnType == Oids.TIMESTAMPTZ;
    }

    /// @param isLower whether the value is a lower bound; matters unless the types [#isExact]
    public static Nearest nearest(
            Object value, int type, int columnType, boolean isLower, Zone zone) {
        if (type == columnType) {
            return new Nearest(value, 0);
        }
        return switch (columnType) {
            case Oids.INT2, Oids.INT4, Oids.INT8 ->
                    integer(((Number) value).longValue(), columnType);
            case Oids.FLOAT4 -> real(((Number) value).doubleValue());
            case Oids.FLOAT8 -> new Nearest(((Number) value).doubleValue(), 0);
            case Oids.DATE, Oids.TIMESTAMP, Oids.TIMESTAMPTZ ->
                    switch (type) {
                        case Oids.DATE -> ofDate((Integer) value, columnType, zone);
                        case Oids.TIMESTAMP -> ofLocal((Long) value, columnType, zone);
                        default -> ofMoment((Long) value, columnType, isLower, zone);
                    };
            // Only `name` and `text` remain, which have the same keys.
            default -> new Nearest(value, 0);
        };
    }

    private static Nearest integer(long value, int columnType) {
        if (columnType == Oids.INT8) {
            return new Nearest(value, 0);
        }
        int most = columnType == Oids.INT4 ? Integer.MAX_VALUE : Short.MAX_VALUE;
        int clamped = Math.clamp(value, -most - 1, most);
        int order = Long.compare(clamped, value);
        return columnType == Oids.INT4
                ? new Nearest(clamped, order)
                : new Nearest((short) clamped, order);
    }

    private static Nearest real(double value) {
        float rounded = (float) value;
        return new Nearest(rounded, Double.compare(rounded, value));
    }

    private static Nearest ofDate(int date, int columnType, Zone zone) {
        return Timestamps.isFiniteDate(date) && !Timestamps.hasTimestamp(date)
                ? new Nearest(Timestamps.INFINITY, 1)
                : ofLocal(Timestamps.ofDate(date), columnType, zone);
    }

    private static Nearest ofLocal(long local, int columnType, Zone zone) {
        boolean isFinite = Timestamps.isFinite(local);
        if (columnType == Oids.DATE) {
            boolean isMidnight = !isFinite || local % Timestamps.DAY == 0;
            return new Nearest(Timestamps.toDate(local), isMidnight ? 0 : -1);
        }
        boolean isShifted = isFinite && columnType == Oids.TIMESTAMPTZ;
        return new Nearest(isShifted ? Timestamps.fromLocalUnchecked(local, zone) : local, 0);
    }

    /// Returns the earliest or latest local time that any offset near the moment gives.
    private static Nearest ofMoment(long moment, int columnType, boolean isLower, Zone zone) {
        long local = moment;
        if (Timestamps.isFinite(moment)) {
            long seconds = Timestamps.unixSeconds(moment);
            long offset = zone.at(seconds).offset();
            for (int day = -SHIFT_DAYS_MAX; day <= SHIFT_DAYS_MAX; day++) {
                long near = zone.at(seconds + day * (Timestamps.DAY / Timestamps.SECOND)).offset();
                offset = isLower ? Math.min(offset, near) : Math.max(offset, near);
            }
            local += offset * Timestamps.SECOND;
        }
        return new Nearest(ofLocal(local, columnType, zone).value(), isLower ? 1 : -1);
    }
}
