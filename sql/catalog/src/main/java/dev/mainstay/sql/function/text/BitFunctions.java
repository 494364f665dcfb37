package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.int8;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.BitCodec;
import dev.mainstay.sql.type.BitString;
import dev.mainstay.sql.type.SubstringSearch;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Functions of bit strings: substrings, bitwise operators, shifts, and casts from and to integers.
public final class BitFunctions {

    private BitFunctions() {}

    private static BitString bits(@Nullable Object value) {
        return (BitString) Objects.requireNonNull(value);
    }

    public static void register(Builtins builtins) {
        builtins.many("bit", (_, a) -> BitCodec.fit(bits(a[0]), int4(a[1]), false, bool(a[2])))
                .many("varbit", (_, a) -> BitCodec.fit(bits(a[0]), int4(a[1]), true, bool(a[2])))
                .one("bitlength", (_, a) -> bits(a).length())
                .one("#1812", (_, a) -> bits(a).length())
                .one("bitoctetlength", (_, a) -> bits(a).bytes().length)
                .one("bit_bit_count", (_, a) -> ByteFunctions.bitCount(bits(a).bytes()))
                .two("bitcat", (_, a, b) -> concat(bits(a), bits(b)))
                .two("bitposition", (_, a, b) -> position(bits(a), bits(b)));
        registerLogic(builtins);
        registerNumbers(builtins);
        registerParts(builtins);
    }

    /// Bits `start` to `end` of a value.
    private static BitString slice(BitString value, int start, int end) {
        int length = end - start;
        var bytes = new byte[BitString.byteCount(length)];
        int shift = start & 7;
        for (int i = 0; i < bytes.length; i++) {
            int at = (start >> 3) + i;
            int next = at + 1 < value.bytes().length ? value.bytes()[at + 1] & 0xFF : 0;
            bytes[i] = (byte) ((value.bytes()[at] << shift) | (next >> (8 - shift)));
        }
        // Resizing clears the unused bits of the last byte.
        return new BitString(bytes.length * 8, bytes).resize(length);
    }

    private static BitString concat(BitString a, BitString b) {
        var bytes = Arrays.copyOf(a.bytes(), BitString.byteCount(a.length() + b.length()));
        int shift = a.length() & 7;
        int at = a.length() >> 3;
        for (byte part : b.bytes()) {
            bytes[at] |= (byte) ((part & 0xFF) >> shift);
            at++;
            if (at < bytes.length) {
                bytes[at] |= (byte) ((part & 0xFF) << (8 - shift));
            }
        }
        return new BitString(a.length() + b.length(), bytes);
    }

    private static int position(BitString value, BitString part) {
        if (value.length() == 0) {
            return 0;
        }
        return 1
                + SubstringSearch.indexOf(
                        i -> value.isSet(i) ? 1 : 0,
                        value.length(),
                        i -> part.isSet(i) ? 1 : 0,
                        part.length(),
                        0);
    }

    @FunctionalInterface
    private interface Logic {
        int apply(int a, int b);
    }

    private static void registerLogic(Builtins builtins) {
        builtins.two("bit_and", (_, a, b) -> combine("AND", bits(a), bits(b), (x, y) -> x & y))
                .two("bit_or", (_, a, b) -> combine("OR", bits(a), bits(b), (x, y) -> x | y))
                .two("bitxor", (_, a, b) -> combine("XOR", bits(a), bits(b), (x, y) -> x ^ y))
                .one("bitnot", (_, a) -> not(bits(a)))
                .two("bitshiftleft", (_, a, b) -> shift(bits(a), int4(b)))
                .two("bitshiftright", (_, a, b) -> shift(bits(a), -(long) int4(b)));
    }

    private static BitString combine(String name, BitString a, BitString b, Logic logic) {
        if (a.length() != b.length()) {
            throw new SqlException(
                    SqlState.STRING_DATA_LENGTH_MISMATCH,
                    "cannot " + name + " bit strings of different sizes");
        }
        var bytes = new byte[a.bytes().length];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) logic.apply(a.bytes()[i], b.bytes()[i]);
        }
        return new BitString(a.length(), bytes);
    }

    private static BitString not(BitString value) {
        var bytes = new byte[value.bytes().length];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) ~value.bytes()[i];
        }
        return new BitString(bytes.length * 8, bytes).resize(value.length());
    }

    /// Shifts left, or right if `by` is negative, and keeps the length.
    private static BitString shift(BitString value, long by) {
        int length = value.length();
        int count = (int) Math.min(Math.abs(by), length);
        var zeros = new BitString(count, new byte[BitString.byteCount(count)]);
        return by >= 0
                ? concat(slice(value, count, length), zeros)
                : concat(zeros, slice(value, 0, length - count));
    }

    private static void registerNumbers(Builtins builtins) {
        builtins.two("bitfromint4", (_, a, b) -> ofNumber(int4(a), int4(b)))
                .two("bitfromint8", (_, a, b) -> ofNumber(int8(a), int4(b)))
                .one("bittoint4", (_, a) -> (int) toNumber(bits(a), 32, "integer"))
                .one("bittoint8", (_, a) -> toNumber(bits(a), 64, "bigint"));
    }

    private static BitString ofNumber(long value, int length) {
        int wanted = length <= 0 ? 1 : length;
        var bytes = new byte[BitString.byteCount(wanted)];
        for (int i = 0; i < wanted; i++) {
            long bit = value >> Math.min(wanted - 1 - i, 63) & 1;
            bytes[i >> 3] |= (byte) (bit << (7 - (i & 7)));
        }
        return new BitString(wanted, bytes);
    }

    private static long toNumber(BitString value, int size, String type) {
        if (value.length() > size) {
            throw ValueErrors.outOfRange(type);
        }
        long number = 0;
        for (int i = 0; i < value.length(); i++) {
            number = number << 1 | (value.isSet(i) ? 1 : 0);
        }
        return number;
    }

    private static void registerParts(Builtins builtins) {
        builtins.many(
                        "bitsubstr",
                        (_, a) -> {
                            var slice =
                                    SubstringRange.of(int4(a[1]), int4(a[2]), bits(a[0]).length());
                            return slice(bits(a[0]), slice.start(), slice.end());
                        })
                .two(
                        "bitsubstr_no_len",
                        (_, a, b) -> {
                            var slice = SubstringRange.of(int4(b), bits(a).length());
                            return slice(bits(a), slice.start(), slice.end());
                        })
                .many(
                        "bitoverlay",
                        (_, a) -> overlay(bits(a[0]), bits(a[1]), int4(a[2]), int4(a[3])))
                .many(
                        "bitoverlay_no_len",
                        (_, a) -> overlay(bits(a[0]), bits(a[1]), int4(a[2]), bits(a[1]).length()))
                .two("bitgetbit", (_, a, b) -> isSet(bits(a), int4(b)) ? 1 : 0)
                .many("bitsetbit", (_, a) -> set(bits(a[0]), int4(a[1]), int4(a[2])));
    }

    private static BitString overlay(BitString value, BitString by, int from, int count) {
        var slice = SubstringRange.ofOverlay(from, count, value.length());
        return concat(
                concat(slice(value, 0, slice.start()), by),
                slice(value, slice.end(), value.length()));
    }

    private static boolean isSet(BitString value, int index) {
        if (index < 0 || index >= value.length()) {
            throw SqlErrors.arraySubscript(
                    "bit index %d out of valid range (0..%d)".formatted(index, value.length() - 1));
        }
        return value.isSet(index);
    }

    static void checkBit(int bit) {
        if (bit != 0 && bit != 1) {
            throw SqlErrors.invalidParameter("new bit must be 0 or 1");
        }
    }

    private static BitString set(BitString value, int index, int bit) {
        boolean wasSet = isSet(value, index);
        checkBit(bit);
        if (wasSet == (bit == 1)) {
            return value;
        }
        byte[] copy = value.bytes().clone();
        copy[index >> 3] ^= (byte) (0x80 >> (index & 7));
        return new BitString(value.length(), copy);
    }
}
