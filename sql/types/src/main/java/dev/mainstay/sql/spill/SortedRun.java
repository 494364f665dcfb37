package dev.mainstay.sql.spill;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Versions in a temporary file, sorted by key and, within a key, newest first. The file is a tree
/// of [RunBlock]s that never changes. A rollback or a removal only hides entries, which the next
/// merge drops.
///
/// Not thread-safe, except that [#readBlock] and [#readValue] may be called beside other methods.
final class SortedRun implements AutoCloseable {

    private static final int CACHED_BLOCKS = Thresholds.of(32, 2);

    final Index index;
    final long entries;

    /// No entry has a lower sequence number.
    final long firstSequence;

    /// How many merges the entries have been through.
    final int tier;

    private final TempFile file;

    /// Recently used blocks by their offsets, the least recently used first.
    private final LinkedHashMap<Long, RunBlock> cache = new LinkedHashMap<>(16, 0.75f, true);

    private final RunPosition lookup;
    private final List<RemovedRange> removed = new ArrayList<>(0);

    /// Entries from this sequence number on were rolled back.
    private long endSequence = Long.MAX_VALUE;

    /// The part of a run that stays on the heap.
    ///
    /// @param height the number of blocks from the root to a leaf
    record Index(RunBlock root, int height, KeyFilter filter) {}

    /// The keys `from <= key < to`.
    @SuppressWarnings("ArrayRecordComponent")
    record RemovedRange(byte[] from, byte[] to) {}

    SortedRun(TempFile file, Index index, long entries, long firstSequence, int tier) {
        this.file = file;
        this.index = index;
        this.entries = entries;
        this.firstSequence = firstSequence;
        this.tier = tier;
        lookup = new RunPosition(this, true);
    }

    /// Returns a position at the key's newest version whose tag passes the test, or null. The
    /// position is valid until the next call.
    @Nullable RunPosition find(byte[] key, long hash, LongPredicate test) {
        if (!index.filter.mayContain(hash) || removedRange(key) != null) {
            return null;
        }
        lookup.seek(key, false);
        return lookup.findVersion(key, test) ? lookup : null;
    }

    void rollbackTo(long sequence) {
        endSequence = Math.min(endSequence, sequence);
    }

    boolean isRolledBack(long sequence) {
        return sequence >= endSequence;
    }

    void remove(byte[] from, byte[] to) {
        lookup.seek(from, false);
        if (lookup.isValid() && lookup.compareKey(to) < 0) {
            removed.add(new RemovedRange(from, to));
        }
    }

    /// Returns a removed range that contains the key, or null.
    @Nullable RemovedRange removedRange(byte[] key) {
        for (int i = 0; i < removed.size(); i++) {
            var range = removed.get(i);
            if (Arrays.compareUnsigned(range.from, key) <= 0
                    && Arrays.compareUnsigned(key, range.to) < 0) {
                return range;
            }
        }
        return null;
    }

    RunBlock cachedBlock(long offset, int length) {
        var block = cache.get(offset);
        if (block == null) {
            block = readBlock(offset, length);
            cache.put(offset, block);
            if (cache.size() > CACHED_BLOCKS) {
                cache.pollFirstEntry();
            }
        }
        return block;
    }

    RunBlock readBlock(long offset, int length) {
        return new RunBlock(readValue(offset, length));
    }

    byte[] readValue(long offset, int length) {
        var bytes = new byte[length];
        file.read(offset, bytes, length);
        return bytes;
    }

    @Override
    public void close() {
        file.close();
    }
}
