package dev.mainstay.statemachine.storage;

import java.nio.file.Path;
import java.util.Map;

/// An ordered, atomic byte store without a log of its own: what was written survives a crash only
/// once it was flushed, and always as a prefix of the batches, across all families.
///
/// Every failure of the disk is a [StorageFailure]; after one the store accepts no more writes.
public interface ByteStore extends ByteReader, AutoCloseable {

    ByteSnapshot openSnapshot();

    ByteBatch newBatch();

    /// Writes all of `batch` or nothing.
    void write(ByteBatch batch);

    /// Makes everything written so far durable; returns when it is.
    void flush();

    /// Starts making what is written so far durable, and returns at once.
    void startFlush();

    /// While `isShort`, what is deleted gives its space back soon after the next flush. Otherwise
    /// that may wait until much else is written, as merging more at a time takes less work. Any
    /// thread.
    default void spaceIsShort(boolean isShort) {}

    /// How much disk space merging may take by now. What needs more waits: when it ends, it gives
    /// back as much and more, but a disk that is full before that ends the store. Without a limit
    /// until this is called. Any thread.
    default void roomToMerge(long bytes) {}

    /// Writes an image of everything written so far into `directory`, which must not exist and must
    /// lie on the same file system. What is in the image is durable.
    void checkpoint(Path directory);

    /// Checks every block of the files on disk against its checksum.
    void verify();

    /// Roughly how many bytes a range takes, found without reading it; 0 where that is not known.
    default long sizeOf(ColumnFamily family, byte[] from, byte[] to) {
        return 0;
    }

    /// Roughly how many bytes everything takes, in files and in memory that is not flushed; 0 where
    /// that is not known.
    default long storedBytes() {
        return 0;
    }

    /// Figures for monitoring, by name: `bytes_on_disk`, `memtable_bytes`, `cache_bytes`,
    /// `open_snapshots`, …
    Map<String, Long> gauges();

    /// Closes once the last snapshot and cursor is closed; what was written is flushed first.
    @Override
    void close();
}
