package dev.mainstay.sql.type;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A bit or bit varying value: `length` bits in `bytes`, most significant bit first. Padding bits
/// are zero. The array must not be modified.
public record BitString(int length, byte[] bytes) implements Comparable<BitString> {

    public static int byteCount(int bits) {
        return (bits + 7) >>> 3;
    }

    public boolean isSet(int index) {
        return (bytes[index >> 3] & (0x80 >> (index & 7))) != 0;
    }

    /// Truncates, or pads with zeros on the right.
    public BitString resize(int to) {
        if (to == length) {
            return this;
        }
        var copy = Arrays.copyOf(bytes, byteCount(to));
        if (to < length && (to & 7) != 0) {
            copy[copy.length - 1] &= (byte) (0xFF << (8 - (to & 7)));
        }
        return new BitString(to, copy);
    }

    @Override
    public int compareTo(BitString other) {
        int end = Math.min(bytes.length, other.bytes.length);
        int order = Arrays.compareUnsigned(bytes, 0, end, other.bytes, 0, end);
        return order == 0 ? Integer.compare(length, other.length) : order;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BitString b && length == b.length && Arrays.equals(bytes, b.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes) * 31 + length;
    }

    @Override
    public String toString() {
        var text = new StringBuilder(length);
        for (int i = 0; i < length; i++) {
            text.append(isSet(i) ? '1' : '0');
        }
        return text.toString();
    }
}
