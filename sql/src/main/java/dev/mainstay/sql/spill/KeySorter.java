package dev.mainstay.sql.spill;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Sorts stored keys with their values, for an index build or a table rewrite: in memory as long as
/// they fit, else by merging sorted runs from a temporary file. Equal keys are all kept. Belongs to
/// one thread.
///
/// Entries are packed into one array, as two lengths, the key and the value, so that millions of
/// them are no work for the garbage collector.
@SuppressWarnings("ByteBufferBackingArray")
public // all buffers come from `allocate`
final class KeySorter implements AutoCloseable {
    private static final int HEADER = 8;

    /// The memory of the arrays that sort one entry.
    private static final int SORT_BYTES = 24;

    private static final int BLOCK_BYTES = Thresholds.of(1 << 16, 64);
    private static final int BLOCK_BYTES_MIN = Thresholds.of(1 << 12, 16);

    private final long memory;
    private final TempFile file = TempFile.ofSession();

    /// The offsets in the file at which the runs end.
    private final List<Long> runEnds = new ArrayList<>();

    private ByteBuffer packed = ByteBuffer.allocate(256);
    private int count;

    public KeySorter(long memory) {
        this.memory = memory;
    }

    public void add(byte[] key, byte[] value) {
        int size = HEADER + key.length + value.length;
        if (count > 0 && packed.position() + size + (long) count * SORT_BYTES > memory) {
            writeRun();
        }
        if (packed.remaining() < size) {
            int needed = packed.position() + size;
            int capacity = (int) Math.max(needed, Math.min(memory, 4L * packed.capacity()));
            NodeHeap.OF_PROCESS.need(capacity);
            packed = ByteBuffer.allocate(capacity).put(packed.flip());
        }
        packed.putInt(key.length).putInt(value.length).put(key).put(value);
        count++;
    }

    /// Passes all entries to the consumer in ascending order. Call this once, after the last
    /// [#add].
    public void forEach(BiConsumer<byte[], byte[]> consumer) {
        if (runEnds.isEmpty()) {
            for (int at : sortedOffsets()) {
                Interrupts.check();
                consumer.accept(key(packed, at), value(packed, at));
            }
            return;
        }
        writeRun();
        packed = ByteBuffer.allocate(0);
        merge(consumer);
    }

    private static int size(ByteBuffer entries, int at) {
        return HEADER + entries.getInt(at) + entries.getInt(at + 4);
    }

    private static byte[] key(ByteBuffer entries, int at) {
        return Arrays.copyOfRange(entries.array(), at + HEADER, at + HEADER + entries.getInt(at));
    }

    private static byte[] value(ByteBuffer entries, int at) {
        return Arrays.copyOfRange(
                entries.array(), at + HEADER + entries.getInt(at), at + size(entries, at));
    }

    private void writeRun() {
        var block = new byte[BLOCK_BYTES];
        int length = 0;
        for (int at : sortedOffsets()) {
            for (int end = at + size(packed, at), from = at; from < end; ) {
                int part = Math.min(end - from, block.length - length);
                System.arraycopy(packed.array(), from, block, length, part);
                from += part;
                length += part;
                if (length == block.length) {
                    Interrupts.check();
                    file.append(block, length);
                    length = 0;
                }
            }
        }
        file.append(block, length);
        runEnds.add(file.size());
        packed.clear();
        count = 0;
    }

    private int[] sortedOffsets() {
        NodeHeap.OF_PROCESS.need((long) count * SORT_BYTES);
        var offsets = new int[count];
        for (int i = 1; i < count; i++) {
            offsets[i] = offsets[i - 1] + size(packed, offsets[i - 1]);
        }
        new MergeSort(offsets).sort(0, count);
        return offsets;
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
                int length = packed.getInt(offsets[i]);
                for (int next = shared; next < shared + Long.BYTES; next++) {
                    heads[i] =
                            heads[i] << 8
                                    | (next < length
                                            ? bytes[offsets[i] + HEADER + next] & 0xFF
                                            : 0);
                }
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

    private void merge(BiConsumer<byte[], byte[]> consumer) {
        int blockBytes = Math.clamp(memory / runEnds.size(), BLOCK_BYTES_MIN, BLOCK_BYTES);
        var runs = new ArrayList<Run>();
        for (int i = 0; i < runEnds.size(); i++) {
            runs.add(new Run(i == 0 ? 0 : runEnds.get(i - 1), runEnds.get(i), blockBytes));
        }
        var merge = new RunMerge<Run>(runs, (a, b) -> Arrays.compareUnsigned(a.key, b.key));
        for (var run = merge.next(); run != null; run = merge.next()) {
            Interrupts.check();
            consumer.accept(run.key, run.value);
        }
    }

    /// Reads one run of the file.
    private final class Run implements RunMerge.Run<Run> {
        private final long end;
        private final int blockBytes;

        /// The offset in the file of the next entry.
        private long offset;

        /// Its position is at the next entry.
        private ByteBuffer block = ByteBuffer.allocate(0);

        private byte[] key = {};
        private byte[] value = {};

        Run(long offset, long end, int blockBytes) {
            this.offset = offset;
            this.end = end;
            this.blockBytes = blockBytes;
        }

        @Override
        public @Nullable Run next() {
            if (offset == end) {
                return null;
            }
            load(HEADER);
            int keyEnd = HEADER + block.getInt(block.position());
            int size = keyEnd + block.getInt(block.position() + 4);
            load(size);
            int at = block.position();
            key = Arrays.copyOfRange(block.array(), at + HEADER, at + keyEnd);
            value = Arrays.copyOfRange(block.array(), at + keyEnd, at + size);
            block.position(at + size);
            offset += size;
            return this;
        }

        private void load(int size) {
            if (block.remaining() < size) {
                int length = (int) Math.min(end - offset, Math.max(size, blockBytes));
                block = block.capacity() == length ? block.clear() : ByteBuffer.allocate(length);
                file.read(offset, block.array(), length);
            }
        }
    }

    @Override
    public void close() {
        file.close();
    }
}
