package dev.mainstay.sql.spill;

import static dev.mainstay.sql.spill.KeyRun.HEADER;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.NodeHeap;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// The entries of a [KeySorter] that are in memory. They are packed into one array, so that
/// millions of them are no work for the garbage collector. Belongs to one thread.
@SuppressWarnings("ByteBufferBackingArray") // all buffers come from `allocate`
final class SortBuffer {
    /// The memory of the arrays that sort one entry.
    private static final int SORT_BYTES = 24;

    private final long memory;
    private ByteBuffer packed = ByteBuffer.allocate(256);
    private int count;

    SortBuffer(long memory) {
        this.memory = memory;
    }

    /// Returns whether an entry fits. An empty buffer takes an entry of any size.
    boolean hasRoom(int size) {
        return count == 0 || packed.position() + size + (long) count * SORT_BYTES <= memory;
    }

    void add(byte[] key, byte[] value) {
        int needed = packed.position() + HEADER + key.length + value.length;
        if (needed > packed.capacity()) {
            int capacity = (int) Math.max(needed, Math.min(memory, 4L * packed.capacity()));
            NodeHeap.OF_PROCESS.need(capacity);
            packed = ByteBuffer.allocate(capacity).put(packed.flip());
        }
        packed.putInt(key.length).putInt(value.length).put(key).put(value);
        count++;
    }

    void clear() {
        packed.clear();
        count = 0;
    }

    /// Returns the entries in ascending order. The run is valid until the next [#add].
    KeyRun sort() {
        NodeHeap.OF_PROCESS.need((long) count * SORT_BYTES);
        var offsets = new int[count];
        for (int i = 1; i < count; i++) {
            offsets[i] = offsets[i - 1] + KeyRun.size(packed, offsets[i - 1]);
        }
        new MergeSort(offsets).sort(0, count);
        return new KeyRun.InMemory(packed, offsets);
    }

    /// Sorts the offsets of the entries in memory. Like PostgreSQL's abbreviated keys, the first
    /// eight bytes in which keys can differ decide most comparisons without a look at the entry.
    private final class MergeSort {
        private final byte[] bytes = packed.array();
        private final int[] offsets;
        private final long[] heads = new long[count];
        private final int[] spareOffsets = new int[count / 2 + 1];
        private final long[] spareHeads = new long[count / 2 + 1];

        MergeSort(int[] offsets) {
            this.offsets = offsets;
            int shared = count == 0 ? 0 : packed.getInt(0);
            for (int at : offsets) {
                int from = at + HEADER;
                int differs =
                        Arrays.mismatch(
                                bytes,
                                HEADER,
                                HEADER + shared,
                                bytes,
                                from,
                                from + packed.getInt(at));
                shared = differs < 0 ? shared : differs;
            }
            for (int i = 0; i < count; i++) {
                heads[i] = KeyRun.head(packed, offsets[i], shared);
            }
        }

        void sort(int from, int to) {
            if (to - from < 2) {
                return;
            }
            Interrupts.check();
            int middle = (from + to) >>> 1;
            sort(from, middle);
            sort(middle, to);
            if (isAfter(heads[middle - 1], offsets[middle - 1], middle)) {
                mergeHalves(from, middle, to);
            }
        }

        private void mergeHalves(int from, int middle, int to) {
            System.arraycopy(offsets, from, spareOffsets, 0, middle - from);
            System.arraycopy(heads, from, spareHeads, 0, middle - from);
            for (int left = 0, right = middle, out = from; out < right; out++) {
                if (right < to && isAfter(spareHeads[left], spareOffsets[left], right)) {
                    heads[out] = heads[right];
                    offsets[out] = offsets[right++];
                } else {
                    heads[out] = spareHeads[left];
                    offsets[out] = spareOffsets[left++];
                }
            }
        }

        /// Returns whether the entry at offset `at` sorts after the one at position `other`.
        private boolean isAfter(long head, int at, int other) {
            if (head != heads[other]) {
                return Long.compareUnsigned(head, heads[other]) > 0;
            }
            int one = at + HEADER;
            int two = offsets[other] + HEADER;
            return Arrays.compareUnsigned(
                            bytes,
                            one,
                            one + packed.getInt(at),
                            bytes,
                            two,
                            two + packed.getInt(offsets[other]))
                    > 0;
        }
    }
}
