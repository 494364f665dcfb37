package dev.mainstay.sql.type;

import java.math.BigDecimal;
import java.math.RoundingMode;

/// Chooses the scale of a computed numeric as PostgreSQL does: at least 16 significant digits,
/// estimated in groups of four.
public final class NumericScale {

    public static final int MIN_SIGNIFICANT = 16;

    /// The largest scale of an inexact result. Exact results may have more.
    public static final int MAX_SHOWN = 1000;

    static final int GROUP = 4;

    private NumericScale() {}

    static int ofQuotient(Numeric dividend, Numeric divisor) {
        int weight = weight(dividend) - weight(divisor);
        if (firstGroup(dividend) <= firstGroup(divisor)) {
            weight--;
        }
        return limit(MIN_SIGNIFICANT - weight * GROUP, Math.max(dividend.scale(), divisor.scale()));
    }

    /// Returns the scale of a quotient whose operands may be too long for a [Numeric].
    public static int ofQuotient(BigDecimal dividend, BigDecimal divisor) {
        int dividendWeight = weight(dividend);
        int divisorWeight = weight(divisor);
        int weight = dividendWeight - divisorWeight;
        if (firstGroup(dividend, dividendWeight) <= firstGroup(divisor, divisorWeight)) {
            weight--;
        }
        return limit(MIN_SIGNIFICANT - weight * GROUP, Math.max(dividend.scale(), divisor.scale()));
    }

    private static int weight(BigDecimal number) {
        int exponent = number.precision() - number.scale() - 1;
        return number.signum() == 0 ? 0 : Math.floorDiv(exponent, GROUP);
    }

    private static int firstGroup(BigDecimal number, int weight) {
        return number.abs().movePointLeft(weight * GROUP).setScale(0, RoundingMode.DOWN).intValue();
    }

    /// Returns the greater of `scale` and `least`, clamped to the allowed range.
    public static int limit(int scale, int least) {
        return Math.min(Math.max(Math.max(scale, least), 0), MAX_SHOWN);
    }

    /// The exponent of the first group of four digits, base 10,000; 0 for 0.
    public static int weight(Numeric number) {
        return number.signum() == 0 ? 0 : Math.floorDiv(exponent(number), GROUP);
    }

    /// The decimal exponent of the first digit.
    public static int exponent(Numeric number) {
        int digits =
                number.isSmall()
                        ? PowersOfTen.digits(number.smallValue())
                        : new BigDecimal(number.unscaled()).precision();
        return digits - number.scale() - 1;
    }

    /// Returns the leading base-10,000 digit, from 1 to 9,999; 0 for 0.
    private static int firstGroup(Numeric number) {
        if (number.signum() == 0) {
            return 0;
        }
        int shift = weight(number) * GROUP + number.scale();
        if (number.isSmall() && Math.abs(shift) < PowersOfTen.COUNT) {
            // The smallest long has no absolute value, so the sign goes last.
            long digits = number.smallValue();
            return (int)
                    Math.abs(
                            shift < 0
                                    ? digits * PowersOfTen.POWERS[-shift]
                                    : digits / PowersOfTen.POWERS[shift]);
        }
        return firstGroup(number.toBigDecimal(), weight(number));
    }
}
