package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.float8;

import dev.mainstay.sql.function.Builtins;

/// Angles in degrees, exact where people expect it: `sind(30)` is 0.5.
///
/// Each function is scaled so that it meets its known values at 30, 45 and 60 degrees, the first
/// quadrant serves the other three.
final class DegreeTrigonometry {

    private static final double RADIANS = Trigonometry.RADIANS_PER_DEGREE;
    private static final double SIN_30 = Math.sin(30 * RADIANS);
    private static final double ONE_MINUS_COS_60 = 1 - Math.cos(60 * RADIANS);
    private static final double ASIN_HALF = Math.asin(0.5);
    private static final double ACOS_HALF = Math.acos(0.5);
    private static final double ATAN_ONE = Math.atan(1);
    private static final double TAN_45 = sinAcute(45) / cosAcute(45);
    private static final double COT_45 = cosAcute(45) / sinAcute(45);

    private DegreeTrigonometry() {}

    static void register(Builtins builtins) {
        builtins.one("dsind", (_, a) -> sin(float8(a)))
                .one("dcosd", (_, a) -> cos(float8(a)))
                .one("dtand", (_, a) -> tan(float8(a)))
                .one("dcotd", (_, a) -> cot(float8(a)))
                .one("dasind", (_, a) -> arcSin(float8(a)))
                .one("dacosd", (_, a) -> arcCos(float8(a)))
                .one("datand", (_, a) -> arcTan(float8(a)))
                .two("datan2d", (_, a, b) -> Math.atan2(float8(a), float8(b)) / ATAN_ONE * 45);
    }

    /// Returns the sine of an angle from 0 to 30 degrees.
    private static double sinSmall(double degrees) {
        return Math.sin(degrees * RADIANS) / SIN_30 / 2;
    }

    /// Returns the cosine of an angle from 0 to 60 degrees.
    private static double cosSmall(double degrees) {
        return 1 - (1 - Math.cos(degrees * RADIANS)) / ONE_MINUS_COS_60 / 2;
    }

    private static double sinAcute(double degrees) {
        return degrees <= 30 ? sinSmall(degrees) : cosSmall(90 - degrees);
    }

    private static double cosAcute(double degrees) {
        return degrees <= 60 ? cosSmall(degrees) : sinSmall(90 - degrees);
    }

    private static double sin(double value) {
        double degrees = Trigonometry.angle(value) % 360;
        int sign = 1;
        if (degrees < 0) {
            degrees = -degrees;
            sign = -sign;
        }
        if (degrees > 180) {
            degrees = 360 - degrees;
            sign = -sign;
        }
        return sign * sinAcute(degrees > 90 ? 180 - degrees : degrees);
    }

    private static double cos(double value) {
        double degrees = Math.abs(Trigonometry.angle(value) % 360);
        if (degrees > 180) {
            degrees = 360 - degrees;
        }
        return degrees > 90 ? -cosAcute(180 - degrees) : cosAcute(degrees);
    }

    private static double tan(double value) {
        return slope(value, true);
    }

    private static double cot(double value) {
        return slope(value, false);
    }

    private static double slope(double value, boolean isTangent) {
        double degrees = Trigonometry.angle(value) % 360;
        int sign = 1;
        if (degrees < 0) {
            degrees = -degrees;
            sign = -sign;
        }
        if (degrees > 180) {
            degrees = 360 - degrees;
            sign = -sign;
        }
        if (degrees > 90) {
            degrees = 180 - degrees;
            sign = -sign;
        }
        double result =
                isTangent
                        ? sinAcute(degrees) / cosAcute(degrees) / TAN_45
                        : cosAcute(degrees) / sinAcute(degrees) / COT_45;
        // Never return -0.
        return sign * result == 0 ? 0 : sign * result;
    }

    private static double arcSinPositive(double ratio) {
        return ratio <= 0.5
                ? Math.asin(ratio) / ASIN_HALF * 30
                : 90 - Math.acos(ratio) / ACOS_HALF * 60;
    }

    private static double arcCosPositive(double ratio) {
        return ratio <= 0.5
                ? 90 - Math.asin(ratio) / ASIN_HALF * 30
                : Math.acos(ratio) / ACOS_HALF * 60;
    }

    private static double arcSin(double value) {
        double ratio = Trigonometry.ratio(value);
        return ratio >= 0 ? arcSinPositive(ratio) : -arcSinPositive(-ratio);
    }

    private static double arcCos(double value) {
        double ratio = Trigonometry.ratio(value);
        return ratio >= 0 ? arcCosPositive(ratio) : 90 + arcSinPositive(-ratio);
    }

    private static double arcTan(double value) {
        return Math.atan(value) / ATAN_ONE * 45;
    }
}
