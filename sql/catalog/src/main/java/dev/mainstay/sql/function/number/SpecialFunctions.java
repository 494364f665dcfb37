package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.float8;

import dev.mainstay.sql.function.Builtins;
import java.math.BigDecimal;
import java.math.MathContext;

/// The error function and the gamma function, which the JDK lacks. They are computed with 34 digits
/// and then rounded, so the last digit may differ from that of the C library.
public final class SpecialFunctions {

    private static final MathContext EXACT = MathContext.DECIMAL128;
    private static final BigDecimal HALF = new BigDecimal("0.5");
    private static final BigDecimal ROOT_OF_PI =
            new BigDecimal("1.772453850905516027298167483341145");
    private static final BigDecimal LN_ROOT_OF_TWO_PI =
            new BigDecimal("0.9189385332046727417803297364056176");

    /// The coefficients of Stirling's series, as fractions.
    private static final int[][] STIRLING = {
        {1, 12},
        {-1, 360},
        {1, 1260},
        {-1, 1680},
        {1, 1188},
        {-691, 360_360},
        {1, 156},
        {-3617, 122_400}
    };

    /// From here on, the series is precise enough.
    private static final int STIRLING_FROM = 40;

    /// Beyond this magnitude, gamma overflows or underflows.
    private static final int GAMMA_LIMIT = 200;

    private SpecialFunctions() {}

    public static void register(Builtins builtins) {
        builtins.one(
                        "derf",
                        (_, a) ->
                                Double.isNaN(float8(a))
                                        ? a
                                        : (Object)
                                                Math.copySign(
                                                        erf(float8(a)).doubleValue(), float8(a)))
                .one(
                        "derfc",
                        (_, a) ->
                                Double.isNaN(float8(a))
                                        ? a
                                        : (Object) erfc(float8(a)).doubleValue())
                .one("dgamma", (_, a) -> gamma(float8(a)))
                .one("dlgamma", (_, a) -> logGamma(float8(a)));
    }

    /// Sums a power series near zero, where the continued fraction of [#erfc] converges slowly.
    private static BigDecimal erf(double value) {
        if (Math.abs(value) >= 3) {
            return BigDecimal.ONE.subtract(erfc(value), EXACT);
        }
        var x = new BigDecimal(value, EXACT);
        var factor = x.multiply(x).multiply(BigDecimal.TWO, EXACT);
        var term = x;
        var sum = x;
        for (int n = 3; Math.abs(term.doubleValue()) > Math.abs(value) * 1e-26; n += 2) {
            term = term.multiply(factor).divide(BigDecimal.valueOf(n), EXACT);
            sum = sum.add(term, EXACT);
        }
        return sum.multiply(BigDecimal.TWO).multiply(bell(x), EXACT);
    }

    private static BigDecimal erfc(double value) {
        if (Math.abs(value) < 3) {
            return BigDecimal.ONE.subtract(erf(value), EXACT);
        }
        if (value < 0) {
            return BigDecimal.TWO.subtract(erfc(-value), EXACT);
        }
        if (value > 28) {
            return BigDecimal.ZERO;
        }
        var x = new BigDecimal(value, EXACT);
        var fraction = x;
        for (int n = 80; n > 0; n--) {
            fraction = x.add(HALF.multiply(BigDecimal.valueOf(n)).divide(fraction, EXACT), EXACT);
        }
        return bell(x).divide(fraction, EXACT);
    }

    /// Returns exp(-x * x) / sqrt(pi).
    private static BigDecimal bell(BigDecimal x) {
        return NumericMath.exp(x.multiply(x, EXACT).negate(), EXACT).divide(ROOT_OF_PI, EXACT);
    }

    private static boolean isPole(double x) {
        return x <= 0 && x == Math.rint(x);
    }

    private static double gamma(double x) {
        if (Double.isNaN(x) || x == Double.POSITIVE_INFINITY) {
            return x;
        }
        if (isPole(x) || x > GAMMA_LIMIT) {
            throw NumberErrors.overflow();
        }
        double result = x < -GAMMA_LIMIT ? 0 : exactGamma(x).doubleValue();
        if (Double.isInfinite(result) || result == 0) {
            throw result == 0 ? NumberErrors.underflow() : NumberErrors.overflow();
        }
        return result;
    }

    private static double logGamma(double x) {
        if (!Double.isFinite(x)) {
            return Math.abs(x);
        }
        if (isPole(x)) {
            throw NumberErrors.overflow();
        }
        if (x == 1 || x == 2) {
            return 0;
        }
        if (x < -GAMMA_LIMIT) {
            // The reflection formula.
            double sine = Math.sin(Math.PI * Math.abs(x - Math.rint(x)));
            return Math.log(Math.PI / sine) - logGamma(1 - x);
        }
        var exact =
                x < STIRLING_FROM ? ln(exactGamma(x).abs()) : stirling(new BigDecimal(x, EXACT));
        if (Double.isInfinite(exact.doubleValue())) {
            throw NumberErrors.overflow();
        }
        return exact.doubleValue();
    }

    /// Raises the argument by gamma(x) = gamma(x + 1) / x until Stirling's series applies.
    private static BigDecimal exactGamma(double value) {
        var x = new BigDecimal(value);
        var divisor = BigDecimal.ONE;
        while (x.intValue() < STIRLING_FROM) {
            divisor = divisor.multiply(x, EXACT);
            x = x.add(BigDecimal.ONE, EXACT);
        }
        return NumericMath.exp(stirling(x), EXACT).divide(divisor, EXACT);
    }

    /// Returns the logarithm of gamma for a large argument.
    private static BigDecimal stirling(BigDecimal x) {
        var sum = x.subtract(HALF).multiply(ln(x)).subtract(x).add(LN_ROOT_OF_TWO_PI, EXACT);
        var power = x;
        for (var fraction : STIRLING) {
            var divisor = power.multiply(BigDecimal.valueOf(fraction[1]));
            sum = sum.add(BigDecimal.valueOf(fraction[0]).divide(divisor, EXACT), EXACT);
            power = power.multiply(x).multiply(x, EXACT);
        }
        return sum;
    }

    private static BigDecimal ln(BigDecimal x) {
        return NumericMath.ln(x, EXACT.getPrecision());
    }
}
