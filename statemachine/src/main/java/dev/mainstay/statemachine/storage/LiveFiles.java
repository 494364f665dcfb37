package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.storage.sst.LiveFile;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/// Knows which table files [ColumnFamily#CURRENT] has, and how many of its records they hold.
/// Thread-safe. Callers have entered the database's lifetime.
final class LiveFiles {
    /// Scans may read so many rows the slow way before a flush is worth its file.
    private static final long SLOW_ROWS_MAX = Thresholds.of(200_000, 500);

    private static final Duration FLUSH_PAUSE = Duration.ofSeconds(10);

    private final RocksDatabase database;
    final UnflushedDeletions deletions = new UnflushedDeletions();

    /// The number of records that are visible. Written by the writer.
    private volatile long written;

    /// Guarded by this object, as are the next two fields.
    private @Nullable Listing listing;

    private long slowRows;
    private Deadline nextFlush = Deadline.now();

    /// @param version RocksDB's number for its set of memtables and files
    /// @param flushed the files hold at least so many of the first records
    /// @param runs each file of level 0, and the files of each other level
    record Listing(long version, long flushed, List<List<LiveFile>> runs) {}

    LiveFiles(RocksDatabase database) {
        this.database = database;
    }

    /// Announces the batch that is written next. Writer only.
    void beginBatch(RocksBatch batch) {
        long number = written + batch.currentCount();
        batch.forEachCurrentDeletion((from, to) -> {
            if (to == null) {
                deletions.add(from, number);
            } else {
                deletions.addRange(from, to, number);
            }
        });
    }

    /// Records that the announced batch is visible. Writer only.
    void endBatch(RocksBatch batch) {
        long sum = written + batch.currentCount();
        written = sum;
    }

    /// Returns files that hold at least all that had left the memtables before this call.
    synchronized Listing list() throws RocksDBException {
        long version = property("rocksdb.current-super-version-number");
        if (listing == null || listing.version != version) {
            // In this order, a concurrent write or switch of memtables only lowers the result.
            long flushed = written;
            flushed -= property("rocksdb.num-entries-active-mem-table");
            flushed -= property("rocksdb.num-entries-imm-mem-tables");
            listing = new Listing(version, flushed, runs());
        }
        return listing;
    }

    private List<List<LiveFile>> runs() {
        var runs = new ArrayList<List<LiveFile>>();
        var family = database.handle(ColumnFamily.CURRENT);
        for (var level : database.rocks.getColumnFamilyMetaData(family).levels()) {
            var files = level.files().stream().map(LiveFiles::liveFile).toList();
            if (level.level() == 0) {
                files.forEach(file -> runs.add(List.of(file)));
            } else {
                runs.add(files);
            }
        }
        return runs;
    }

    private static LiveFile liveFile(SstFileMetaData file) {
        return new LiveFile(
                Path.of(file.path(), file.fileName()),
                file.smallestKey(),
                file.largestKey(),
                file.smallestSeqno());
    }

    /// Counts rows that a long scan has read slowly because of the memtables, and starts a flush
    /// when they add up. Otherwise a store with few writes would keep them there for hours.
    synchronized void addSlowRows(long rows) {
        slowRows += rows;
        if (slowRows < SLOW_ROWS_MAX || !nextFlush.hasPassed()) {
            return;
        }
        slowRows = 0;
        nextFlush = Deadline.in(FLUSH_PAUSE);
        try (var options = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
            if (database.rocks.getAggregatedLongProperty("rocksdb.num-immutable-mem-table") == 0) {
                database.rocks.flush(options, database.handles());
            }
        } catch (RocksDBException _) {
            // The scan does not need the flush. If the disk has failed, the next write says so.
        }
    }

    private long property(String name) throws RocksDBException {
        return database.rocks.getLongProperty(database.handle(ColumnFamily.CURRENT), name);
    }
}
