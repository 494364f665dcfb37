package dev.mainstay.sql.function.number;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.type.Numeric;
import java.math.BigInteger;

/// The range of an integer type, with conversions to that type.
public enum IntegerWidth {
    INT2("int2", "smallint", Short.MIN_VALUE),
    INT4("int4", "integer", Integer.MIN_VALUE),
    INT8("int8", "bigint", Long.MIN_VALUE);

    private final String prefix;
    private final String type;
    private final long min;

    IntegerWidth(String prefix, String type, long min) {
        this.prefix = prefix;
        this.type = type;
        this.min = min;
    }

    /// Returns the prefix of PostgreSQL's function names for this type.
    String prefix() {
        return prefix;
    }

    public SqlException outOfRange() {
        return ValueErrors.outOfRange(type);
    }

    /// Converts a number to this type, or throws 22003 if it is out of range.
    public Object of(long value) {
        // ~min is the type's maximum.
        if (value < min || value > ~min) {
            throw outOfRange();
        }
        return cut(value);
    }

    /// Converts a number to this type by dropping its high bits.
    Object cut(long value) {
        return switch (this) {
            case INT2 -> (short) value;
            case INT4 -> (int) value;
            case INT8 -> value;
        };
    }

    /// Rounds to the nearest integer, and ties to even.
    public Object of(double value) {
        double whole = Math.rint(value);
        if (!(whole >= min && whole < -(double) min)) {
            throw outOfRange();
        }
        return cut((long) whole);
    }

    /// Rounds to the nearest integer, and ties away from zero.
    public Object of(Numeric value) {
        if (!value.isFinite()) {
            throw SqlErrors.notSupported(
                    "cannot convert " + (value.isNaN() ? "NaN" : "infinity") + " to " + type);
        }
        if (value.isSmallInteger()) {
            return of(value.smallValue());
        }
        BigInteger whole = value.round(0).unscaled();
        if (whole.bitLength() > 63) {
            throw outOfRange();
        }
        return of(whole.longValue());
    }
}
