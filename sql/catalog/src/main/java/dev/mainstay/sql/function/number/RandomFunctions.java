package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.float8;
import static dev.mainstay.sql.function.StrictArguments.integer;
import static dev.mainstay.sql.function.StrictArguments.numeric;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.type.Numeric;
import java.math.BigInteger;

/// `random(min, max)` and `random_normal`, which draw from the generator that `setseed` seeds.
public final class RandomFunctions {

    /// The random bits in one result of [Env#random].
    private static final int BITS = 52;

    private RandomFunctions() {}

    public static void register(Builtins builtins) {
        builtins.two(
                        "int4random",
                        (call, a, b) -> (int) between(call.env(), integer(a), integer(b)))
                .two("int8random", (call, a, b) -> between(call.env(), integer(a), integer(b)))
                .two("numeric_random", (call, a, b) -> between(call.env(), numeric(a), numeric(b)))
                .two("drandom_normal", (call, a, b) -> float8(b) * normal(call.env()) + float8(a));
    }

    private static long between(Env env, long min, long max) {
        return between(env, BigInteger.valueOf(min), BigInteger.valueOf(max)).longValue();
    }

    private static Numeric between(Env env, Numeric min, Numeric max) {
        checkFinite("lower", min);
        checkFinite("upper", max);
        int scale = Math.max(min.scale(), max.scale());
        var low = min.toBigDecimal().setScale(scale).unscaledValue();
        var high = max.toBigDecimal().setScale(scale).unscaledValue();
        return Numeric.of(between(env, low, high), scale);
    }

    private static void checkFinite(String which, Numeric bound) {
        if (!bound.isFinite()) {
            throw SqlErrors.invalidParameter(
                    which + " bound cannot be " + (bound.isNaN() ? "NaN" : "infinity"));
        }
    }

    /// Draws as many bits as the range has, until they lie in the range. So all values are equally
    /// likely.
    private static BigInteger between(Env env, BigInteger min, BigInteger max) {
        var range = max.subtract(min);
        if (range.signum() < 0) {
            throw SqlErrors.invalidParameter(
                    "lower bound must be less than or equal to upper bound");
        }
        while (true) {
            var drawn = BigInteger.ZERO;
            for (int missing = range.bitLength(); missing > 0; missing -= BITS) {
                int count = Math.min(missing, BITS);
                long bits = (long) Math.scalb(env.random(), count);
                drawn = drawn.shiftLeft(count).or(BigInteger.valueOf(bits));
            }
            if (drawn.compareTo(range) <= 0) {
                return min.add(drawn);
            }
        }
    }

    /// Returns a value of the standard normal distribution, by the Box-Muller transform.
    public static double normal(Env env) {
        double radius = Math.sqrt(-2 * Math.log(1 - env.random()));
        return radius * Math.sin(2 * Math.PI * (1 - env.random()));
    }
}
