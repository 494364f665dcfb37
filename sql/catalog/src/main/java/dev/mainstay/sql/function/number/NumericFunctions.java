package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.numeric;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.NumericCodec;
import java.math.BigInteger;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/// Arithmetic, rounding and powers of numeric.
public final class NumericFunctions {

    /// The largest number whose factorial fits a numeric.
    private static final int MAX_FACTORIAL = 32_177;

    private static final int QUICK_GCD_BITS = 20_000;

    private static final Numeric TEN = Numeric.of(10);

    private NumericFunctions() {}

    public static void register(Builtins builtins) {
        NumberInRange.register(builtins);
        builtins.two("numeric_add", (_, a, b) -> numeric(a).add(numeric(b)))
                .two("numeric_sub", (_, a, b) -> numeric(a).subtract(numeric(b)))
                .two("numeric_mul", (_, a, b) -> numeric(a).multiply(numeric(b)))
                .two("numeric_div", (_, a, b) -> numeric(a).divide(numeric(b)))
                .two("numeric_div_trunc", (_, a, b) -> numeric(a).divideWhole(numeric(b)))
                .two("numeric_mod", (_, a, b) -> numeric(a).remainder(numeric(b)))
                .one("numeric_inc", (_, a) -> numeric(a).add(Numeric.ONE))
                .one("numeric_uminus", (_, a) -> numeric(a).negate())
                .one("numeric_uplus", (_, a) -> a)
                .one("numeric_abs", (_, a) -> numeric(a).abs())
                .one("numeric_sign", (_, a) -> sign(numeric(a)))
                .two("numeric_larger", (_, a, b) -> isGreater(numeric(a), numeric(b)) ? a : b)
                .two("numeric_smaller", (_, a, b) -> isGreater(numeric(b), numeric(a)) ? a : b);
        registerRounding(builtins);
        registerPowers(builtins);
        builtins.two("numeric_gcd", (_, a, b) -> gcd(numeric(a), numeric(b)))
                .two("numeric_lcm", (_, a, b) -> lcm(numeric(a), numeric(b)))
                .one("numeric_fac", (_, a) -> factorial(int8(a)));
    }

    private static Numeric sign(Numeric value) {
        return value.isNaN() ? value : Numeric.of(value.signum());
    }

    private static boolean isGreater(Numeric a, Numeric b) {
        return a.compareTo(b) > 0;
    }

    private static void registerRounding(Builtins builtins) {
        builtins.two("numeric_round", (_, a, b) -> numeric(a).round(scale(int4(b))))
                .two("numeric_trunc", (_, a, b) -> numeric(a).truncate(scale(int4(b))))
                .one("#1708", (_, a) -> numeric(a).round(0))
                .one("#1710", (_, a) -> numeric(a).truncate(0))
                .one("numeric_ceil", (_, a) -> numeric(a).toScale(0, RoundingMode.CEILING))
                .one("numeric_floor", (_, a) -> numeric(a).toScale(0, RoundingMode.FLOOR))
                .two("numeric", (_, a, b) -> NumericCodec.fit(numeric(a), int4(b)))
                .one("numeric_trim_scale", (_, a) -> numeric(a).trim())
                .one("numeric_scale", (_, a) -> scale(numeric(a)))
                .one("numeric_min_scale", (_, a) -> scale(numeric(a).trim()));
    }

    private static int scale(int wanted) {
        return Math.clamp(wanted, -131_073, Numeric.MAX_SCALE);
    }

    private static @Nullable Object scale(Numeric value) {
        return value.isFinite() ? value.scale() : null;
    }

    private static void registerPowers(Builtins builtins) {
        builtins.one("numeric_sqrt", (_, a) -> NumericMath.squareRoot(numeric(a)))
                .one("numeric_exp", (_, a) -> NumericMath.exp(numeric(a)))
                .one("numeric_ln", (_, a) -> NumericMath.ln(numeric(a)))
                .two("numeric_log", (_, a, b) -> NumericMath.log(numeric(a), numeric(b)))
                .one("#1481", (_, a) -> NumericMath.log(TEN, numeric(a)))
                .one("#1741", (_, a) -> NumericMath.log(TEN, numeric(a)))
                .two("numeric_power", (_, a, b) -> NumericMath.power(numeric(a), numeric(b)));
    }

    /// Returns the greatest common divisor. Fractions are first brought to a common scale.
    private static Numeric gcd(Numeric a, Numeric b) {
        if (!a.isFinite() || !b.isFinite()) {
            return Numeric.NAN;
        }
        int scale = Math.max(a.scale(), b.scale());
        return Numeric.of(gcd(a.round(scale).unscaled(), b.round(scale).unscaled()), scale);
    }

    /// Takes Euclid's steps while the numbers are long, because `BigInteger.gcd` takes quadratic
    /// time and cannot be interrupted.
    private static BigInteger gcd(BigInteger a, BigInteger b) {
        var x = a.abs();
        var y = b.abs();
        while (y.bitLength() > QUICK_GCD_BITS) {
            Interrupts.check();
            var rest = x.mod(y);
            x = y;
            y = rest;
        }
        return x.gcd(y);
    }

    private static Numeric lcm(Numeric a, Numeric b) {
        if (!a.isFinite() || !b.isFinite()) {
            return Numeric.NAN;
        }
        int scale = Math.max(a.scale(), b.scale());
        if (a.signum() == 0 || b.signum() == 0) {
            return Numeric.of(0, scale);
        }
        var x = a.round(scale).unscaled();
        var y = b.round(scale).unscaled();
        return Numeric.of(x.divide(gcd(x, y)).multiply(y).abs(), scale);
    }

    private static Numeric factorial(long value) {
        if (value < 0) {
            throw SqlErrors.numberOutOfRange("factorial of a negative number is undefined");
        }
        if (value > MAX_FACTORIAL) {
            throw ValueErrors.numericOverflow();
        }
        return value < 2 ? Numeric.ONE : Numeric.of(product(2, value), 0);
    }

    /// Multiplies the integers from `from` to `to`. Splitting the range in halves keeps the
    /// operands similar in length.
    private static BigInteger product(long from, long to) {
        if (to - from < 8) {
            var product = BigInteger.valueOf(from);
            for (long i = from + 1; i <= to; i++) {
                product = product.multiply(BigInteger.valueOf(i));
            }
            return product;
        }
        long middle = (from + to) / 2;
        return product(from, middle).multiply(product(middle + 1, to));
    }
}
