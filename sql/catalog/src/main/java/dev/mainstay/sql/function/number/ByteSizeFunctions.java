package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.numeric;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.NumericCodec;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;

/// Formats and parses sizes in bytes: `pg_size_pretty` and `pg_size_bytes`.
public final class ByteSizeFunctions {

    private static final List<String> UNITS = List.of("bytes", "kB", "MB", "GB", "TB", "PB");

    /// The value from which the next larger unit is used.
    private static final long LIMIT = 10 * 1024;

    private ByteSizeFunctions() {}

    public static void register(Builtins builtins) {
        builtins.one("pg_size_pretty", (_, a) -> pretty(Numeric.of(int8(a))))
                .one("pg_size_pretty_numeric", (_, a) -> pretty(numeric(a)))
                .one("pg_size_bytes", (_, a) -> bytes(text(a)));
    }

    private static String pretty(Numeric size) {
        if (!size.isFinite() || size.abs().compareTo(Numeric.of(LIMIT)) < 0) {
            return size + " bytes";
        }
        // Keep one extra bit for rounding.
        BigInteger halves = size.truncate(0).unscaled().abs().shiftRight(9);
        int unit = 1;
        while (unit < UNITS.size() - 1
                && halves.compareTo(BigInteger.valueOf(2 * LIMIT - 1)) >= 0) {
            halves = halves.shiftRight(10);
            unit++;
        }
        var rounded = halves.add(BigInteger.ONE).shiftRight(1);
        return (size.signum() < 0 ? rounded.negate() : rounded) + " " + UNITS.get(unit);
    }

    private static Object bytes(String text) {
        int start = Ascii.skipSpace(text, 0);
        int end = numberEnd(text, start);
        if (end < 0) {
            throw invalid(text);
        }
        var number = NumericCodec.read(text.substring(start, end));
        var unit = Ascii.trim(text.substring(end));
        return IntegerWidth.INT8.of(number.multiply(Numeric.of(factor(unit, text))));
    }

    /// Returns the index after `[+-]digits[.digits][e[+-]digits]`, or -1 if there is no number.
    private static int numberEnd(String text, int start) {
        int at = start;
        if (text.startsWith("-", at) || text.startsWith("+", at)) {
            at++;
        }
        int whole = Ascii.skipDigits(text, at);
        int end = whole;
        boolean hasDigits = whole > at;
        if (text.startsWith(".", end)) {
            end = Ascii.skipDigits(text, end + 1);
            hasDigits |= end > whole + 1;
        }
        if (!hasDigits) {
            return -1;
        }
        if (text.regionMatches(true, end, "e", 0, 1)) {
            int sign = text.startsWith("-", end + 1) || text.startsWith("+", end + 1) ? 2 : 1;
            int exponent = Ascii.skipDigits(text, end + sign);
            return exponent > end + sign ? exponent : end;
        }
        return end;
    }

    private static long factor(String unit, String text) {
        return switch (unit.toLowerCase(Locale.ROOT)) {
            case "", "bytes", "b" -> 1;
            case "kb" -> 1L << 10;
            case "mb" -> 1L << 20;
            case "gb" -> 1L << 30;
            case "tb" -> 1L << 40;
            case "pb" -> 1L << 50;
            default ->
                    throw invalid(text)
                            .withDetail("Invalid size unit: \"" + unit + "\".")
                            .withHint(
                                    "Valid units are \"bytes\", \"kB\", \"MB\", \"GB\", \"TB\", and"
                                            + " \"PB\".");
        };
    }

    private static SqlException invalid(String text) {
        return SqlErrors.invalidParameter("invalid size: \"" + text + "\"");
    }
}
