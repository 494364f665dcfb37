package dev.mainstay.sql.spill;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sorts stored keys with their values, for an index build or a table rewrite: in memory as long as
/// they fit, else by merging sorted runs from a temporary file. Equal keys keep their order. Used
/// by one thread at a time; several threads fill a sorter each, and one [merges](#merge) them.
///
/// Input of any size needs one file, and two while there are more runs than fit into the memory
/// with a block each. Ascending input makes a single run.
@SuppressWarnings("ByteBufferBackingArray") // all buffers come from `allocate`
public final class KeySorter implements AutoCloseable {
    private static final int BLOCK_BYTES = Thresholds.of(1 << 16, 64);
    private static final int BLOCK_BYTES_MIN = BLOCK_BYTES / 8;

    /// Merging fewer runs at a time would take too many passes, however little memory there is.
    private static final int FAN_IN_MIN = 6;

    private final long memory;
    private final Supplier<TempFile> files = TempFile.ofSessionLater();
    private TempFile file = files.get();

    /// The offsets in the file at which the runs end.
    private List<Long> runEnds = new ArrayList<>();

    private SortBuffer buffer;

    /// The entries in their order, if [#sort] has found all of them in memory.
    private @Nullable KeyRun sorted;

    private boolean isSorted;

    /// The first key that was added, and how many of its first bytes all other keys have too.
    private byte @Nullable [] firstKey;

    private int shared;
    private byte[] lastWritten = {};
    private int largestEntry;

    public KeySorter(long memory) {
        this.memory = memory;
        buffer = new SortBuffer(memory);
    }

    public void add(byte[] key, byte[] value) {
        int size = KeyRun.HEADER + key.length + value.length;
        if (!buffer.hasRoom(size)) {
            writeRun();
        }
        if (firstKey == null) {
            firstKey = key.clone();
            shared = key.length;
        }
        shared = commonLength(firstKey, key, shared);
        largestEntry = Math.max(largestEntry, size);
        buffer.add(key, value);
    }

    private static int commonLength(byte[] one, byte[] other, int lengthMax) {
        int length = Math.min(lengthMax, other.length);
        int common = 0;
        while (common < length && one[common] == other[common]) {
            common++;
        }
        return common;
    }

    /// Does all the work that precedes the last merge. No [#add] may follow.
    public void sort() {
        if (isSorted) {
            return;
        }
        isSorted = true;
        if (runEnds.isEmpty()) {
            sorted = buffer.sort();
            return;
        }
        writeRun();
        buffer = new SortBuffer(0);
        int fanIn = (int) Math.max(FAN_IN_MIN, memory / Math.max(BLOCK_BYTES_MIN, largestEntry));
        while (runEnds.size() > fanIn) {
            mergeRuns(fanIn);
        }
    }

    /// Passes all entries to the consumer in ascending order. Call this once, after the last
    /// [#add].
    public void forEach(BiConsumer<byte[], byte[]> consumer) {
        merge(List.of(this), consumer);
    }

    /// Like [#forEach], for the entries of several sorters.
    public static void merge(List<KeySorter> sorters, BiConsumer<byte[], byte[]> consumer) {
        var runs = new ArrayList<KeyRun>();
        byte[] first = null;
        int shared = Integer.MAX_VALUE;
        for (var sorter : sorters) {
            if (sorter.firstKey != null) {
                sorter.sort();
                runs.addAll(
                        sorter.sorted == null
                                ? sorter.open(0, sorter.runEnds.size())
                                : List.of(sorter.sorted));
                first = first == null ? sorter.firstKey : first;
                shared = commonLength(first, sorter.firstKey, Math.min(shared, sorter.shared));
            }
        }
        var merge = KeyRun.merge(runs, shared);
        for (var run = merge.next(); run != null; run = merge.next()) {
            Interrupts.check();
            consumer.accept(run.key(), run.value());
        }
    }

    /// Returns how many runs the file has.
    int runs() {
        return runEnds.size();
    }

    private void writeRun() {
        var run = buffer.sort();
        var out = new BlockWriter(file);
        for (boolean isFirst = true; run.advance(); isFirst = false) {
            if (isFirst
                    && !runEnds.isEmpty()
                    && Arrays.compareUnsigned(lastWritten, run.key()) <= 0) {
                runEnds.removeLast();
            }
            out.write(run);
        }
        runEnds.add(out.flush());
        lastWritten = run.key();
        buffer.clear();
    }

    /// Replaces the file by one in which each run is the merge of `fanIn` runs.
    private void mergeRuns(int fanIn) {
        var merged = files.get();
        var mergedEnds = new ArrayList<Long>();
        try {
            var out = new BlockWriter(merged);
            for (int from = 0; from < runEnds.size(); from += fanIn) {
                var merge =
                        KeyRun.merge(open(from, Math.min(from + fanIn, runEnds.size())), shared);
                for (var run = merge.next(); run != null; run = merge.next()) {
                    out.write(run);
                }
                mergedEnds.add(out.flush());
            }
        } catch (RuntimeException e) {
            merged.close();
            throw e;
        }
        file.close();
        file = merged;
        runEnds = mergedEnds;
    }

    private List<KeyRun> open(int from, int to) {
        int blockBytes = Math.clamp(memory / (to - from), BLOCK_BYTES_MIN, BLOCK_BYTES);
        var runs = new ArrayList<KeyRun>();
        for (int i = from; i < to; i++) {
            long begin = i == 0 ? 0 : runEnds.get(i - 1);
            runs.add(new KeyRun.InFile(file, begin, runEnds.get(i), blockBytes));
        }
        return runs;
    }

    /// Appends entries to a file, a block at a time.
    private static final class BlockWriter {
        private final TempFile file;
        private final byte[] block = new byte[BLOCK_BYTES];
        private int length;

        BlockWriter(TempFile file) {
            this.file = file;
        }

        void write(KeyRun entry) {
            for (int from = entry.at, end = from + entry.size(); from < end; ) {
                int part = Math.min(end - from, block.length - length);
                System.arraycopy(entry.entries.array(), from, block, length, part);
                from += part;
                length += part;
                if (length == block.length) {
                    Interrupts.check();
                    var _ = flush();
                }
            }
        }

        /// Writes the rest, and returns the size of the file.
        long flush() {
            file.append(block, length);
            length = 0;
            return file.size();
        }
    }

    @Override
    public void close() {
        file.close();
    }
}
