package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.float8;

import dev.mainstay.sql.function.Builtins;
import java.util.function.DoubleUnaryOperator;

/// Trigonometric functions in radians, and hyperbolic functions. [DegreeTrigonometry] has the
/// functions in degrees.
public final class Trigonometry {

    static final double RADIANS_PER_DEGREE = 0.017453292519943295;

    private Trigonometry() {}

    public static void register(Builtins builtins) {
        registerAngles(builtins);
        registerHyperbolic(builtins);
        DegreeTrigonometry.register(builtins);
    }

    private static void registerAngles(Builtins builtins) {
        builtins.one("dsin", (_, a) -> Math.sin(angle(float8(a))))
                .one("dcos", (_, a) -> Math.cos(angle(float8(a))))
                .one("dtan", (_, a) -> Math.tan(angle(float8(a))))
                .one("dcot", (_, a) -> 1 / Math.tan(angle(float8(a))))
                .one("dasin", (_, a) -> Math.asin(ratio(float8(a))))
                .one("dacos", (_, a) -> Math.acos(ratio(float8(a))))
                .one("datan", (_, a) -> Math.atan(float8(a)))
                .two("datan2", (_, a, b) -> Math.atan2(float8(a), float8(b)));
    }

    /// Rejects an infinite angle.
    static double angle(double value) {
        if (Double.isInfinite(value)) {
            throw NumberErrors.inputOutOfRange();
        }
        return value;
    }

    static double ratio(double value) {
        if (value < -1 || value > 1) {
            throw NumberErrors.inputOutOfRange();
        }
        return value;
    }

    private static void registerHyperbolic(Builtins builtins) {
        add(builtins, "dsinh", Math::sinh);
        add(builtins, "dcosh", Trigonometry::cosh);
        add(builtins, "dtanh", StrictMath::tanh);
        add(builtins, "dasinh", Trigonometry::inverseSinh);
        add(builtins, "dacosh", Trigonometry::inverseCosh);
        add(builtins, "datanh", Trigonometry::inverseTanh);
    }

    private static void add(Builtins builtins, String source, DoubleUnaryOperator function) {
        builtins.one(source, (_, a) -> function.applyAsDouble(float8(a)));
    }

    private static double cosh(double value) {
        double size = Math.abs(value);
        // Between these bounds, the formula with `exp` is more accurate.
        if (size < 0.35 || size > 22) {
            return Math.cosh(value);
        }
        double power = Math.exp(size);
        return power / 2 + 0.5 / power;
    }

    private static double inverseSinh(double value) {
        double size = Math.abs(value);
        if (size > 0x1p28 || Double.isNaN(value)) {
            return Math.copySign(Math.log(size) + Math.log(2), value);
        }
        double square = size * size;
        double result =
                size > 2
                        ? Math.log(2 * size + 1 / (Math.sqrt(square + 1) + size))
                        : Math.log1p(size + square / (1 + Math.sqrt(1 + square)));
        return Math.copySign(result, value);
    }

    private static double inverseCosh(double value) {
        if (value < 1) {
            throw NumberErrors.inputOutOfRange();
        }
        if (value > 0x1p28) {
            return Math.log(value) + Math.log(2);
        }
        if (value > 2) {
            return Math.log(2 * value - 1 / (value + Math.sqrt(value * value - 1)));
        }
        double above = value - 1;
        return Math.log1p(above + Math.sqrt(2 * above + above * above));
    }

    private static double inverseTanh(double value) {
        ratio(value);
        double size = Math.abs(value);
        double twice = size + size;
        double result =
                size < 0.5
                        ? 0.5 * Math.log1p(twice + twice * size / (1 - size))
                        : 0.5 * Math.log1p(twice / (1 - size));
        return Math.copySign(result, value);
    }
}
