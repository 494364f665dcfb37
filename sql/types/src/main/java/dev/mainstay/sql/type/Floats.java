package dev.mainstay.sql.type;

/// Casts between floating point numbers and numeric.
public final class Floats {

    private static final int DOUBLE_DIGITS = 15;
    private static final int REAL_DIGITS = 6;

    /// A double holds integers up to this limit and powers of ten up to 10²² exactly, so a single
    /// division rounds correctly.
    private static final long MAX_EXACT = 1L << 53;

    private Floats() {}

    /// Converts with the 15 digits that a double is sure to have.
    public static Numeric toNumeric(double value) {
        return toNumeric(value, DOUBLE_DIGITS);
    }

    public static Numeric toNumeric(float value) {
        return toNumeric(value, REAL_DIGITS);
    }

    private static Numeric toNumeric(double value, int digits) {
        if (Double.isNaN(value)) {
            return Numeric.NAN;
        }
        if (Double.isInfinite(value)) {
            return value > 0 ? Numeric.INFINITY : Numeric.NEGATIVE_INFINITY;
        }
        if (value == (long) value && Math.abs(value) < 1e6) {
            return Numeric.of((long) value);
        }
        return Numeric.of(FloatText.rounded(value, digits));
    }

    public static double toDouble(Numeric value) {
        if (value.isSmall()
                && Math.abs(value.smallValue()) <= MAX_EXACT
                && value.scale() < PowersOfTen.COUNT) {
            return value.smallValue() / (double) PowersOfTen.POWERS[value.scale()];
        }
        return FloatText.readDouble(value.toString());
    }

    public static float toReal(Numeric value) {
        return FloatText.readReal(value.toString());
    }
}
