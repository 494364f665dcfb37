package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.tuning.Thresholds;

/// The keys that the last batches wrote, which tell whether a range of a recent snapshot is still
/// current. Batches are numbered as in [PointCache#batches]. Guarded by the writer's lock.
final class RecentWrites {
    private static final int KEYS = Thresholds.of(1_024, 16);

    /// A longer key is not kept.
    private static final int KEY_BYTES_MAX = 1 << 10;

    private final byte[][] keys = new byte[KEYS][];
    private final long[] batches = new long[KEYS];
    private int next;

    /// The last batch of which a write is missing here. Volatile: [#reaches] needs no lock.
    private volatile long forgotten;

    void add(byte[] key, long batch) {
        if (key.length > KEY_BYTES_MAX) {
            addUnknown(batch);
            return;
        }
        if (batches[next] > forgotten) {
            forgotten = batches[next];
        }
        keys[next] = key;
        batches[next] = batch;
        next = (next + 1) % KEYS;
    }

    /// Records that a batch may write any key.
    void addUnknown(long batch) {
        forgotten = batch;
    }

    /// Returns whether all writes after the first `seen` batches are known.
    boolean reaches(long seen) {
        return forgotten <= seen;
    }

    /// Returns false if a key with `from <= key < to` may have been written after the first `seen`
    /// batches.
    boolean isUnchanged(byte[] from, byte[] to, long seen) {
        for (int slot = 0; slot < KEYS; slot++) {
            var key = keys[slot];
            if (batches[slot] > seen
                    && !RowCache.isBefore(key, from)
                    && RowCache.isBefore(key, to)) {
                return false;
            }
        }
        return reaches(seen);
    }
}
