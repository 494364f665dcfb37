package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.RocksDBException;

/// Decides when a quiet store flushes and compacts to free the space of deleted rows. Only writes
/// make RocksDB do so by itself, so the tombstones could stay in the memtables for ever.
///
/// Callers have entered the database's lifetime.
final class DeletedSpace {
    /// Less is not worth a flush.
    private static final long BYTES_MIN = Thresholds.of(4 << 20, 64 << 10);

    /// A store that writes more records between two checks soon flushes anyway.
    private static final long QUIET_RECORDS_MAX = 5_000;

    private final RocksDatabase database;

    /// The size of the ranges of [ColumnFamily#CURRENT] that were deleted since the last flush was
    /// due.
    private final AtomicLong purgedBytes = new AtomicLong();

    /// The deleted history that the last flush has left, for example for an open snapshot. Guarded
    /// by this object, as is the next field.
    private long leftBytes;

    private long sequence;

    DeletedSpace(RocksDatabase database) {
        this.database = database;
    }

    void notePurge(byte[] from, byte[] to) {
        purgedBytes.addAndGet(database.sizeOf(ColumnFamily.CURRENT, from, to));
    }

    /// Returns whether the caller must flush now: see [ByteStore#reclaimSpace].
    synchronized boolean takeIfDue(byte[] collected) {
        long before = sequence;
        sequence = database.rocks.getLatestSequenceNumber();
        long history = database.sizeOf(ColumnFamily.ENDED, new byte[] {0}, collected);
        leftBytes = Math.min(leftBytes, history);
        if (sequence - before > QUIET_RECORDS_MAX
                || history - leftBytes + purgedBytes.get() < BYTES_MIN) {
            return false;
        }
        leftBytes = history;
        purgedBytes.set(0);
        return true;
    }

    boolean hasLevelZeroFiles(ColumnFamily family) throws RocksDBException {
        return !database.rocks
                .getProperty(database.handle(family), "rocksdb.num-files-at-level0")
                .equals("0");
    }
}
