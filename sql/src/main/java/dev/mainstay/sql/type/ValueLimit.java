package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.NodeHeap;

/// The greatest value that may be made: a short call such as `repeat('x', 1000000000)` must not
/// take the memory of everybody on the node.
public final class ValueLimit {

    /// A twelfth of the heap, because a statement has several values at a time, and the text that
    /// is being made of them; never more than PostgreSQL's limit of one value.
    private static final long MAX_BYTES =
            Math.min(0x3FFF_FFFFL, Runtime.getRuntime().maxMemory() / 12);

    /// A text that grows is copied to twice its length, of two bytes a character.
    private static final int COPIES = 4;

    /// What a short text takes, with the reference to it.
    private static final int PART_BYTES = 48;

    private ValueLimit() {}

    /// `text.split(separator, -1)` for a text of the client's, which may consist of millions of
    /// parts.
    public static String[] split(String text, String separator) {
        check((long) PART_BYTES * text.length() / 2);
        return text.split(separator, -1);
    }

    /// 53200 before so many bytes are taken at once, if no value may be so large or the node has no
    /// room for it now.
    public static void check(long bytes) {
        Interrupts.check();
        if (bytes > MAX_BYTES) {
            throw new SqlException(SqlState.OUT_OF_MEMORY, "out of memory")
                    .withDetail("Failed on request of size " + bytes + ".");
        }
        NodeHeap.OF_PROCESS.needGrowing(bytes, COPIES);
    }
}
