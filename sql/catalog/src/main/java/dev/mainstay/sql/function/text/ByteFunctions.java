package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.bytes;
import static dev.mainstay.sql.function.StrictArguments.int2;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.int8;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.SubstringSearch;
import dev.mainstay.sql.type.ValueLimit;
import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/// Functions of bytea: lengths, substrings, access to single bits, and casts of integers.
public final class ByteFunctions {

    private ByteFunctions() {}

    private static long checksum(Checksum checksum, Bytes value) {
        checksum.update(value.bytes());
        return checksum.getValue();
    }

    private static Bytes reverse(Bytes value) {
        var bytes = value.bytes();
        var reversed = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            reversed[bytes.length - 1 - i] = bytes[i];
        }
        return Bytes.wrap(reversed);
    }

    public static void register(Builtins builtins) {
        builtins.one("crc32_bytea", (_, a) -> checksum(new CRC32(), bytes(a)))
                .one("crc32c_bytea", (_, a) -> checksum(new CRC32C(), bytes(a)))
                .one("bytea_reverse", (_, a) -> reverse(bytes(a)))
                .two("bytea_larger", (_, a, b) -> bytes(a).compareTo(bytes(b)) > 0 ? a : b)
                .two("bytea_smaller", (_, a, b) -> bytes(a).compareTo(bytes(b)) < 0 ? a : b);
        builtins.one("byteaoctetlen", (_, a) -> bytes(a).length())
                .one("#1810", (_, a) -> 8 * bytes(a).length())
                .one("bytea_bit_count", (_, a) -> bitCount(bytes(a).bytes()))
                .two("byteacat", (_, a, b) -> concat(bytes(a).bytes(), bytes(b).bytes()))
                .two("byteapos", (_, a, b) -> position(bytes(a).bytes(), bytes(b).bytes()));
        registerParts(builtins);
        registerBits(builtins);
        registerCasts(builtins);
    }

    private static void registerCasts(Builtins builtins) {
        builtins.one("int2_bytea", (_, a) -> bigEndian(int2(a), Short.BYTES))
                .one("int4_bytea", (_, a) -> bigEndian(int4(a), Integer.BYTES))
                .one("int8_bytea", (_, a) -> bigEndian(int8(a), Long.BYTES))
                .one("bytea_int2", (_, a) -> (short) integer(bytes(a), Short.BYTES, "smallint"))
                .one("bytea_int4", (_, a) -> (int) integer(bytes(a), Integer.BYTES, "integer"))
                .one("bytea_int8", (_, a) -> integer(bytes(a), Long.BYTES, "bigint"));
    }

    private static Bytes bigEndian(long value, int width) {
        var bytes = new byte[width];
        for (int i = 0; i < width; i++) {
            bytes[width - 1 - i] = (byte) (value >> (Byte.SIZE * i));
        }
        return Bytes.wrap(bytes);
    }

    /// Reads big-endian bytes. Missing bytes at the front are zeros, whatever the sign.
    private static long integer(Bytes value, int width, String type) {
        if (value.length() > width) {
            throw SqlErrors.numberOutOfRange(type + " out of range");
        }
        long number = 0;
        for (byte b : value.bytes()) {
            number = (number << Byte.SIZE) | (b & 0xFF);
        }
        return number;
    }

    static long bitCount(byte[] bytes) {
        long count = 0;
        for (byte b : bytes) {
            count += Integer.bitCount(b & 0xFF);
        }
        return count;
    }

    private static Bytes concat(byte[]... parts) {
        long length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        ValueLimit.checkExact(length);
        var all = new byte[(int) length];
        int at = 0;
        for (byte[] part : parts) {
            System.arraycopy(part, 0, all, at, part.length);
            at += part.length;
        }
        return Bytes.wrap(all);
    }

    private static int position(byte[] bytes, byte[] part) {
        return SubstringSearch.indexOf(i -> bytes[i], bytes.length, i -> part[i], part.length, 0)
                + 1;
    }

    private static void registerParts(Builtins builtins) {
        builtins.many(
                        "bytea_substr",
                        (_, a) -> {
                            var value = bytes(a[0]);
                            return slice(
                                    value,
                                    SubstringRange.of(int4(a[1]), int4(a[2]), value.length()));
                        })
                .two(
                        "bytea_substr_no_len",
                        (_, a, b) -> slice(bytes(a), SubstringRange.of(int4(b), bytes(a).length())))
                .many(
                        "byteaoverlay",
                        (_, a) -> overlay(bytes(a[0]), bytes(a[1]), int4(a[2]), int4(a[3])))
                .many(
                        "byteaoverlay_no_len",
                        (_, a) ->
                                overlay(
                                        bytes(a[0]),
                                        bytes(a[1]),
                                        int4(a[2]),
                                        bytes(a[1]).length()));
    }

    private static Bytes slice(Bytes value, SubstringRange slice) {
        return Bytes.wrap(Arrays.copyOfRange(value.bytes(), slice.start(), slice.end()));
    }

    private static Bytes overlay(Bytes value, Bytes by, int from, int count) {
        var slice = SubstringRange.ofOverlay(from, count, value.length());
        return concat(
                Arrays.copyOf(value.bytes(), slice.start()),
                by.bytes(),
                Arrays.copyOfRange(value.bytes(), slice.end(), value.length()));
    }

    private static void registerBits(Builtins builtins) {
        builtins.two("byteaGetByte", (_, a, b) -> at(bytes(a), int4(b)) & 0xFF)
                .many("byteaSetByte", (_, a) -> setByte(bytes(a[0]), int4(a[1]), int4(a[2])))
                .two("byteaGetBit", (_, a, b) -> getBit(bytes(a), int8(b)))
                .many("byteaSetBit", (_, a) -> setBit(bytes(a[0]), int8(a[1]), int4(a[2])));
    }

    private static byte at(Bytes value, long index) {
        check(index, value.length());
        return value.bytes()[(int) index];
    }

    private static void check(long index, long length) {
        if (index < 0 || index >= length) {
            throw SqlErrors.arraySubscript(
                    "index %d out of valid range, 0..%d".formatted(index, length - 1));
        }
    }

    private static Bytes setByte(Bytes value, int index, int newByte) {
        check(index, value.length());
        byte[] copy = value.bytes().clone();
        copy[index] = (byte) newByte;
        return Bytes.wrap(copy);
    }

    /// Returns one bit. Bits are numbered from the least significant bit of each byte, unlike in
    /// bit strings.
    private static int getBit(Bytes value, long index) {
        check(index, value.length() * 8L);
        return value.bytes()[(int) (index >> 3)] >> (index & 7) & 1;
    }

    private static Bytes setBit(Bytes value, long index, int bit) {
        check(index, value.length() * 8L);
        BitFunctions.checkBit(bit);
        byte[] copy = value.bytes().clone();
        int mask = 1 << (index & 7);
        int at = (int) (index >> 3);
        copy[at] = (byte) (bit == 0 ? copy[at] & ~mask : copy[at] | mask);
        return Bytes.wrap(copy);
    }
}
