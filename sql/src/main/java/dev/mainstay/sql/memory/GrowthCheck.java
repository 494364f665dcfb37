package dev.mainstay.sql.memory;

/// Something that grows piece by piece: it asks for room on the node's heap a megabyte ahead.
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

    /// 53200 if the node has no room for it.
    public void add(long more) {
        reach(bytes + more);
    }

    public void remove(long less) {
        reach(bytes - less);
    }

    /// As [#add], by what it takes now.
    public void reach(long now) {
        // Counted once there is room: so whoever gives back what it had never has to ask.
        if (now > asked) {
            heap.need(now - asked + NodeHeap.LARGE);
        }
        bytes = now;
        if (now > asked || now < asked - 2 * NodeHeap.LARGE) {
            asked = now + NodeHeap.LARGE;
        }
    }
}
