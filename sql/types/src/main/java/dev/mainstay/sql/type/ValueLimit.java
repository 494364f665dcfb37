package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.CheckedText;
import dev.mainstay.sql.memory.NodeHeap;

/// Limits the size of a single value, so that a short call such as `repeat('x', 1000000000)` cannot
/// exhaust the node's memory.
public final class ValueLimit {

    /// The size of the largest value that a table can hold.
    public static final int STORED_BYTES_MAX = 256 << 20;

    /// A twelfth of the heap, because a statement holds several values at a time as well as their
    /// output text. Never more than PostgreSQL's limit for one value.
    private static final long MAX_BYTES =
            Math.min(0x3FFF_FFFFL, Runtime.getRuntime().maxMemory() / 12);

    /// A growing string is copied into twice its length, at two bytes per character.
    private static final int COPIES = 4;

    /// The heap size of a short string and the reference to it.
    private static final int PART_BYTES = 48;

    private ValueLimit() {}

    /// Throws 54000 if a value of this size is too large for a table.
    public static void checkStorable(long bytes) {
        if (bytes > STORED_BYTES_MAX) {
            throw SqlErrors.limitExceeded(
                            "value is too big: size %d, maximum size %d"
                                    .formatted(bytes, STORED_BYTES_MAX))
                    .withDetail("One value may take %d MB.".formatted(STORED_BYTES_MAX >> 20));
        }
    }

    /// Like [#check], for a value that is allocated once at its final size. Such a value may be as
    /// large as a stored one.
    public static void checkExact(long bytes) {
        checkExact(bytes, 1);
    }

    /// Like [#checkExact(long)], for a string that is made of `parts`.
    public static void checkExact(long characters, String... parts) {
        int width = 1;
        for (int i = 0; characters >= NodeHeap.LARGE && i < parts.length; i++) {
            width = Math.max(width, CheckedText.width(parts[i]));
        }
        checkExact(characters, width);
    }

    private static void checkExact(long length, int width) {
        Interrupts.check();
        if (length > MAX_BYTES) {
            checkStorable(length);
        }
        NodeHeap.OF_PROCESS.needGrowing(length, width);
    }

    /// Does `text.split(separator, -1)` after a memory check, because a client's text may have
    /// millions of parts.
    public static String[] split(String text, String separator) {
        check((long) PART_BYTES * text.length() / 2);
        return text.split(separator, -1);
    }

    /// Returns whether a value of this size is within the limit of [#check].
    static boolean permits(long bytes) {
        return bytes <= MAX_BYTES;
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
