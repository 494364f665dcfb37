package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.StrictArguments.float4;
import static dev.mainstay.sql.function.StrictArguments.float8;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.integer;
import static dev.mainstay.sql.function.StrictArguments.numeric;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Floats;
import dev.mainstay.sql.type.Numeric;

/// Casts between the number types, bool and "char".
public final class NumberCasts {

    private static final long MAX_OID = 0xFFFF_FFFFL;

    private NumberCasts() {}

    public static void register(Builtins builtins) {
        registerIntegers(builtins);
        registerFloats(builtins);
        registerNumeric(builtins);
        builtins.one("int4_bool", (_, a) -> int4(a) != 0)
                .one("bool_int4", (_, a) -> bool(a) ? 1 : 0)
                .one("chartoi4", (_, a) -> text(a).isEmpty() ? 0 : (int) (byte) text(a).charAt(0))
                .one("i4tochar", (_, a) -> internalChar(int4(a)))
                .one("int4tooid", (_, a) -> int4(a) & MAX_OID)
                .one("oidtoint4", (_, a) -> (int) int8(a))
                .one("oidtoi8", (_, a) -> a)
                .one("i8tooid", (_, a) -> oid(int8(a)))
                .one("xid8toxid", (_, a) -> int8(a) & MAX_OID);
    }

    private static String internalChar(int value) {
        if (value < Byte.MIN_VALUE || value > Byte.MAX_VALUE) {
            throw ValueErrors.outOfRange("\"char\"");
        }
        return value == 0 ? "" : String.valueOf((char) (value & 0xFF));
    }

    private static long oid(long value) {
        if (value < 0 || value > MAX_OID) {
            throw ValueErrors.outOfRange("OID");
        }
        return value;
    }

    private static void registerIntegers(Builtins builtins) {
        builtins.one("i2toi4", (_, a) -> (int) integer(a))
                .one("i4toi2", (_, a) -> IntegerWidth.INT2.of(integer(a)))
                .one("int28", (_, a) -> integer(a))
                .one("int48", (_, a) -> integer(a))
                .one("int82", (_, a) -> IntegerWidth.INT2.of(integer(a)))
                .one("int84", (_, a) -> IntegerWidth.INT4.of(integer(a)));
    }

    private static void registerFloats(Builtins builtins) {
        for (var source : new String[] {"i2tod", "i4tod", "i8tod"}) {
            builtins.one(source, (_, a) -> (double) integer(a));
        }
        for (var source : new String[] {"i2tof", "i4tof", "i8tof"}) {
            builtins.one(source, (_, a) -> (float) integer(a));
        }
        for (var width : IntegerWidth.values()) {
            char digit = width.prefix().charAt(3);
            builtins.one("dtoi" + digit, (_, a) -> width.of(float8(a)))
                    .one("ftoi" + digit, (_, a) -> width.of((double) float4(a)));
        }
        builtins.one("ftod", (_, a) -> (double) float4(a)).one("dtof", (_, a) -> real(float8(a)));
    }

    static float real(double value) {
        float result = (float) value;
        if (Float.isInfinite(result) && !Double.isInfinite(value)) {
            throw NumberErrors.overflow();
        }
        if (result == 0 && value != 0) {
            throw NumberErrors.underflow();
        }
        return result;
    }

    private static void registerNumeric(Builtins builtins) {
        for (var width : IntegerWidth.values()) {
            builtins.one(width.prefix() + "_numeric", (_, a) -> Numeric.of(integer(a)))
                    .one("numeric_" + width.prefix(), (_, a) -> width.of(numeric(a)));
        }
        builtins.one("float8_numeric", (_, a) -> Floats.toNumeric(float8(a)))
                .one("float4_numeric", (_, a) -> Floats.toNumeric(float4(a)))
                .one("numeric_float8", (_, a) -> Floats.toDouble(numeric(a)))
                .one("numeric_float4", (_, a) -> Floats.toReal(numeric(a)));
    }
}
