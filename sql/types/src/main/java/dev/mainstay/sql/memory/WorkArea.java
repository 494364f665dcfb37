package dev.mainstay.sql.memory;

/// The memory that a plan step may use before it spills to files: its limit, or less while the node
/// is short of memory.
public final class WorkArea {

    private final long limit;
    private long asked = NodeHeap.LARGE;

    /// @param limit in bytes
    public WorkArea(long limit) {
        this.limit = limit;
    }

    /// Whether a step that holds this many bytes must spill.
    public boolean isExceededBy(long bytes) {
        if (bytes <= asked || bytes > limit) {
            return bytes > limit;
        }
        if (!NodeHeap.OF_PROCESS.has(NodeHeap.LARGE)) {
            return true;
        }
        asked = bytes + NodeHeap.LARGE;
        return false;
    }
}
