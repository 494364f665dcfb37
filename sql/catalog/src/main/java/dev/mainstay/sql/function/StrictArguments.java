package dev.mainstay.sql.function;

import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Casts the arguments of strict functions, which are never null, to their Java types.
public final class StrictArguments {

    private StrictArguments() {}

    public static boolean bool(@Nullable Object value) {
        return (boolean) Objects.requireNonNull(value);
    }

    public static short int2(@Nullable Object value) {
        return (short) Objects.requireNonNull(value);
    }

    public static int int4(@Nullable Object value) {
        return (int) Objects.requireNonNull(value);
    }

    /// Also reads oid and every other type whose values are `Long`s.
    public static long int8(@Nullable Object value) {
        return (long) Objects.requireNonNull(value);
    }

    /// Reads an int2, int4 or int8.
    public static long integer(@Nullable Object value) {
        return ((Number) Objects.requireNonNull(value)).longValue();
    }

    public static float float4(@Nullable Object value) {
        return (float) Objects.requireNonNull(value);
    }

    public static double float8(@Nullable Object value) {
        return (double) Objects.requireNonNull(value);
    }

    public static Numeric numeric(@Nullable Object value) {
        return (Numeric) Objects.requireNonNull(value);
    }

    public static String text(@Nullable Object value) {
        return (String) Objects.requireNonNull(value);
    }

    public static Bytes bytes(@Nullable Object value) {
        return (Bytes) Objects.requireNonNull(value);
    }

    public static PgArray array(@Nullable Object value) {
        return (PgArray) Objects.requireNonNull(value);
    }

    public static PgRecord row(@Nullable Object value) {
        return (PgRecord) Objects.requireNonNull(value);
    }

    /// Reads a float4 or float8.
    public static double real(@Nullable Object value) {
        return ((Number) Objects.requireNonNull(value)).doubleValue();
    }
}
