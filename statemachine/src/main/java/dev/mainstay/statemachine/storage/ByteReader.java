package dev.mainstay.statemachine.storage;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads of one state of a [ByteStore]: the newest, or a fixed one.
public interface ByteReader {

    /// The value under `key`, or null. The caller may keep the array.
    byte @Nullable [] get(ColumnFamily family, byte[] key);

    /// What [#get] gives, if that is known without waiting for a disk, else null.
    default @Nullable Peeked peek(ColumnFamily family, byte[] key) {
        return new Peeked(get(family, key));
    }

    /// The first keys of `span`, until they have `bytesMax` bytes together; null if that is not
    /// known without waiting for a disk.
    default @Nullable List<byte[]> peekKeys(ColumnFamily family, Span span, long bytesMax) {
        var found = new ArrayList<byte[]>();
        long bytes = 0;
        try (var entries = scan(family, span.from(), span.to(), false)) {
            while (bytes < bytesMax && entries.next()) {
                found.add(entries.key());
                bytes += entries.key().length;
            }
        }
        return found;
    }

    /// Whether reads have lately waited for the disk again and again.
    default boolean isWaitingForDisk() {
        return false;
    }

    /// Brings what lies under `keys` and in `spans` into memory, from many places of the disk at a
    /// time: reads of them wait no more.
    default void readAhead(ColumnFamily family, List<byte[]> keys, List<Span> spans) {}

    /// Brings the beginning of a span into memory: as much as a writer can need of it. The caller
    /// waits for the disk instead of the writer.
    default void readAhead(ColumnFamily family, Span span) {}

    /// The keys with `from <= key < to`; `to` null: to the end.
    record Span(byte[] from, byte @Nullable [] to) {}

    /// The number of entries with `from <= key < to`.
    default long count(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        try (var entries = scan(family, from, to, false)) {
            long count = 0;
            while (entries.next()) {
                count++;
            }
            return count;
        }
    }

    /// What lies under a key, or null for nothing.
    record Peeked(byte @Nullable [] value) {}

    /// As an ascending [#scan], for what is read for the last time: it takes no place in memory
    /// from what is read often.
    default ByteCursor scanOnce(ColumnFamily family, byte[] from, byte[] to) {
        return scan(family, from, to, false);
    }

    /// The entries with `from <= key < to` (`to` null: to the end), ascending or descending. The
    /// caller closes the cursor, on the thread that opened it.
    ByteCursor scan(ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending);
}
