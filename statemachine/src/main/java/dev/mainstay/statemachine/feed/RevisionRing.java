package dev.mainstay.statemachine.feed;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A ring buffer of consecutive revisions, oldest first. Guarded by the lock of its feed.
final class RevisionRing {

    private static final RevisionChanges NOTHING = new RevisionChanges(0, List.of());

    private RevisionChanges[] slots = new RevisionChanges[64];
    private int[] sizes = new int[64];
    private int head;
    private int size;
    private long bytes;

    long bytes() {
        return bytes;
    }

    /// Returns the oldest revision. The ring must not be empty.
    long first() {
        return at(0).revision();
    }

    boolean has(long revision) {
        if (size == 0) {
            return false;
        }
        long first = first();
        return first <= revision && revision < first + size;
    }

    /// Returns about `bytesMax` bytes of revisions, and at least one, starting at `revision`, which
    /// must be in the ring.
    List<RevisionChanges> from(long revision, long bytesMax) {
        var batch = new ArrayList<RevisionChanges>();
        long room = bytesMax;
        int next = (int) (revision - at(0).revision());
        while (next < size && (room > 0 || batch.isEmpty())) {
            room -= sizes[slot(next)];
            batch.add(at(next++));
        }
        return batch;
    }

    void add(RevisionChanges revised, int revisedBytes) {
        if (size == slots.length) {
            grow();
        }
        int slot = slot(size++);
        slots[slot] = revised;
        sizes[slot] = revisedBytes;
        bytes += revisedBytes;
    }

    void remove() {
        bytes -= sizes[head];
        slots[head] = NOTHING;
        head = slot(1);
        size--;
    }

    void clear() {
        Arrays.fill(slots, NOTHING);
        size = 0;
        bytes = 0;
    }

    private void grow() {
        var largerSlots = new RevisionChanges[slots.length * 2];
        var largerSizes = new int[slots.length * 2];
        for (int i = 0; i < size; i++) {
            largerSlots[i] = slots[slot(i)];
            largerSizes[i] = sizes[slot(i)];
        }
        slots = largerSlots;
        sizes = largerSizes;
        head = 0;
    }

    private RevisionChanges at(int index) {
        assert index < size : "nothing at " + index + " of " + size;
        return slots[slot(index)];
    }

    private int slot(int index) {
        return (head + index) & (slots.length - 1);
    }
}
