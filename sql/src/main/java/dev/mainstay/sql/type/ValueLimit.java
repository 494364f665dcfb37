package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.NodeHeap;

/// Limits the size of a single value, so that a short call such as `repeat('x', 1000000000)` cannot
/// exhaust the node's memory.
public final class ValueLimit {

    /// A twelfth of the heap, because a statement holds several values at a time as well as their
    /// output text. Never more than PostgreSQL's limit for one value.
    private static final long MAX_BYTES =
            Math.min(0x3FFF_FFFFL, Runtime.getRuntime().maxMemory() / 12);

    /// A growing string is copied into twice its length, at two bytes per character.
    private static final int COPIES = 4;

    /// The heap size of a short string and the reference to it.
    private static final int PART_BYTES = 48;

    private ValueLimit() {}

    /// Does `text.split(separator, -1)` after a memory check, because a client's text may have
    /// millions of parts.
    public static String[] split(String text, String separator) {
        check((long) PART_BYTES * text.length() / 2);
        return text.split(separator, -1);
    }

    /// Call before allocating `bytes` at once. Throws 53200 if that exceeds the limit or the node's
    /// free memory.
    public static void check(long bytes) {
        Interrupts.check();
        if (bytes > MAX_BYTES) {
            throw new SqlException(SqlState.OUT_OF_MEMORY, "out of memory")
                    .withDetail("Failed on request of size " + bytes + ".");
        }
        NodeHeap.OF_PROCESS.needGrowing(bytes, COPIES);
    }
}
