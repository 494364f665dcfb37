package dev.mainstay.sql.function.number;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.NumericScale;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Powers of numerics that need no logarithm: whole exponents and special values.
final class NumericPower {

    /// A number of digits before the point that certainly overflows a numeric, with a margin for
    /// estimation error.
    private static final double MAX_DIGITS = 3.0 * 32_767 * 4;

    private NumericPower() {}

    static void check(Numeric base, Numeric exponent) {
        if (base.signum() == 0 && exponent.signum() < 0) {
            throw NumberErrors.power("zero raised to a negative power is undefined");
        }
        if (base.signum() < 0 && exponent.isFinite() && exponent.trim().scale() > 0) {
            throw NumberErrors.power(
                    "a negative number raised to a non-integer power yields a complex result");
        }
    }

    static boolean isOdd(Numeric exponent) {
        return exponent.isFinite() && exponent.trim().unscaled().testBit(0);
    }

    /// Returns a power with a NaN or infinite operand, by POSIX's rules for `pow`.
    static Numeric ofSpecial(Numeric base, Numeric exponent) {
        if (base.equals(Numeric.ONE) || (exponent.isFinite() && exponent.signum() == 0)) {
            return Numeric.ONE;
        }
        if (base.isNaN() || exponent.isNaN()) {
            return Numeric.NAN;
        }
        check(base, exponent);
        if (base.signum() == 0) {
            return Numeric.ZERO;
        }
        if (exponent.isInfinite()) {
            int order = base.isInfinite() ? 1 : base.abs().compareTo(Numeric.ONE);
            if (order == 0) {
                return Numeric.ONE;
            }
            return order > 0 == exponent.signum() > 0 ? Numeric.INFINITY : Numeric.ZERO;
        }
        if (exponent.signum() < 0) {
            return Numeric.ZERO;
        }
        return base.signum() < 0 && isOdd(exponent) ? base : Numeric.INFINITY;
    }

    static Numeric whole(Numeric base, int exponent) {
        int scale = NumericScale.limit(NumericScale.MIN_SIGNIFICANT, base.scale());
        if (exponent == 0) {
            return Numeric.ONE.round(scale);
        }
        if (base.signum() == 0) {
            return Numeric.of(0, scale);
        }
        var number = base.toBigDecimal();
        double weight = exponent * log10(number.abs());
        if (weight > MAX_DIGITS) {
            throw ValueErrors.numericOverflow();
        }
        if (weight + 1 < -scale) {
            return Numeric.of(0, scale);
        }
        int digits = 1 + scale + (int) weight + (int) Math.log(Math.abs((double) exponent)) + 8;
        var precision = new MathContext(Math.max(digits, 1));
        var power = power(number, Math.abs((long) exponent), precision);
        return Numeric.of(
                exponent < 0
                        ? BigDecimal.ONE.divide(power, scale, RoundingMode.HALF_UP)
                        : power.setScale(scale, RoundingMode.HALF_UP));
    }

    private static double log10(BigDecimal value) {
        int exponent = value.precision() - value.scale() - 1;
        return exponent + Math.log10(value.movePointLeft(exponent).doubleValue());
    }

    private static BigDecimal power(BigDecimal base, long exponent, MathContext precision) {
        var square = base;
        var result = BigDecimal.ONE;
        for (long rest = exponent; ; ) {
            Interrupts.check();
            if ((rest & 1) != 0) {
                result = result.multiply(square, precision);
            }
            rest >>= 1;
            if (rest == 0) {
                return result;
            }
            square = square.multiply(square, precision);
        }
    }
}
