package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.int2;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.integer;

import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.function.Builtins;

/// Arithmetic and bitwise operators of int2, int4 and int8.
public final class IntegerFunctions {

    private IntegerFunctions() {}

    public static void register(Builtins builtins) {
        registerInt4(builtins);
        registerInt8(builtins);
        // An operator that mixes two types returns the wider type.
        registerMixed(builtins, "int2", IntegerWidth.INT2);
        registerMixed(builtins, "int24", IntegerWidth.INT4);
        registerMixed(builtins, "int42", IntegerWidth.INT4);
        for (var pair : new String[] {"int28", "int82", "int48", "int84"}) {
            registerMixed(builtins, pair, IntegerWidth.INT8);
        }
        builtins.two("int2mod", (_, a, b) -> (short) remainder(int2(a), int2(b)));
        registerSigns(builtins);
        registerBits(builtins);
        registerDivisors(builtins);
    }

    private static void registerInt4(Builtins builtins) {
        builtins.two(
                        "int4pl",
                        (_, a, b) -> {
                            int x = int4(a);
                            int y = int4(b);
                            int sum = x + y;
                            if (((x ^ sum) & (y ^ sum)) < 0) {
                                throw IntegerWidth.INT4.outOfRange();
                            }
                            return sum;
                        })
                .two("int4mi", (_, a, b) -> IntegerWidth.INT4.of((long) int4(a) - int4(b)))
                .two("int4mul", (_, a, b) -> IntegerWidth.INT4.of((long) int4(a) * int4(b)))
                .two("int4div", (_, a, b) -> IntegerWidth.INT4.of(quotient(int4(a), int4(b))))
                .two("int4mod", (_, a, b) -> (int) remainder(int4(a), int4(b)))
                .one("int4inc", (_, a) -> IntegerWidth.INT4.of(int4(a) + 1L));
    }

    private static void registerInt8(Builtins builtins) {
        builtins.two("int8pl", (_, a, b) -> add(int8(a), int8(b)))
                .two("int8mi", (_, a, b) -> subtract(int8(a), int8(b)))
                .two("int8mul", (_, a, b) -> multiply(int8(a), int8(b)))
                .two("int8div", (_, a, b) -> quotient(int8(a), int8(b)))
                .two("int8mod", (_, a, b) -> remainder(int8(a), int8(b)))
                .one("int8inc", (_, a) -> add(int8(a), 1))
                .one("int8dec", (_, a) -> subtract(int8(a), 1));
    }

    private static void registerMixed(Builtins builtins, String pair, IntegerWidth width) {
        builtins.two(pair + "pl", (_, a, b) -> width.of(add(integer(a), integer(b))))
                .two(pair + "mi", (_, a, b) -> width.of(subtract(integer(a), integer(b))))
                .two(pair + "mul", (_, a, b) -> width.of(multiply(integer(a), integer(b))))
                .two(pair + "div", (_, a, b) -> width.of(quotient(integer(a), integer(b))));
    }

    public static long add(long a, long b) {
        long sum = a + b;
        if (((a ^ sum) & (b ^ sum)) < 0) {
            throw IntegerWidth.INT8.outOfRange();
        }
        return sum;
    }

    static long subtract(long a, long b) {
        long difference = a - b;
        if (((a ^ b) & (a ^ difference)) < 0) {
            throw IntegerWidth.INT8.outOfRange();
        }
        return difference;
    }

    static long multiply(long a, long b) {
        long product = a * b;
        if (Math.multiplyHigh(a, b) != product >> 63) {
            throw IntegerWidth.INT8.outOfRange();
        }
        return product;
    }

    private static long quotient(long a, long b) {
        if (b == 0) {
            throw ValueErrors.divisionByZero();
        }
        if (a == Long.MIN_VALUE && b == -1) {
            throw IntegerWidth.INT8.outOfRange();
        }
        return a / b;
    }

    private static long remainder(long a, long b) {
        if (b == 0) {
            throw ValueErrors.divisionByZero();
        }
        return a % b;
    }

    private static void registerSigns(Builtins builtins) {
        for (var width : IntegerWidth.values()) {
            var type = width.prefix();
            builtins.one(type + "um", (_, a) -> width.of(subtract(0, integer(a))))
                    .one(type + "up", (_, a) -> a)
                    .one(type + "abs", (_, a) -> width.of(abs(integer(a))))
                    .two(type + "larger", (_, a, b) -> integer(a) > integer(b) ? a : b)
                    .two(type + "smaller", (_, a, b) -> integer(a) < integer(b) ? a : b);
        }
    }

    private static long abs(long value) {
        return value < 0 ? subtract(0, value) : value;
    }

    private static void registerBits(Builtins builtins) {
        for (var width : IntegerWidth.values()) {
            var type = width.prefix();
            builtins.two(type + "and", (_, a, b) -> width.cut(integer(a) & integer(b)))
                    .two(type + "or", (_, a, b) -> width.cut(integer(a) | integer(b)))
                    .two(type + "xor", (_, a, b) -> width.cut(integer(a) ^ integer(b)))
                    .one(type + "not", (_, a) -> width.cut(~integer(a)));
        }
        builtins.two("int2shl", (_, a, b) -> (short) (int2(a) << int4(b)))
                .two("int2shr", (_, a, b) -> (short) (int2(a) >> int4(b)))
                .two("int4shl", (_, a, b) -> int4(a) << int4(b))
                .two("int4shr", (_, a, b) -> int4(a) >> int4(b))
                .two("int8shl", (_, a, b) -> int8(a) << int4(b))
                .two("int8shr", (_, a, b) -> int8(a) >> int4(b));
    }

    private static void registerDivisors(Builtins builtins) {
        builtins.two("int4gcd", (_, a, b) -> IntegerWidth.INT4.of(gcd(int4(a), int4(b))))
                .two("int4lcm", (_, a, b) -> IntegerWidth.INT4.of(lcm(int4(a), int4(b))))
                .two("int8gcd", (_, a, b) -> abs(gcd(int8(a), int8(b))))
                .two("int8lcm", (_, a, b) -> lcm(int8(a), int8(b)));
    }

    /// Returns the greatest common divisor. The result is negative only if it is 2⁶³, which
    /// overflows.
    private static long gcd(long a, long b) {
        long x = a;
        long y = b;
        while (y != 0) {
            long rest = x % y;
            x = y;
            y = rest;
        }
        return Math.abs(x);
    }

    private static long lcm(long a, long b) {
        return a == 0 || b == 0 ? 0 : abs(multiply(a / gcd(a, b), b));
    }
}
