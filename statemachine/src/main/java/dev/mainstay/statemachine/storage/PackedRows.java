package dev.mainstay.statemachine.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Consecutive rows in one array, at most [#BYTES_MAX] bytes of them. Immutable.
final class PackedRows {
    static final int BYTES_MAX = Character.MAX_VALUE;

    private final byte[] bytes;

    /// Where each key and each value begins, and then where the last value ends.
    private final char[] offsets;

    /// How many bytes all keys begin with, and the [#rank] of the first key and of the last.
    private final int common;

    private final long firstRank;
    private final long lastRank;

    private PackedRows(byte[] bytes, char[] offsets) {
        this.bytes = bytes;
        this.offsets = offsets;
        var first = size() == 0 ? bytes : key(0);
        var last = size() == 0 ? bytes : key(size() - 1);
        common = Math.max(0, Arrays.mismatch(first, last));
        firstRank = rank(first);
        lastRank = rank(last);
    }

    /// Returns the four bytes of a key behind the common ones as a number.
    private long rank(byte[] key) {
        long rank = 0;
        for (int i = common; i < common + Integer.BYTES; i++) {
            rank = rank << 8 | (i < key.length ? key[i] & 0xFF : 0);
        }
        return rank;
    }

    /// Returns how much memory a row takes here.
    static int weight(byte[] key, byte[] value) {
        return key.length + value.length + 2 * Character.BYTES;
    }

    int size() {
        return offsets.length / 2;
    }

    byte[] key(int row) {
        return Arrays.copyOfRange(bytes, offsets[2 * row], offsets[2 * row + 1]);
    }

    byte[] value(int row) {
        return Arrays.copyOfRange(bytes, offsets[2 * row + 1], offsets[2 * row + 2]);
    }

    /// Returns the array of all rows, which the caller must not change.
    byte[] bytes() {
        return bytes;
    }

    int valueOffset(int row) {
        return offsets[2 * row + 1];
    }

    /// Returns the first row whose key is not less than `key`, or [#size].
    int ceiling(byte[] key) {
        int low = 0;
        for (int high = size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (compare(middle, key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    byte @Nullable [] get(byte[] key) {
        // Each step of a search waits for memory. Among consecutive numbers the first guess is
        // right.
        long span = Math.max(1, lastRank - firstRank);
        long guess = (rank(key) - firstRank) * (size() - 1) / span;
        if (guess >= 0 && guess < size() && compare((int) guess, key) == 0) {
            return value((int) guess);
        }
        int row = ceiling(key);
        return row < size() && compare(row, key) == 0 ? value(row) : null;
    }

    int compare(int row, byte[] key) {
        return Arrays.compareUnsigned(
                bytes, offsets[2 * row], offsets[2 * row + 1], key, 0, key.length);
    }

    /// Collects rows in key order.
    static final class Builder {
        private byte[] bytes = new byte[1024];
        private char[] offsets = new char[64];
        private int count;

        /// Adds a row, or returns false if it does not fit.
        boolean add(byte[] key, byte[] value) {
            if ((long) offsets[count] + key.length + value.length > BYTES_MAX) {
                return false;
            }
            append(key);
            append(value);
            return true;
        }

        private void append(byte[] part) {
            if (count + 1 == offsets.length) {
                offsets = Arrays.copyOf(offsets, 2 * offsets.length);
            }
            if (offsets[count] + part.length > bytes.length) {
                bytes = Arrays.copyOf(bytes, 2 * (offsets[count] + part.length));
            }
            System.arraycopy(part, 0, bytes, offsets[count], part.length);
            offsets[count + 1] = (char) (offsets[count] + part.length);
            count++;
        }

        PackedRows build() {
            return new PackedRows(
                    Arrays.copyOf(bytes, offsets[count]), Arrays.copyOf(offsets, count + 1));
        }
    }
}
