package dev.mainstay.statemachine.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WriteOptions;

/// An open RocksDB with its handles and options. Thread-safe.
///
/// Every native call happens while the caller has entered [#lifetime], directly or through a
/// snapshot or cursor.
final class RocksDatabase {

    /// [#sizeOf] looks at no rows if it would count each with at most this size.
    private static final int SMALL_ROW_BYTES = 100;

    private static final int SAMPLED_ROWS = 8;

    /// The most tombstones and hidden versions that the search for a sampled row passes.
    private static final int SAMPLED_SKIPS_MAX = 64;

    private final RocksOptions options;
    private final Runnable onFreed;

    private final PerFamily<ColumnFamilyHandle> handles;
    private final PerFamily<Integer> ids;

    final NativeLifetime lifetime = new NativeLifetime("store", this::free);
    final RocksDB rocks;

    /// For reads of the newest state; never changed, hence shared.
    final ReadOptions newest = new ReadOptions();

    final DiskWaits waits = new DiskWaits(DiskWaits::fetchedBytes);
    final EmptyRanges emptyRanges = new EmptyRanges();
    final RowCache rowCache;
    final PointCache pointCache = new PointCache();
    final LastKeys lastKeys = new LastKeys();
    final LiveFiles liveFiles = new LiveFiles(this);

    final CompactionErrors compactionErrors = new CompactionErrors();

    /// The total file size allowed during compactions.
    private volatile long totalSizeMax = RocksOptions.FAR;

    /// For every write.
    final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);

    private RocksDatabase(
            RocksOptions options,
            RocksDB rocks,
            List<ColumnFamilyHandle> handles,
            Runnable onFreed) {
        this.options = options;
        this.onFreed = onFreed;
        this.rocks = rocks;
        rowCache = new RowCache(emptyRanges.writeLock);
        var handle = handles.iterator();
        this.handles = new PerFamily<>(_ -> handle.next());
        ids = new PerFamily<>(family -> handle(family).getID());
    }

    /// @param onFreed runs after all native objects are freed, on the thread that frees them
    static RocksDatabase open(
            Path directory, RocksSettings settings, boolean readOnly, Runnable onFreed) {
        if (readOnly && !Files.exists(directory.resolve("CURRENT"))) {
            // RocksDB would make the directory.
            throw new StorageFailure("there is no store in " + directory);
        }
        var options = new RocksOptions(settings);
        try {
            var handles = new ArrayList<ColumnFamilyHandle>();
            var path = directory.toString();
            if (readOnly) {
                // Otherwise RocksDB would write its `LOG` file into the checkpoint.
                options.database.setLogger(options.silentLogger());
                var rocks = RocksDB.openReadOnly(options.database, path, options.families, handles);
                return new RocksDatabase(options, rocks, handles, onFreed);
            }
            if (!settings.isInMemory()) {
                Files.createDirectories(directory);
            }
            var rocks = RocksDB.open(options.database, path, options.families, handles);
            return new RocksDatabase(options, rocks, handles, onFreed);
        } catch (RocksDBException e) {
            options.close();
            // RocksDB's message for a column family that ColumnFamily does not list.
            boolean isOthers =
                    String.valueOf(e.getMessage()).contains("Column families not opened");
            var whose = isOthers ? ", which another version of Mainstay wrote" : "";
            throw failure("cannot open the store in " + directory + whose, e);
        } catch (IOException e) {
            options.close();
            throw new StorageFailure("cannot open the store in " + directory + ": " + e, e);
        }
    }

    /// Wraps a RocksDB error, with its message on one line.
    static StorageFailure failure(String what, RocksDBException e) {
        var reason = String.valueOf(e.getMessage()).strip().replaceAll("\\s+", " ");
        return new StorageFailure(what + ": " + reason, e);
    }

    /// Roughly how many bytes a range takes, found without reading it.
    long sizeOf(ColumnFamily family, byte[] from, byte[] to) {
        lifetime.enter();
        try (var begin = new Slice(from);
                var end = new Slice(to)) {
            var range = new Range(begin, end);
            long inFiles =
                    rocks.getApproximateSizes(
                                    handle(family),
                                    List.of(range),
                                    SizeApproximationFlag.INCLUDE_FILES)[0];
            var inMemory = rocks.getApproximateMemTableStats(handle(family), range);
            if (inMemory.size <= inMemory.count * SMALL_ROW_BYTES) {
                return inFiles + inMemory.size;
            }
            long meanBytes = inMemory.size / inMemory.count;
            return inFiles + inMemory.count * rowBytes(family, from, end, meanBytes);
        } finally {
            lifetime.leave();
        }
    }

    /// Returns the size of the largest of a range's first rows in the memtables, but at most
    /// `meanBytes`. RocksDB gives every range the mean size of all rows of a memtable, so a few
    /// large values elsewhere would make the planner take a small table for a large one.
    private long rowBytes(ColumnFamily family, byte[] from, Slice end, long meanBytes) {
        try (var options =
                        new ReadOptions()
                                .setReadTier(ReadTier.MEMTABLE_TIER)
                                .setIterateUpperBound(end)
                                .setMaxSkippableInternalKeys(SAMPLED_SKIPS_MAX);
                var rows = rocks.newIterator(handle(family), options)) {
            var nothing = new byte[0];
            long largest = SMALL_ROW_BYTES;
            rows.seek(from);
            for (int i = 0; i < SAMPLED_ROWS && largest < meanBytes && rows.isValid(); i++) {
                largest = Math.max(largest, (long) rows.key(nothing) + rows.value(nothing));
                rows.next();
            }
            return Math.min(largest, meanBytes);
        }
    }

    /// Limits the additional space of compactions. RocksDB compares the size of all files plus a
    /// compaction's output with one limit, and also refuses flushes at that limit. Adding
    /// [RocksOptions#FAR] to both sides of the compaction check leaves flushes unaffected.
    void setCompactionSpace(long bytes) throws RocksDBException {
        var files = options.files;
        errors();
        totalSizeMax = files.getTotalSize() + Math.min(bytes, RocksOptions.FAR);
        files.setMaxAllowedSpaceUsage(
                files.getTotalSize() + Math.min(bytes, RocksOptions.FAR) + RocksOptions.FAR);
    }

    /// Returns the number of failed flushes and compactions.
    long errors() throws RocksDBException {
        // No compaction writes more than the size of all files.
        boolean isShort = 2 * options.files.getTotalSize() > totalSizeMax;
        long count = rocks.getAggregatedLongProperty("rocksdb.background-errors");
        return compactionErrors.errors(count, isShort);
    }

    ColumnFamilyHandle handle(ColumnFamily family) {
        return handles.of(family);
    }

    List<ColumnFamilyHandle> handles() {
        return handles.all();
    }

    /// RocksDB's numbers of the families.
    PerFamily<Integer> ids() {
        return ids;
    }

    boolean isInMemory() {
        return options.settings.isInMemory();
    }

    boolean bypassesCaches() {
        return options.settings.bypassesCaches();
    }

    Options fileOptions() {
        return options.ingested;
    }

    long cacheBytes() {
        return options.cache.getUsage();
    }

    // Frees the native objects, each before the objects that it refers to.
    private void free() {
        rowCache.close();
        newest.close();
        unlogged.close();
        for (var handle : handles.all()) {
            handle.close();
        }
        rocks.close();
        options.close();
        onFreed.run();
    }
}
