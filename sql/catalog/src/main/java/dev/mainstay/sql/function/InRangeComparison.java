package dev.mainstay.sql.function;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.TimeTz;

/// Compares a value with a base plus or minus an offset, like PostgreSQL's `in_range` functions.
@FunctionalInterface
public interface InRangeComparison {

    int compare(Object value, Object base, Object offset);

    static InRangeComparison whole(boolean isSubtracted) {
        return (value, base, offset) -> {
            long by = ((Number) offset).longValue();
            check(by < 0);
            long from = ((Number) base).longValue();
            long end = isSubtracted ? from - by : from + by;
            // The bound overflowed, so every value lies on this side of it.
            if (isSubtracted ? end > from : end < from) {
                return isSubtracted ? 1 : -1;
            }
            return Long.compare(((Number) value).longValue(), end);
        };
    }

    static InRangeComparison floating(boolean isSubtracted) {
        return (value, base, offset) -> {
            double by = ((Number) offset).doubleValue();
            check(Double.isNaN(by) || by < 0);
            double from = ((Number) base).doubleValue();
            double x = ((Number) value).doubleValue();
            if (Double.isNaN(x) || Double.isNaN(from)) {
                return Boolean.compare(Double.isNaN(x), Double.isNaN(from));
            }
            double end = isSubtracted ? from - by : from + by;
            // Infinity minus infinity: every value is in range.
            return Double.isNaN(end) ? 0 : Double.compare(x + 0.0, end + 0.0);
        };
    }

    static InRangeComparison decimal(boolean isSubtracted) {
        return (value, base, offset) -> {
            var by = (Numeric) offset;
            check(by.isNaN() || by.signum() < 0);
            var from = (Numeric) base;
            var x = (Numeric) value;
            if (x.isNaN() || from.isNaN()) {
                return Boolean.compare(x.isNaN(), from.isNaN());
            }
            var end = from.add(isSubtracted ? by.negate() : by);
            return end.isNaN() ? 0 : x.compareTo(end);
        };
    }

    /// Computes the bound without wrapping around midnight, which the type's operators would do.
    static InRangeComparison timeWithZone(boolean isSubtracted, Codec order) {
        return (value, base, offset) -> {
            long by = micros(offset);
            check(by < 0);
            var from = (TimeTz) base;
            return order.compare(
                    value,
                    new TimeTz(from.micros() + (isSubtracted ? -by : by), from.secondsWest()));
        };
    }

    static InRangeComparison time(boolean isSubtracted) {
        return (value, base, offset) -> {
            long by = micros(offset);
            check(by < 0);
            long end = isSubtracted ? (Long) base - by : (Long) base + by;
            return Long.compare((Long) value, end);
        };
    }

    /// Returns the time part of an offset, cut so that no bound overflows.
    private static long micros(Object offset) {
        return Math.min(((Interval) offset).micros(), Long.MAX_VALUE / 4);
    }

    /// Throws 22013 for an offset that is negative or not a number.
    static void check(boolean isNegative) {
        if (isNegative) {
            throw new SqlException(
                    SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE,
                    "invalid preceding or following size in window function");
        }
    }
}
