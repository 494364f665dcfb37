package dev.mainstay.sql.spill;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// One block of a [SortedRun], as read from its file. Immutable.
///
/// A block holds its entries, then the offset of each in four bytes, then their count in four
/// bytes. An entry is the key's length, the key, and the numbers of [Field], all of variable
/// length. A short value follows them. In an index block an entry has the last key of a child
/// block.
final class RunBlock {

    /// A longer value lies outside the blocks, so that a search does not read it.
    static final int INLINE_MAX = Thresholds.of(1 << 10, 32);

    /// The numbers of an entry, in their order.
    enum Field {
        /// In an index block, the child's offset in the file.
        SEQUENCE,
        /// In an index block, the child's length.
        TAG,
        /// The value's length plus one; 0 for a null value.
        VALUE_SIZE,
        /// The offset in the file of a value that is longer than [#INLINE_MAX].
        VALUE_OFFSET
    }

    final byte[] bytes;
    final int count;
    private final ByteBuffer numbers;
    private final int entriesEnd;

    RunBlock(byte[] bytes) {
        this.bytes = bytes;
        numbers = ByteBuffer.wrap(bytes);
        count = numbers.getInt(bytes.length - Integer.BYTES);
        entriesEnd = bytes.length - (count + 1) * Integer.BYTES;
    }

    /// Returns the first entry whose key is not below `key`, or above it if `isStrict`. Returns
    /// `count` if there is none.
    int search(byte[] key, boolean isStrict) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(middle, key) < (isStrict ? 1 : 0)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    int compare(int entry, byte[] key) {
        int start = start(entry);
        int from = skip(start);
        return Arrays.compareUnsigned(bytes, from, from + (int) number(start), key, 0, key.length);
    }

    byte[] key(int entry) {
        int start = start(entry);
        int from = skip(start);
        return Arrays.copyOfRange(bytes, from, from + (int) number(start));
    }

    long field(int entry, Field field) {
        return number(offset(entry, field));
    }

    /// Returns a value that is no longer than [#INLINE_MAX].
    byte[] inlineValue(int entry) {
        return Arrays.copyOfRange(bytes, offset(entry, Field.VALUE_OFFSET), end(entry));
    }

    int start(int entry) {
        return numbers.getInt(entriesEnd + entry * Integer.BYTES);
    }

    int end(int entry) {
        return entry + 1 == count ? entriesEnd : start(entry + 1);
    }

    @SuppressWarnings("EnumOrdinal")
    private int offset(int entry, Field field) {
        int start = start(entry);
        int at = skip(start) + (int) number(start);
        for (int i = field.ordinal(); i > 0; i--) {
            at = skip(at);
        }
        return at;
    }

    private long number(int offset) {
        long number = 0;
        for (int at = offset, shift = 0; ; at++, shift += 7) {
            number |= (bytes[at] & 0x7FL) << shift;
            if (bytes[at] >= 0) {
                return number;
            }
        }
    }

    private int skip(int offset) {
        int at = offset;
        while (bytes[at] < 0) {
            at++;
        }
        return at + 1;
    }

    /// Collects the entries of one block.
    static final class Builder {

        private byte[] bytes = new byte[1 << 10];
        private int length;
        private int[] starts = new int[64];
        private int count;

        int count() {
            return count;
        }

        int size() {
            return length + (count + 1) * Integer.BYTES;
        }

        void begin(byte[] key, long sequence, long tag) {
            beginEntry();
            add(key.length);
            add(key, 0, key.length);
            add(sequence);
            add(tag);
        }

        void copy(RunBlock block, int entry) {
            beginEntry();
            add(block.bytes, block.start(entry), block.end(entry));
        }

        private void beginEntry() {
            if (count == starts.length) {
                starts = Arrays.copyOf(starts, count * 2);
            }
            starts[count++] = length;
        }

        void add(long number) {
            reserve(10);
            long rest = number;
            while ((rest & ~0x7FL) != 0) {
                bytes[length++] = (byte) (rest | 0x80);
                rest >>>= 7;
            }
            bytes[length++] = (byte) rest;
        }

        void add(byte[] more, int from, int to) {
            reserve(to - from);
            System.arraycopy(more, from, bytes, length, to - from);
            length += to - from;
        }

        private void reserve(int more) {
            if (length + more > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(length + more, bytes.length * 2));
            }
        }

        /// Returns the block, and begins an empty one.
        RunBlock finish() {
            var block = ByteBuffer.allocate(size()).put(bytes, 0, length);
            for (int i = 0; i < count; i++) {
                block.putInt(starts[i]);
            }
            block.putInt(count);
            length = 0;
            count = 0;
            return new RunBlock(block.array());
        }
    }
}
