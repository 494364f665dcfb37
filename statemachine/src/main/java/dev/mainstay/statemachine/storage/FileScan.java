package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.storage.sst.SstScan;
import dev.mainstay.statemachine.storage.sst.SstScan.Row;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.ThreadOwner;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/// An ascending cursor over a snapshot of [ColumnFamily#CURRENT]. It begins as a [CachingCursor],
/// and reads the table files directly once the scan has turned out to be long. Belongs to one
/// thread, and is a user of its reader's lifetime.
///
/// Each version that the snapshot sees is in one of three places:
///
/// 1. Puts in the memtables come from an iterator, which keeps those memtables.
/// 2. All other versions are in the files that are listed *after* that iterator was opened. RocksDB
///    drops no version that an open snapshot sees.
/// 3. A key that [UnflushedDeletions] names is read from RocksDB, since its deletion is in no file.
///
/// If the files cannot be read, for example because a compaction has replaced one, the scan goes on
/// through RocksDB and tries again later.
final class FileScan implements ByteCursor {
    /// Opening the files costs about as much as reading so many rows from RocksDB.
    private static final int FIRST_ROWS = Thresholds.of(512, 3);

    private static final int RETRY_ROWS_MAX = Thresholds.of(1 << 17, 48);

    /// Each unflushed deletion costs a read by key.
    private static final int DELETIONS_MAX = Thresholds.of(2_000, 8);

    private final RocksReader reader;
    private final long sequence;
    private final long batches;
    private final byte[] to;

    /// Closed while `files` is not null.
    private CachingCursor rows;

    private @Nullable SstScan files;
    private @Nullable RocksCursor memtables;
    private boolean isAtRow;
    private boolean isClosed;

    /// How many rows RocksDB supplies before the next attempt, and how many it has then supplied.
    private int pause = FIRST_ROWS;

    private long nextAttempt = FIRST_ROWS;
    private long slowRows;

    /// The caller has entered the reader's lifetime.
    ///
    /// @param sequence the sequence number of the reader's snapshot
    /// @param batches how many batches that snapshot includes at least
    FileScan(RocksReader reader, long sequence, long batches, byte[] from, byte[] to) {
        this.reader = reader;
        this.sequence = sequence;
        this.batches = batches;
        this.to = to.clone();
        rows = new CachingCursor(reader, sequence, batches, from, this.to);
    }

    @Override
    public boolean next() {
        ThreadOwner.check();
        if (files == null && isAtRow && rows.storedRows() >= nextAttempt) {
            openFiles(EmptyRanges.successor(rows.key()));
        }
        if (files != null) {
            try {
                return files.next();
            } catch (IOException _) {
                rows = new CachingCursor(reader, sequence, batches, files.rest(), to);
                closeFiles();
                postpone();
            }
        }
        isAtRow = rows.next();
        return isAtRow;
    }

    private void openFiles(byte[] from) {
        var database = reader.database();
        try {
            if (!database.isInMemory()) {
                memtables = RocksCursor.ofMemtables(reader, from, to);
                var listing = database.liveFiles.list();
                var deleted = database.liveFiles.deletions.within(from, to, listing.flushed());
                if (deleted != null && deleted.size() <= DELETIONS_MAX) {
                    var keys = deleted.iterator();
                    files =
                            new SstScan(
                                    listing.runs(),
                                    List.of(this::nextUnflushed, () -> nextDeleted(keys)),
                                    from,
                                    to,
                                    sequence);
                    rows.close();
                    return;
                }
                slowRows += pause;
            }
        } catch (IOException | RocksDBException _) {
            // RocksDB reads the rows, and reports a failure of the disk itself.
        }
        closeFiles();
        postpone();
    }

    private void postpone() {
        pause = Math.min(4 * pause, RETRY_ROWS_MAX);
        nextAttempt = rows.storedRows() + pause;
    }

    private @Nullable Row nextUnflushed() {
        if (memtables == null || !memtables.next()) {
            return null;
        }
        slowRows++;
        return new Row(memtables.key(), memtables.value());
    }

    private @Nullable Row nextDeleted(Iterator<byte[]> keys) {
        if (!keys.hasNext()) {
            return null;
        }
        var key = keys.next();
        return new Row(key, reader.read(ColumnFamily.CURRENT, key));
    }

    /// Returns whether the current row comes from a direct scan of the files.
    boolean readsFiles() {
        return files != null;
    }

    @Override
    public byte[] key() {
        return files != null ? files.key() : rows.key();
    }

    @Override
    public byte[] value() {
        return files != null ? files.value() : rows.value();
    }

    @Override
    public byte[] sharedBytes() {
        return files != null ? files.bytes() : rows.sharedBytes();
    }

    @Override
    public int sharedOffset() {
        return files != null ? files.valueOffset() : rows.sharedOffset();
    }

    private void closeFiles() {
        if (files != null) {
            files.close();
            files = null;
        }
        if (memtables != null) {
            memtables.close();
            memtables = null;
        }
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            isAtRow = false;
            closeFiles();
            rows.close();
            if (slowRows > 0) {
                reader.database().liveFiles.addSlowRows(slowRows);
            }
            reader.lifetime().leave();
        }
    }
}
