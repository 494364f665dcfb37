package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The latest deletions of [ColumnFamily#CURRENT]. A [FileScan] needs those that are still in a
/// memtable, because RocksDB's iterators show no deletions. Thread-safe.
///
/// All records of the column family are numbered in the order of their writing, and a deletion is
/// noted **before** it becomes visible. A deletion that cannot be kept leaves its number with its
/// table or index.
final class UnflushedDeletions {
    private static final int KEYS = Thresholds.of(16_384, 16);
    private static final int KEY_BYTES_MAX = 256;

    private final byte[] @Nullable [] keys = new byte[KEYS][];
    private final long[] numbers = new long[KEYS];
    private int next;

    /// The greatest number of a deletion that is not kept, by [KeyPrefix#slot].
    private final long[] forgotten = new long[KeyPrefix.SLOTS];

    /// @param number at least the number of the deletion's record
    synchronized void add(byte[] key, long number) {
        if (key.length > KEY_BYTES_MAX) {
            forget(key, number);
            return;
        }
        var oldest = keys[next];
        if (oldest != null) {
            forget(oldest, numbers[next]);
        }
        keys[next] = key;
        numbers[next] = number;
        next = (next + 1) % KEYS;
    }

    synchronized void addRange(byte[] from, byte[] to, long number) {
        if (KeyPrefix.isShared(from, to)) {
            forget(from, number);
        } else {
            Arrays.fill(forgotten, number);
        }
    }

    private void forget(byte[] key, long number) {
        int slot = KeyPrefix.slot(key);
        forgotten[slot] = Math.max(forgotten[slot], number);
    }

    /// Returns the keys of a range that were deleted after the first `flushed` records, or null if
    /// they are not all known.
    synchronized @Nullable NavigableSet<byte[]> within(byte[] from, byte[] to, long flushed) {
        long newest =
                KeyPrefix.isShared(from, to)
                        ? forgotten[KeyPrefix.slot(from)]
                        : Arrays.stream(forgotten).max().orElseThrow();
        if (newest > flushed) {
            return null;
        }
        var found = new TreeSet<byte[]>(Arrays::compareUnsigned);
        for (int age = 1; age <= KEYS; age++) {
            int at = Math.floorMod(next - age, KEYS);
            var key = keys[at];
            if (key == null || numbers[at] <= flushed) {
                break;
            }
            if (!RowCache.isBefore(key, from) && RowCache.isBefore(key, to)) {
                found.add(key);
            }
        }
        return found;
    }
}
