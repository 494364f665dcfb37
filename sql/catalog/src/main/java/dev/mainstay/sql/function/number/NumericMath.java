package dev.mainstay.sql.function.number;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.NumericScale;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Roots, exponentials and logarithms of numerics, correct to the last digit shown. The scale
/// follows PostgreSQL's rule: at least 16 significant digits, by its estimate of the result.
public final class NumericMath {

    private static final double LOG10_E = 0.434294481903252;
    private static final double LN_10 = 2.302585092994046;

    /// From this exponent on, the result overflows.
    private static final int MAX_EXPONENT = 6_000;

    private static final int MAX_WEIGHT = 2_000;

    /// Extra digits that make the final rounding correct.
    private static final int GUARD = 10;

    private static final BigDecimal NEAR_ONE_BELOW = new BigDecimal("0.9");
    private static final BigDecimal NEAR_ONE_ABOVE = new BigDecimal("1.1");

    private NumericMath() {}

    static Numeric squareRoot(Numeric value) {
        if (!value.isFinite() && value.signum() > 0) {
            return value;
        }
        if (value.signum() < 0) {
            throw NumberErrors.power("cannot take square root of a negative number");
        }
        int weight = (NumericScale.weight(value) + 1) * 2 - 1;
        return squareRoot(
                value, NumericScale.limit(NumericScale.MIN_SIGNIFICANT - weight, value.scale()));
    }

    /// Returns the square root of a finite, non-negative number, rounded to `scale`.
    public static Numeric squareRoot(Numeric value, int scale) {
        if (value.signum() == 0) {
            return Numeric.of(0, scale);
        }
        // Take the integer root, scaled to have one extra digit for rounding.
        var digits = value.toBigDecimal().movePointRight(2 * (scale + 1));
        var root = digits.toBigInteger().sqrt();
        return Numeric.of(new BigDecimal(root, scale + 1).setScale(scale, RoundingMode.HALF_UP));
    }

    static Numeric exp(Numeric value) {
        if (!value.isFinite()) {
            return value.isNaN() || value.signum() > 0 ? value : Numeric.ZERO;
        }
        double estimate = value.toBigDecimal().doubleValue();
        return exp(value.toBigDecimal(), scaleOfPower(estimate, value.scale()));
    }

    /// Returns the result scale for e raised to `exponent`.
    private static int scaleOfPower(double exponent, int least) {
        double weight = Math.clamp(exponent * LOG10_E, -MAX_WEIGHT, MAX_WEIGHT);
        return NumericScale.limit(NumericScale.MIN_SIGNIFICANT - (int) weight, least);
    }

    private static Numeric exp(BigDecimal exponent, int scale) {
        double estimate = exponent.doubleValue();
        if (Math.abs(estimate) >= MAX_EXPONENT) {
            if (estimate > 0) {
                throw ValueErrors.numericOverflow();
            }
            return Numeric.of(0, scale);
        }
        int digits = scale + (int) Math.max(0, estimate * LOG10_E) + GUARD;
        return Numeric.of(
                exp(exponent, new MathContext(digits)).setScale(scale, RoundingMode.HALF_UP));
    }

    /// Computes e to the power by halving the exponent until the series is short, then squaring the
    /// result once per halving.
    static BigDecimal exp(BigDecimal exponent, MathContext precision) {
        int halvings =
                Math.max(0, Math.getExponent(exponent.doubleValue()) + 8)
                        + precision.getPrecision() / 64;
        var exact = new MathContext(precision.getPrecision() + GUARD + halvings / 2);
        var x = exponent.divide(BigDecimal.TWO.pow(halvings), exact);
        var end = BigDecimal.ONE.movePointLeft(exact.getPrecision());
        var sum = BigDecimal.ONE;
        var term = BigDecimal.ONE;
        for (int i = 1; term.abs().compareTo(end) > 0; i++) {
            Interrupts.check();
            term = term.multiply(x, exact).divide(BigDecimal.valueOf(i), exact);
            sum = sum.add(term, exact);
        }
        for (int i = 0; i < halvings; i++) {
            Interrupts.check();
            sum = sum.multiply(sum, exact);
        }
        return sum;
    }

    static Numeric ln(Numeric value) {
        if (!value.isFinite() && value.signum() > 0) {
            return value;
        }
        checkLogarithmic(value);
        int scale =
                NumericScale.limit(NumericScale.MIN_SIGNIFICANT - weightOfLn(value), value.scale());
        return Numeric.of(
                ln(value.toBigDecimal(), scale + GUARD).setScale(scale, RoundingMode.HALF_UP));
    }

    private static void checkLogarithmic(Numeric value) {
        if (value.signum() <= 0) {
            throw NumberErrors.logarithm(value.signum() == 0);
        }
    }

    /// Estimates the decimal exponent of the value's natural logarithm.
    private static int weightOfLn(Numeric value) {
        var exact = value.toBigDecimal();
        if (exact.compareTo(NEAR_ONE_BELOW) >= 0 && exact.compareTo(NEAR_ONE_ABOVE) <= 0) {
            // Here ln(1 + x) is about x.
            var x = exact.subtract(BigDecimal.ONE);
            return x.signum() == 0 ? 0 : x.precision() - x.scale() - 1;
        }
        return (int) Math.log10(Math.abs(estimateLn(exact)));
    }

    private static double estimateLn(BigDecimal value) {
        int exponent = value.precision() - value.scale() - 1;
        return Math.log(value.movePointLeft(exponent).doubleValue()) + exponent * LN_10;
    }

    /// Returns the natural logarithm, correct to `digits` decimal places.
    static BigDecimal ln(BigDecimal value, int digits) {
        var exact = new MathContext(digits + GUARD);
        var result = new BigDecimal(estimateLn(value));
        if (value.compareTo(BigDecimal.ONE) == 0) {
            return BigDecimal.ZERO;
        }
        // Halley's method: each step triples the number of correct digits, starting with the 12 of
        // the estimate.
        for (int right = 12; right < digits; right *= 3) {
            var power = exp(result, exact);
            var step =
                    value.subtract(power).multiply(BigDecimal.TWO).divide(value.add(power), exact);
            result = result.add(step, exact);
        }
        return result;
    }

    static Numeric log(Numeric base, Numeric value) {
        if (base.isNaN() || value.isNaN()) {
            return Numeric.NAN;
        }
        boolean isSpecial = base.isInfinite() || value.isInfinite();
        checkLogarithmic(isSpecial && value.signum() < 0 ? value : base);
        checkLogarithmic(value);
        if (base.isInfinite()) {
            return value.isInfinite() ? Numeric.NAN : Numeric.ZERO;
        }
        if (value.isInfinite()) {
            return value;
        }
        int weight = weightOfLn(value) - weightOfLn(base);
        int scale =
                NumericScale.limit(
                        NumericScale.MIN_SIGNIFICANT - weight,
                        Math.max(base.scale(), value.scale()));
        int digits = scale + GUARD + Math.abs(weightOfLn(base)) + Math.abs(weight);
        var divisor = ln(base.toBigDecimal(), digits);
        if (divisor.signum() == 0) {
            throw ValueErrors.divisionByZero();
        }
        return Numeric.of(
                ln(value.toBigDecimal(), digits).divide(divisor, scale, RoundingMode.HALF_UP));
    }

    static Numeric power(Numeric base, Numeric exponent) {
        if (!base.isFinite() || !exponent.isFinite()) {
            return NumericPower.ofSpecial(base, exponent);
        }
        NumericPower.check(base, exponent);
        var whole = exponent.trim();
        if (whole.isSmallInteger() && whole.smallValue() == (int) whole.smallValue()) {
            return NumericPower.whole(base, (int) whole.smallValue());
        }
        if (base.signum() == 0) {
            return Numeric.of(0, NumericScale.MIN_SIGNIFICANT);
        }
        var result = powerOfPositive(base.abs(), exponent);
        return base.signum() < 0 && NumericPower.isOdd(exponent) ? result.negate() : result;
    }

    private static Numeric powerOfPositive(Numeric base, Numeric exponent) {
        var power = exponent.toBigDecimal();
        double estimate =
                ln(base.toBigDecimal(), Math.max(0, 8 - weightOfLn(base)))
                        .multiply(power)
                        .doubleValue();
        if (Math.abs(estimate) > MAX_EXPONENT * 1.003) {
            if (estimate > 0) {
                throw ValueErrors.numericOverflow();
            }
            return Numeric.of(0, NumericScale.MAX_SHOWN);
        }
        int scale = scaleOfPower(estimate, Math.max(base.scale(), exponent.scale()));
        int digits =
                scale
                        + (int) Math.max(0, estimate * LOG10_E)
                        + GUARD
                        + Math.max(0, NumericScale.exponent(exponent));
        return exp(ln(base.toBigDecimal(), digits).multiply(power), scale);
    }
}
