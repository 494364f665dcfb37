package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.file.Path;
import java.util.Map;

/// An ordered byte store with atomic batches and no write-ahead log. A write is sure to survive a
/// crash only after a flush. What survives is always a prefix of the batches, across all column
/// families.
///
/// Every disk failure is a [StorageFailure], after which the store accepts no more writes.
public interface ByteStore extends ByteReader, AutoCloseable {
    /// The most bytes of a key and its value that a read by key leaves in a cache on the heap.
    int CACHED_ROW_BYTES_MAX = Thresholds.of(448, 48);

    /// Opens the store in `directory`, or creates an empty one.
    static ByteStore open(Path directory, RocksSettings settings) {
        return open(directory, settings, () -> {});
    }

    /// See [RocksByteStore#open(Path, RocksSettings, Runnable)].
    static ByteStore open(Path directory, RocksSettings settings, Runnable onFreed) {
        return RocksByteStore.open(directory, settings, onFreed);
    }

    /// Opens a checkpoint for reads and [#verify], without changing any file.
    static ByteStore openReadOnly(Path directory, RocksSettings settings) {
        return RocksByteStore.openReadOnly(directory, settings);
    }

    ByteSnapshot openSnapshot();

    ByteBatch newBatch();

    /// Writes all of `batch` or nothing.
    void write(ByteBatch batch);

    /// Makes everything written so far durable; returns when it is.
    void flush();

    /// Starts making what is written so far durable, and returns at once.
    void startFlush();

    /// Sets whether disk space is short. If it is, compaction reclaims deleted data soon after the
    /// next flush. Otherwise compaction may wait, since larger compactions take less work in total.
    /// Thread-safe.
    default void setSpaceShort(boolean isShort) {}

    /// Starts a flush and compactions if much is deleted, and little was written since the last
    /// call. Any thread, one at a time.
    ///
    /// @param collected all rows of [ColumnFamily#ENDED] before this key are deleted
    default void reclaimSpace(byte[] collected) {}

    /// Sets how much additional disk space compactions may use; there is no limit before the first
    /// call. A compaction that needs more waits: it would free the space in the end, but a full
    /// disk before then would fail the store. Thread-safe.
    default void setCompactionSpace(long bytes) {}

    /// Writes a durable checkpoint of everything written so far into `directory`, which must not
    /// exist and must be on the same file system.
    void checkpoint(Path directory);

    /// Checks every block of the files on disk against its checksum.
    void verify();

    /// Estimates the bytes of a range without reading it. Returns 0 if there is no estimate.
    default long sizeOf(ColumnFamily family, byte[] from, byte[] to) {
        return 0;
    }

    /// Estimates the bytes of all data, in files and in memtables. Returns 0 if there is no
    /// estimate.
    default long storedBytes() {
        return 0;
    }

    /// Returns how far compaction lags behind the writes: 0 while it keeps up, and 1 or more when
    /// bulk work must crawl so that no write stalls.
    default double pressure() {
        return 0;
    }

    /// Figures for monitoring, by name: `bytes_on_disk`, `memtable_bytes`, `cache_bytes`,
    /// `open_snapshots`, …
    Map<String, Long> gauges();

    /// Closes once the last snapshot and cursor is closed; what was written is flushed first.
    @Override
    void close();
}
