package dev.mainstay.statemachine.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The latest write of each key that was written since a page of the [RowCache] began, in key
/// order. Immutable.
final class PageChanges {
    static final PageChanges NONE = new PageChanges(new Change[0], 0);

    /// The objects of a change, and its place in the array.
    private static final int CHANGE_OVERHEAD = 80;

    private final Change[] changes;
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

    private PageChanges(Change[] changes, int bytes) {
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

    @Nullable Change find(byte[] key) {
        int at = ceiling(key);
        return hasKey(at, key) ? changes[at] : null;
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
        int at = ceiling(change.key);
        int after = hasKey(at, change.key) ? at + 1 : at;
        var all = Arrays.copyOf(changes, changes.length + at + 1 - after);
        System.arraycopy(changes, after, all, at + 1, changes.length - after);
        all[at] = change;
        int replaced = after > at ? changes[at].weight() : 0;
        return new PageChanges(all, bytes + change.weight() - replaced);
    }

    private boolean hasKey(int position, byte[] key) {
        return position < changes.length && Arrays.equals(changes[position].key, key);
    }
}
