package dev.mainstay.sql.spill;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes a [SortedRun] from entries in its order, and builds the index from the leaves up. Holds
/// one unfinished block for each level of the index. Closing an unfinished writer deletes its file.
final class RunWriter implements AutoCloseable {

    private static final int BLOCK_BYTES = Thresholds.of(4 << 10, 128);

    private final TempFile file;
    private final KeyFilter filter;
    private final ByteBuffer pending = ByteBuffer.allocate(16 * BLOCK_BYTES);

    /// The unfinished blocks, the leaf first.
    private final List<RunBlock.Builder> levels = new ArrayList<>(List.of(new RunBlock.Builder()));

    private long entries;
    private boolean isFinished;

    /// @param expected an upper bound of the number of entries
    RunWriter(TempFile file, long expected) {
        this.file = file;
        filter = new KeyFilter(expected);
    }

    void add(byte[] key, long sequence, long tag, byte @Nullable [] value) {
        var leaf = leafFor(key);
        leaf.begin(key, sequence, tag);
        leaf.add(value == null ? 0 : value.length + 1L);
        if (value != null && value.length > RunBlock.INLINE_MAX) {
            leaf.add(write(value));
        } else if (value != null) {
            leaf.add(value, 0, value.length);
        }
    }

    /// Adds the current entry of another run.
    void copy(RunPosition from, byte[] key) {
        if (from.hasValueOutside()) {
            add(key, from.sequence(), from.tag(), from.value());
        } else {
            leafFor(key).copy(from.leaf(), from.entry());
        }
    }

    private RunBlock.Builder leafFor(byte[] key) {
        entries++;
        filter.add(KeyFilter.hash(key));
        return withRoom(0);
    }

    private RunBlock.Builder withRoom(int level) {
        if (level == levels.size()) {
            levels.add(new RunBlock.Builder());
        }
        var builder = levels.get(level);
        // With long keys, blocks of one entry would make an index that never narrows.
        if (builder.size() >= BLOCK_BYTES && builder.count() > 1) {
            finishBlock(level);
        }
        return builder;
    }

    private void finishBlock(int level) {
        var block = levels.get(level).finish();
        long offset = write(block.bytes);
        withRoom(level + 1).begin(block.key(block.count - 1), offset, block.bytes.length);
    }

    /// Appends bytes to the file, and returns their offset.
    private long write(byte[] bytes) {
        if (bytes.length > pending.remaining()) {
            flush();
        }
        long offset = file.size() + pending.position();
        if (bytes.length > pending.remaining()) {
            file.append(bytes, bytes.length);
        } else {
            pending.put(bytes);
        }
        return offset;
    }

    private void flush() {
        if (pending.position() > 0) {
            file.append(pending.array(), pending.position());
            pending.clear();
        }
    }

    /// Returns the run. Its root block stays on the heap.
    ///
    /// @param firstSequence a lower bound of the entries' sequence numbers
    /// @param tier how many merges the entries have been through
    SortedRun finish(long firstSequence, int tier) {
        for (int level = 0; level < levels.size() - 1; level++) {
            finishBlock(level);
        }
        flush();
        isFinished = true;
        var index = new SortedRun.Index(levels.getLast().finish(), levels.size(), filter);
        return new SortedRun(file, index, entries, firstSequence, tier);
    }

    @Override
    public void close() {
        if (!isFinished) {
            file.close();
        }
    }
}
