package dev.mainstay.statemachine.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The latest write of each key that was written since a page of the [RowCache] began, in key
/// order. Immutable.
final class PageChanges {
    static final PageChanges NONE = new PageChanges(new Change[0], new long[0], 0);

    /// The objects of a change, and its place in the array.
    private static final int CHANGE_OVERHEAD = 88;

    private final Change[] changes;

    /// The [#rank] of each change. A search of the keys themselves would wait for memory at each
    /// step.
    private final long[] ranks;

    private final int bytes;

    /// @param value null for a deletion
    /// @param batch the number of the batch that wrote it; see [PointCache#batches]
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Change(byte[] key, byte @Nullable [] value, long batch) {
        byte @Nullable [] copyOfValue() {
            return value == null ? null : value.clone();
        }

        private int weight() {
            return CHANGE_OVERHEAD + key.length + (value == null ? 0 : value.length);
        }
    }

    private PageChanges(Change[] changes, long[] ranks, int bytes) {
        this.ranks = ranks;
        this.changes = changes;
        this.bytes = bytes;
    }

    int size() {
        return changes.length;
    }

    int bytes() {
        return bytes;
    }

    Change get(int position) {
        return changes[position];
    }

    /// @param key a key within the page
    @Nullable Change find(byte[] key) {
        int at = search(key);
        return at < 0 ? null : changes[at];
    }

    /// Returns the eight bytes behind the [KeyPrefix], which all keys of a page share.
    private static long rank(byte[] key) {
        long rank = 0;
        for (int i = KeyPrefix.BYTES; i < KeyPrefix.BYTES + Long.BYTES; i++) {
            rank = rank << Byte.SIZE | (i < key.length ? key[i] & 0xFF : 0);
        }
        return rank;
    }

    /// Searches for a key within the page, with the result of [Arrays#binarySearch].
    private int search(byte[] key) {
        long rank = rank(key);
        int low = 0;
        for (int high = ranks.length; low < high; ) {
            int middle = (low + high) >>> 1;
            int order =
                    ranks[middle] == rank
                            ? Arrays.compareUnsigned(changes[middle].key, key)
                            : Long.compareUnsigned(ranks[middle], rank);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return -low - 1;
    }

    /// Returns the position of the first change whose key is not less than `key`, or [#size].
    int ceiling(byte[] key) {
        int low = 0;
        for (int high = changes.length; low < high; ) {
            int middle = (low + high) >>> 1;
            if (RowCache.isBefore(changes[middle].key, key)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// Returns these changes with another, which replaces an earlier one of its key.
    PageChanges with(Change change) {
        int at = search(change.key);
        if (at >= 0) {
            var all = changes.clone();
            all[at] = change;
            return new PageChanges(all, ranks, bytes + change.weight() - changes[at].weight());
        }
        at = -at - 1;
        var all = Arrays.copyOf(changes, changes.length + 1);
        var allRanks = Arrays.copyOf(ranks, all.length);
        System.arraycopy(changes, at, all, at + 1, changes.length - at);
        System.arraycopy(ranks, at, allRanks, at + 1, changes.length - at);
        all[at] = change;
        allRanks[at] = rank(change.key);
        return new PageChanges(all, allRanks, bytes + change.weight());
    }
}
