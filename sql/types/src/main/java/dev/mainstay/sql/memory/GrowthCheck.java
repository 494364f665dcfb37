package dev.mainstay.sql.memory;

/// Tracks the size of a growing structure, and reserves heap for it one megabyte ahead.
public final class GrowthCheck {

    private final NodeHeap heap;
    private long bytes;
    private long asked = NodeHeap.LARGE;

    public GrowthCheck() {
        this(NodeHeap.OF_PROCESS);
    }

    GrowthCheck(NodeHeap heap) {
        this.heap = heap;
    }

    public long bytes() {
        return bytes;
    }

    /// Adds to the size. Fails with 53200 if the heap has no room.
    public void add(long more) {
        reach(bytes + more);
    }

    public void remove(long less) {
        reach(bytes - less);
    }

    /// Sets the size. Fails like [#add].
    public void reach(long now) {
        // The size is updated only after the reservation succeeds, so shrinking never needs one.
        if (now > asked) {
            heap.need(now - asked + NodeHeap.LARGE);
        }
        bytes = now;
        if (now > asked || now < asked - 2 * NodeHeap.LARGE) {
            asked = now + NodeHeap.LARGE;
        }
    }
}
