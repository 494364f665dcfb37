package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.integer;
import static dev.mainstay.sql.function.StrictArguments.numeric;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.type.Numeric;

/// Arithmetic and casts of money, which counts hundredths.
public final class MoneyFunctions {

    private MoneyFunctions() {}

    public static void register(Builtins builtins) {
        builtins.two("cash_pl", (_, a, b) -> add(int8(a), int8(b)))
                .one("cash_words", (_, a) -> MoneyWords.of(int8(a)))
                .two("cash_mi", (_, a, b) -> subtract(int8(a), int8(b)))
                .two("cash_div_cash", (_, a, b) -> ratio((double) int8(a), (double) int8(b)))
                .two("cashlarger", (_, a, b) -> Math.max(int8(a), int8(b)))
                .two("cashsmaller", (_, a, b) -> Math.min(int8(a), int8(b)))
                .one("cash_numeric", (_, a) -> Numeric.of(int8(a), 2))
                .one("numeric_cash", (_, a) -> ofNumeric(numeric(a)))
                .one("int4_cash", (_, a) -> ofInteger(integer(a)))
                .one("int8_cash", (_, a) -> ofInteger(integer(a)));
        for (var type : new String[] {"int2", "int4", "int8"}) {
            builtins.two("cash_mul_" + type, (_, a, b) -> multiply(int8(a), integer(b)))
                    .two(type + "_mul_cash", (_, a, b) -> multiply(int8(b), integer(a)))
                    .two("cash_div_" + type, (_, a, b) -> quotient(int8(a), integer(b)));
        }
        for (var type : new String[] {"flt4", "flt8"}) {
            builtins.two(
                            "cash_mul_" + type,
                            (_, a, b) -> multiply(int8(a), StrictArguments.real(b)))
                    .two(
                            type + "_mul_cash",
                            (_, a, b) -> multiply(int8(b), StrictArguments.real(a)))
                    .two(
                            "cash_div_" + type,
                            (_, a, b) ->
                                    rounded(
                                            FloatFunctions.divide(
                                                    (double) int8(a), StrictArguments.real(b))));
        }
    }

    private static double ratio(double a, double b) {
        if (b == 0) {
            throw ValueErrors.divisionByZero();
        }
        return a / b;
    }

    private static long quotient(long a, long b) {
        if (b == 0) {
            throw ValueErrors.divisionByZero();
        }
        return a / b;
    }

    private static long rounded(double value) {
        double whole = Math.rint(value);
        if (!(whole >= Long.MIN_VALUE && whole < -(double) Long.MIN_VALUE)) {
            throw ValueErrors.outOfRange("money");
        }
        return (long) whole;
    }

    private static long multiply(long amount, double by) {
        return rounded(FloatFunctions.multiply((double) amount, by));
    }

    private static long multiply(long amount, long by) {
        long product = amount * by;
        if (Math.multiplyHigh(amount, by) != product >> 63) {
            throw ValueErrors.outOfRange("money");
        }
        return product;
    }

    private static long add(long a, long b) {
        long sum = a + b;
        if (((a ^ sum) & (b ^ sum)) < 0) {
            throw ValueErrors.outOfRange("money");
        }
        return sum;
    }

    private static long subtract(long a, long b) {
        long difference = a - b;
        if (((a ^ b) & (a ^ difference)) < 0) {
            throw ValueErrors.outOfRange("money");
        }
        return difference;
    }

    private static long ofInteger(long value) {
        return IntegerFunctions.multiply(value, 100);
    }

    private static Object ofNumeric(Numeric value) {
        if (!value.isFinite()) {
            throw SqlErrors.notSupported(
                    "cannot convert " + (value.isNaN() ? "NaN" : "infinity") + " to bigint");
        }
        return IntegerWidth.INT8.of(value.multiply(Numeric.of(100)));
    }
}
