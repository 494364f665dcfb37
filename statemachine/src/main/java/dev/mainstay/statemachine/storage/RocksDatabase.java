package dev.mainstay.statemachine.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WriteOptions;

/// An open RocksDB with all that belongs to it. Any thread.
///
/// Whoever makes a native call does so inside a use of [#lifetime], or of something that is itself
/// such a use.
final class RocksDatabase {

    private final RocksOptions options;
    private final Runnable gone;

    private final PerFamily<ColumnFamilyHandle> handles;
    private final PerFamily<Integer> ids;

    final NativeLifetime lifetime = new NativeLifetime("store", this::free);
    final RocksDB rocks;

    /// For reads of the newest state; never changed, hence shared.
    final ReadOptions newest = new ReadOptions();

    final DiskWaits waits = new DiskWaits(DiskWaits::fetchedBytes);
    final ParallelReads parallelReads = new ParallelReads();
    final CompactionErrors mergeErrors = new CompactionErrors();

    /// How large the files may become together while some are merged.
    private volatile long mergedMax = RocksOptions.FAR;

    /// For every write.
    final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);

    private RocksDatabase(
            RocksOptions options, RocksDB rocks, List<ColumnFamilyHandle> handles, Runnable gone) {
        this.options = options;
        this.gone = gone;
        this.rocks = rocks;
        var handle = handles.iterator();
        this.handles = new PerFamily<>(_ -> handle.next());
        ids = new PerFamily<>(family -> handle(family).getID());
    }

    static RocksDatabase open(Path directory, RocksSettings settings, boolean readOnly) {
        return open(directory, settings, readOnly, () -> {});
    }

    /// @param gone runs when all is freed, on the thread that frees it
    static RocksDatabase open(
            Path directory, RocksSettings settings, boolean readOnly, Runnable gone) {
        if (readOnly && !Files.exists(directory.resolve("CURRENT"))) {
            // RocksDB would make the directory.
            throw new StorageFailure("there is no store in " + directory);
        }
        var options = new RocksOptions(settings);
        try {
            var handles = new ArrayList<ColumnFamilyHandle>();
            var path = directory.toString();
            if (readOnly) {
                // Else the image would get a journal file of RocksDB's.
                options.database.setLogger(options.silentLogger());
                var rocks = RocksDB.openReadOnly(options.database, path, options.families, handles);
                return new RocksDatabase(options, rocks, handles, gone);
            }
            Files.createDirectories(directory);
            var rocks = RocksDB.open(options.database, path, options.families, handles);
            return new RocksDatabase(options, rocks, handles, gone);
        } catch (RocksDBException e) {
            options.close();
            // RocksDB's own words when there is a family that is not in Family.
            boolean isOthers =
                    String.valueOf(e.getMessage()).contains("Column families not opened");
            var whose = isOthers ? ", which another version of Mainstay wrote" : "";
            throw failure("cannot open the store in " + directory + whose, e);
        } catch (IOException e) {
            options.close();
            throw new StorageFailure("cannot open the store in " + directory + ": " + e, e);
        }
    }

    /// RocksDB's reason on the same line.
    static StorageFailure failure(String what, RocksDBException e) {
        var reason = String.valueOf(e.getMessage()).strip().replaceAll("\\s+", " ");
        return new StorageFailure(what + ": " + reason, e);
    }

    /// Roughly how many bytes a range takes, found without reading it.
    long sizeOf(ColumnFamily family, byte[] from, byte[] to) {
        lifetime.enter();
        try (var begin = new Slice(from);
                var end = new Slice(to)) {
            return rocks.getApproximateSizes(
                            handle(family),
                            List.of(new Range(begin, end)),
                            SizeApproximationFlag.INCLUDE_FILES,
                            SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
        } finally {
            lifetime.leave();
        }
    }

    /// RocksDB compares all its files, and those that a merge would write beside them, with one
    /// limit. It also refuses every flush at that limit, so both sides of the comparison have
    /// [RocksOptions#FAR] added.
    void roomToMerge(long bytes) throws RocksDBException {
        var files = options.files;
        errors();
        mergedMax = files.getTotalSize() + Math.min(bytes, RocksOptions.FAR);
        files.setMaxAllowedSpaceUsage(
                files.getTotalSize() + Math.min(bytes, RocksOptions.FAR) + RocksOptions.FAR);
    }

    /// Flushes and merges that failed.
    long errors() throws RocksDBException {
        // No merge writes more than there is.
        boolean isShort = 2 * options.files.getTotalSize() > mergedMax;
        long count = rocks.getAggregatedLongProperty("rocksdb.background-errors");
        return mergeErrors.errors(count, isShort);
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

    long cacheBytes() {
        return options.cache.getUsage();
    }

    // The order matters: what refers to something is freed before it.
    private void free() {
        parallelReads.close();
        newest.close();
        unlogged.close();
        for (var handle : handles.all()) {
            handle.close();
        }
        rocks.close();
        options.close();
        gone.run();
    }
}
