package dev.mainstay.statemachine.storage;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a [ByteStore], either its newest state or a snapshot.
public interface ByteReader {

    /// The value under `key`, or null. The caller may keep the array.
    byte @Nullable [] get(ColumnFamily family, byte[] key);

    /// Returns whether every read goes through RocksDB's Java API. A caller must then use no cache
    /// of rows either, so that this member checks the caches of the others.
    default boolean bypassesCaches() {
        return false;
    }

    /// Like [#get], but returns null instead of waiting for the disk.
    default @Nullable Peeked peek(ColumnFamily family, byte[] key) {
        return new Peeked(get(family, key));
    }

    /// Returns the first keys of `span`, up to a total of `bytesMax` bytes. Returns null instead of
    /// waiting for the disk.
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

    /// Loads a row into the cache, and returns the bytes that this has read of its value.
    default int load(ColumnFamily family, byte[] key) {
        var value = get(family, key);
        return value == null ? 0 : value.length;
    }

    /// Loads the start of a span into the cache, as much as one entry can need. The caller waits
    /// for the disk so that the apply thread need not.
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

    /// The result of [#peek]. `value` is null if the key is absent.
    record Peeked(byte @Nullable [] value) {}

    /// Like an ascending [#scan], but does not fill the cache. For data that will not be read
    /// again.
    default ByteCursor scanOnce(ColumnFamily family, byte[] from, byte[] to) {
        return scan(family, from, to, false);
    }

    /// Like an ascending [#scan], but reads many blocks from the disk at a time.
    default ByteCursor scanWithReadahead(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        return scan(family, from, to, false);
    }

    /// Scans [ColumnFamily#CURRENT] upwards from `from`. The scan may end early, where it would
    /// have to pass many deleted rows.
    default ByteCursor scanNearby(byte[] from) {
        return scan(ColumnFamily.CURRENT, from, null, false);
    }

    /// The entries with `from <= key < to` (`to` null: to the end), ascending or descending. The
    /// caller closes the cursor, on the thread that opened it.
    ByteCursor scan(ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending);
}
