package dev.mainstay.sql.spill;

import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.spill.RunBlock.Field;
import java.util.Arrays;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// A position at one entry of a [SortedRun], or at its end: the path from the root block to a leaf.
/// A position also stops at hidden entries. Not thread-safe.
final class RunPosition {

    final SortedRun run;
    private final boolean isCaching;

    /// The blocks of the path, the root first, with their offsets and the entry chosen in each.
    private final RunBlock[] blocks;

    private final long[] offsets;
    private final int[] entries;

    /// @param isCaching whether blocks go through the run's cache
    RunPosition(SortedRun run, boolean isCaching) {
        this.run = run;
        this.isCaching = isCaching;
        int height = run.index.height();
        blocks = new RunBlock[height];
        offsets = new long[height];
        entries = new int[height];
        Arrays.fill(blocks, run.index.root());
        Arrays.fill(offsets, -1);
    }

    boolean isValid() {
        return entries[0] < blocks[0].count;
    }

    /// Moves to the first entry whose key is not below `key`, or above it if `isStrict`.
    void seek(byte[] key, boolean isStrict) {
        entries[0] = blocks[0].search(key, isStrict);
        for (int level = 1; level < blocks.length && isValid(); level++) {
            entries[level] = load(level).search(key, isStrict);
        }
    }

    void advance() {
        int level = blocks.length - 1;
        while (++entries[level] == blocks[level].count && level > 0) {
            level--;
        }
        while (++level < blocks.length && isValid()) {
            load(level);
            entries[level] = 0;
        }
    }

    private RunBlock load(int level) {
        var parent = blocks[level - 1];
        long offset = parent.field(entries[level - 1], Field.SEQUENCE);
        if (offset != offsets[level]) {
            int length = (int) parent.field(entries[level - 1], Field.TAG);
            blocks[level] =
                    isCaching ? run.cachedBlock(offset, length) : run.readBlock(offset, length);
            offsets[level] = offset;
        }
        return blocks[level];
    }

    /// Advances to the first version of `key` that was not rolled back and whose tag passes the
    /// test. Returns false if the key's versions end before that.
    boolean findVersion(byte[] key, LongPredicate test) {
        for (; isAt(key); advance()) {
            if (!run.isRolledBack(sequence()) && test.test(tag())) {
                return true;
            }
        }
        return false;
    }

    boolean isAt(byte[] key) {
        return isValid() && compareKey(key) == 0;
    }

    int compareKey(byte[] key) {
        return leaf().compare(entry(), key);
    }

    /// Returns the entry's key, or null at the end.
    byte @Nullable [] key() {
        return isValid() ? leaf().key(entry()) : null;
    }

    /// Returns the key of the preceding entry, or null at the beginning.
    byte @Nullable [] previousKey() {
        for (int level = isValid() ? blocks.length - 1 : 0; level >= 0; level--) {
            if (entries[level] > 0) {
                return blocks[level].key(entries[level] - 1);
            }
        }
        return null;
    }

    long sequence() {
        return leaf().field(entry(), Field.SEQUENCE);
    }

    long tag() {
        return leaf().field(entry(), Field.TAG);
    }

    boolean hasValueOutside() {
        return valueLength() > RunBlock.INLINE_MAX;
    }

    private int valueLength() {
        return (int) leaf().field(entry(), Field.VALUE_SIZE) - 1;
    }

    byte @Nullable [] value() {
        int length = valueLength();
        if (length <= RunBlock.INLINE_MAX) {
            return length < 0 ? null : leaf().inlineValue(entry());
        }
        NodeHeap.OF_PROCESS.need(length);
        return run.readValue(leaf().field(entry(), Field.VALUE_OFFSET), length);
    }

    Version version() {
        return new Version(tag(), value());
    }

    RunBlock leaf() {
        return blocks[blocks.length - 1];
    }

    int entry() {
        return entries[entries.length - 1];
    }
}
