package dev.mainstay.sql.execute.store;

import dev.mainstay.statemachine.tuning.Thresholds;
import org.jspecify.annotations.Nullable;

/// Spills rows to several files by the hash of their key, so that each file can be processed alone.
/// A file that is still too large is split again at the next level, by other bits of the hash.
public final class HashPartitions implements AutoCloseable {

    /// The deepest level, beyond which the hash may have no bits left.
    public static final int MAX_LEVEL = 7;

    private static final int BITS = Thresholds.of(4, 1);
    private static final int COUNT = 1 << BITS;
    private static final int HASH_BITS = 32;

    private final int shift;
    private final @Nullable SpillFile[] files = new @Nullable SpillFile[COUNT];

    /// @param level 0 for the first split
    public HashPartitions(int level) {
        shift = HASH_BITS - BITS * (level + 1);
    }

    public static int count() {
        return COUNT;
    }

    public void add(int hash, @Nullable Object[] row) {
        int number = hash >>> shift & (COUNT - 1);
        var file = files[number];
        if (file == null) {
            file = new SpillFile();
            files[number] = file;
        }
        file.write(row);
    }

    /// Returns the file of one partition, or null if it is empty. The caller closes it.
    public @Nullable SpillFile take(int number) {
        var file = files[number];
        files[number] = null;
        return file;
    }

    @Override
    public void close() {
        for (int i = 0; i < COUNT; i++) {
            var file = take(i);
            if (file != null) {
                file.close();
            }
        }
    }
}
