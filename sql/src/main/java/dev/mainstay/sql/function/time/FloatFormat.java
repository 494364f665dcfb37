package dev.mainstay.sql.function.time;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Formats floating-point numbers for error messages, like C's `%g` except for NaN and the
/// infinities.
final class FloatFormat {

    private static final int DIGITS = 6;
    private static final int EXPONENT_MIN = -4;

    private FloatFormat() {}

    static String format(double value) {
        if (Double.isNaN(value) || Double.isInfinite(value)) {
            return Double.isNaN(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity";
        }
        if (value == 0) {
            return "0";
        }
        var rounded =
                new BigDecimal(value)
                        .round(new MathContext(DIGITS, RoundingMode.HALF_EVEN))
                        .stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        if (exponent >= EXPONENT_MIN && exponent < DIGITS) {
            return rounded.toPlainString();
        }
        var digits = rounded.unscaledValue().abs().toString();
        var out = new StringBuilder().append(value < 0 ? "-" : "").append(digits.charAt(0));
        if (digits.length() > 1) {
            out.append('.').append(digits, 1, digits.length());
        }
        int size = Math.abs(exponent);
        return out.append(exponent < 0 ? "e-" : "e+")
                .append(size < 10 ? "0" : "")
                .append(size)
                .toString();
    }
}
