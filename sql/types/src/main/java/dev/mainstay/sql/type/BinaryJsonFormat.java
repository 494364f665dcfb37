package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.CheckedText;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Reads the fields of jsonb's binary form, which `DESIGN.md` describes. Part of the disk format.
/// In each method, `at` is the position of a value's header.
final class BinaryJsonFormat {

    /// The kinds of values, in the low bits of a header. They are numbered as jsonb sorts them.
    static final int NULL = 0;

    static final int STRING = 1;
    static final int NUMBER = 2;
    static final int FALSE = 3;
    static final int TRUE = 4;
    static final int ARRAY = 5;
    static final int OBJECT = 6;
    static final int KIND_BITS = 3;

    /// A container's index has the offset of every so many entries.
    static final int STRIDE = 16;

    static final VarHandle OFFSET =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    /// The digits of a number with so many characters fit a `long`.
    private static final int SHORT_NUMBER = 18;

    private BinaryJsonFormat() {}

    static int kind(byte[] bytes, int at) {
        return bytes[at] & ((1 << KIND_BITS) - 1);
    }

    /// Returns the position behind a varint. Behind a header, the value's contents begin.
    static int afterVarint(byte[] bytes, int at) {
        int next = at;
        while (bytes[next] < 0) {
            next++;
        }
        return next + 1;
    }

    static long varint(byte[] bytes, int at) {
        long value = bytes[at] & 0x7F;
        for (int next = at, shift = 7; bytes[next] < 0; shift += 7) {
            value |= (bytes[++next] & 0x7FL) << shift;
        }
        return value;
    }

    /// Returns the size of a value's contents.
    static int length(byte[] bytes, int at) {
        return (int) (varint(bytes, at) >> KIND_BITS);
    }

    /// Returns the position behind a value.
    static int end(byte[] bytes, int at) {
        int header = bytes[at];
        return header >= 0
                ? at + 1 + (header >> KIND_BITS)
                : afterVarint(bytes, at) + length(bytes, at);
    }

    /// Returns the number of a container's entries.
    static int count(byte[] bytes, int at) {
        return (int) varint(bytes, afterVarint(bytes, at));
    }

    static int depth(byte[] bytes, int at) {
        return (int) varint(bytes, afterVarint(bytes, afterVarint(bytes, at)));
    }

    /// Returns the number of offsets in the index of a container with `count` entries.
    static int offsets(int count) {
        return (count - 1) / STRIDE;
    }

    /// Returns the position of a container's first entry. The index ends there.
    static int firstEntry(byte[] bytes, int at) {
        int index = afterVarint(bytes, afterVarint(bytes, afterVarint(bytes, at)));
        return index + Integer.BYTES * offsets(count(bytes, at));
    }

    static String string(byte[] bytes, int at) {
        return CheckedText.decode(
                bytes, afterVarint(bytes, at), length(bytes, at), StandardCharsets.UTF_8);
    }

    static Numeric number(byte[] bytes, int at) {
        int from = afterVarint(bytes, at);
        int to = end(bytes, at);
        if (to - from > SHORT_NUMBER) {
            return NumericCodec.read(string(bytes, at));
        }
        boolean isNegative = bytes[from] == '-';
        long digits = 0;
        int scale = 0;
        for (int i = isNegative ? from + 1 : from; i < to; i++) {
            if (bytes[i] == '.') {
                scale = to - i - 1;
            } else {
                digits = digits * 10 + bytes[i] - '0';
            }
        }
        return Numeric.of(isNegative ? -digits : digits, scale);
    }

    /// Compares two values as [Json#compareTo] does below the top level.
    static int compare(byte[] a, int atA, byte[] b, int atB, Collator collator) {
        int kind = kind(a, atA);
        if (kind != kind(b, atB)) {
            return Integer.compare(kind, kind(b, atB));
        }
        return switch (kind) {
            case STRING ->
                    collator.isC()
                            ? Arrays.compareUnsigned(
                                    a,
                                    afterVarint(a, atA),
                                    end(a, atA),
                                    b,
                                    afterVarint(b, atB),
                                    end(b, atB))
                            : collator.compare(string(a, atA), string(b, atB));
            case NUMBER -> number(a, atA).compareTo(number(b, atB));
            case ARRAY, OBJECT -> compareEntries(a, atA, b, atB, collator);
            default -> 0;
        };
    }

    private static int compareEntries(byte[] a, int atA, byte[] b, int atB, Collator collator) {
        int order = Integer.compare(count(a, atA), count(b, atB));
        int x = firstEntry(a, atA);
        int y = firstEntry(b, atB);
        for (int end = end(a, atA); order == 0 && x < end; x = end(a, x), y = end(b, y)) {
            Interrupts.check();
            order = compare(a, x, b, y, collator);
        }
        return order;
    }
}
