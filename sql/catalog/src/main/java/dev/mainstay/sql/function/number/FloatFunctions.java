package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.float4;
import static dev.mainstay.sql.function.StrictArguments.float8;
import static dev.mainstay.sql.function.StrictArguments.real;

import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.function.Builtins;

/// Arithmetic, roots, powers and logarithms of float4 and float8. Overflow and underflow are
/// errors.
public final class FloatFunctions {

    private FloatFunctions() {}

    public static void register(Builtins builtins) {
        builtins.two("float8pl", (_, a, b) -> add(float8(a), float8(b)))
                .two("float8mi", (_, a, b) -> add(float8(a), -float8(b)))
                .two("float8mul", (_, a, b) -> multiply(float8(a), float8(b)))
                .two("float8div", (_, a, b) -> divide(float8(a), float8(b)));
        // Operators that mix float4 and float8 compute in float8.
        for (var pair : new String[] {"float48", "float84"}) {
            builtins.two(pair + "pl", (_, a, b) -> add(real(a), real(b)))
                    .two(pair + "mi", (_, a, b) -> add(real(a), -real(b)))
                    .two(pair + "mul", (_, a, b) -> multiply(real(a), real(b)))
                    .two(pair + "div", (_, a, b) -> divide(real(a), real(b)));
        }
        registerReal(builtins);
        registerSigns(builtins);
        registerRounding(builtins);
        registerPowers(builtins);
    }

    private static void registerReal(Builtins builtins) {
        builtins.two("float4pl", (_, a, b) -> sum(float4(a), float4(b)))
                .two("float4mi", (_, a, b) -> sum(float4(a), -float4(b)))
                .two("float4mul", (_, a, b) -> NumberCasts.real(multiply(float4(a), float4(b))))
                .two("float4div", (_, a, b) -> NumberCasts.real(divide(float4(a), float4(b))));
    }

    private static float sum(float a, float b) {
        float sum = a + b;
        if (Float.isInfinite(sum) && !Float.isInfinite(a) && !Float.isInfinite(b)) {
            throw NumberErrors.overflow();
        }
        return sum;
    }

    public static double add(double a, double b) {
        double sum = a + b;
        if (Double.isInfinite(sum)) {
            checkOverflow(a, b);
        }
        return sum;
    }

    /// Call when the sum of `a` and `b` is infinite. Throws unless an operand was infinite too.
    public static void checkOverflow(double a, double b) {
        if (!Double.isInfinite(a) && !Double.isInfinite(b)) {
            throw NumberErrors.overflow();
        }
    }

    public static double multiply(double a, double b) {
        double product = a * b;
        if (Double.isInfinite(product) && !Double.isInfinite(a) && !Double.isInfinite(b)) {
            throw NumberErrors.overflow();
        }
        if (product == 0 && a != 0 && b != 0) {
            throw NumberErrors.underflow();
        }
        return product;
    }

    public static double divide(double a, double b) {
        if (b == 0 && !Double.isNaN(a)) {
            throw ValueErrors.divisionByZero();
        }
        double quotient = a / b;
        if (Double.isInfinite(quotient) && !Double.isInfinite(a)) {
            throw NumberErrors.overflow();
        }
        if (quotient == 0 && a != 0 && !Double.isInfinite(b)) {
            throw NumberErrors.underflow();
        }
        return quotient;
    }

    private static void registerSigns(Builtins builtins) {
        builtins.one("float8um", (_, a) -> -float8(a))
                .one("float8up", (_, a) -> a)
                .one("float8abs", (_, a) -> Math.abs(float8(a)))
                .two("float8larger", (_, a, b) -> isGreater(real(a), real(b)) ? a : b)
                .two("float8smaller", (_, a, b) -> isGreater(real(b), real(a)) ? a : b)
                .one("float4um", (_, a) -> -float4(a))
                .one("float4up", (_, a) -> a)
                .one("float4abs", (_, a) -> Math.abs(float4(a)))
                .two("float4larger", (_, a, b) -> isGreater(real(a), real(b)) ? a : b)
                .two("float4smaller", (_, a, b) -> isGreater(real(b), real(a)) ? a : b);
    }

    /// Returns true if `a > b`, where NaN is greater than every other value.
    private static boolean isGreater(double a, double b) {
        return a > b || (Double.isNaN(a) && !Double.isNaN(b));
    }

    private static void registerRounding(Builtins builtins) {
        builtins.one("dround", (_, a) -> Math.rint(float8(a)))
                .one("dceil", (_, a) -> Math.ceil(float8(a)))
                .one("dfloor", (_, a) -> Math.floor(float8(a)))
                .one("dtrunc", (_, a) -> truncate(float8(a)))
                .one("dsign", (_, a) -> sign(float8(a)));
    }

    private static double truncate(double value) {
        return value < 0 ? Math.ceil(value) : Math.floor(value);
    }

    private static double sign(double value) {
        return value > 0 ? 1 : value < 0 ? -1 : 0;
    }

    private static void registerPowers(Builtins builtins) {
        builtins.one("dsqrt", (_, a) -> squareRoot(float8(a)))
                .one("dcbrt", (_, a) -> StrictMath.cbrt(float8(a)))
                .one("dexp", (_, a) -> exp(float8(a)))
                .one("dlog1", (_, a) -> Math.log(logarithmic(float8(a))))
                .one("dlog10", (_, a) -> StrictMath.log10(logarithmic(float8(a))))
                .two("dpow", (_, a, b) -> power(float8(a), float8(b)))
                .zero("dpi", _ -> Math.PI)
                .one("degrees", (_, a) -> divide(float8(a), Trigonometry.RADIANS_PER_DEGREE))
                .one("radians", (_, a) -> multiply(float8(a), Trigonometry.RADIANS_PER_DEGREE));
    }

    private static double squareRoot(double value) {
        if (value < 0) {
            throw NumberErrors.power("cannot take square root of a negative number");
        }
        return Math.sqrt(value);
    }

    private static double logarithmic(double value) {
        if (value <= 0) {
            throw NumberErrors.logarithm(value == 0);
        }
        return value;
    }

    private static double exp(double value) {
        double result = Math.exp(value);
        return Double.isInfinite(value) ? result : inRange(result);
    }

    private static double inRange(double result) {
        if (Double.isInfinite(result)) {
            throw NumberErrors.overflow();
        }
        if (result == 0) {
            throw NumberErrors.underflow();
        }
        return result;
    }

    private static double power(double base, double exponent) {
        if (base == 1 || exponent == 0) {
            return 1;
        }
        if (Double.isNaN(base) || Double.isNaN(exponent)) {
            return Double.NaN;
        }
        if (base == 0 && exponent < 0) {
            throw NumberErrors.power("zero raised to a negative power is undefined");
        }
        if (base < 0 && Math.floor(exponent) != exponent) {
            throw NumberErrors.power(
                    "a negative number raised to a non-integer power yields a complex result");
        }
        if (Double.isInfinite(exponent) && base == -1) {
            return 1;
        }
        double result = Math.pow(base, exponent);
        boolean isExact = base == 0 || Double.isInfinite(base) || Double.isInfinite(exponent);
        return isExact ? result : inRange(result);
    }
}
