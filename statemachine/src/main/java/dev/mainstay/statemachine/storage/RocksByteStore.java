package dev.mainstay.statemachine.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/// A byte store in a RocksDB without a log of its own; reads from any thread, the rest from one
/// thread at a time.
///
/// - Nothing is written but through [#write], always without RocksDB's log.
/// - Every flush takes all families, so the files on disk are always one prefix of the batches.
/// - The native objects live until the store, its snapshots and its cursors are closed.
public final class RocksByteStore implements ByteStore {

    private static final String FILE_BYTES = "rocksdb.total-sst-files-size";
    private static final String MEMTABLE_BYTES = "rocksdb.cur-size-all-mem-tables";

    /// Merged at a time, at most; RocksDB's own value, and one for a disk that is nearly full.
    private static final long MERGED_BYTES = 25 * (64L << 20);

    private static final long MERGED_BYTES_SHORT = 256L << 20;

    /// As many flushes may wait to be merged while there is no room for it.
    private static final int FILES_SHORT = 1_000;

    private static final List<ColumnFamily> HOLD_VALUES =
            List.of(ColumnFamily.CURRENT, ColumnFamily.ENDED);
    private static final String IMMUTABLE_MEMTABLES = "rocksdb.num-immutable-mem-table";

    private final RocksDatabase database;
    private final RocksReader newest;
    private final boolean isReadOnly;
    private final AtomicLong snapshots = new AtomicLong();
    private final AtomicBoolean isSpaceShort = new AtomicBoolean();

    /// Held by [#flushAll]: of two at a time, each would also wait for what the other has begun.
    private final Object flushLock = new Object();

    /// Why nothing may be written any more, or null. Volatile: checkpoints may come from another
    /// thread than writes.
    private volatile @Nullable StorageFailure refusal;

    private RocksByteStore(RocksDatabase database, boolean isReadOnly) {
        this.database = database;
        this.isReadOnly = isReadOnly;
        newest = new RocksReader(database, database.lifetime, database.newest, null);
    }

    /// Opens the store in `directory`, or makes an empty one there.
    public static RocksByteStore open(Path directory, RocksSettings settings) {
        return open(directory, settings, () -> {});
    }

    /// As above; `gone` runs once the store is closed and so is the last of its snapshots and
    /// cursors, on whatever thread that happens: nothing of `directory` is open any more.
    public static RocksByteStore open(Path directory, RocksSettings settings, Runnable gone) {
        return new RocksByteStore(RocksDatabase.open(directory, settings, false, gone), false);
    }

    /// Opens what a checkpoint holds, without changing a file; takes reads and [#verify].
    public static RocksByteStore openReadOnly(Path directory, RocksSettings settings) {
        return new RocksByteStore(RocksDatabase.open(directory, settings, true), true);
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        return newest.get(family, key);
    }

    @Override
    public @Nullable Peeked peek(ColumnFamily family, byte[] key) {
        return newest.peek(family, key);
    }

    @Override
    public @Nullable List<byte[]> peekKeys(ColumnFamily family, Span span, long bytesMax) {
        return newest.peekKeys(family, span, bytesMax);
    }

    @Override
    public boolean isWaitingForDisk() {
        return newest.isWaitingForDisk();
    }

    @Override
    public void readAhead(ColumnFamily family, List<byte[]> keys, List<Span> spans) {
        newest.readAhead(family, keys, spans);
    }

    @Override
    public void readAhead(ColumnFamily family, Span span) {
        newest.readAhead(family, span);
    }

    @Override
    public ByteCursor scan(
            ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
        return newest.scan(family, from, to, descending);
    }

    @Override
    public ByteSnapshot openSnapshot() {
        database.lifetime.enter();
        snapshots.incrementAndGet();
        return new RocksSnapshot(database, snapshots::decrementAndGet);
    }

    @Override
    public ByteBatch newBatch() {
        return new RocksBatch(database.ids());
    }

    @Override
    public void write(ByteBatch batch) {
        var written = (RocksBatch) batch;
        written.checkOpen();
        change("cannot write", () -> write(written));
    }

    @Override
    public void flush() {
        change("cannot flush", this::flushAll);
    }

    @Override
    public void startFlush() {
        change("cannot start a flush", this::beginFlush);
    }

    @Override
    public void spaceIsShort(boolean isShort) {
        if (isSpaceShort.getAndSet(isShort) != isShort) {
            use("cannot merge at another pace", () -> mergeSoon(isShort));
        }
    }

    @Override
    public void roomToMerge(long bytes) {
        use("cannot bound merging", () -> database.roomToMerge(bytes));
    }

    private void mergeSoon(boolean isSoon) throws RocksDBException {
        for (var family : HOLD_VALUES) {
            var pace =
                    MutableColumnFamilyOptions.builder()
                            .setLevel0FileNumCompactionTrigger(
                                    isSoon ? 1 : RocksOptions.filesBeforeMerge(family))
                            // What finds no room to be merged must not stop the deletes that
                            // would make some.
                            .setLevel0SlowdownWritesTrigger(
                                    isSoon ? FILES_SHORT : RocksOptions.filesBeforeDelay(family))
                            .setLevel0StopWritesTrigger(
                                    isSoon ? FILES_SHORT : RocksOptions.filesBeforeStop(family))
                            // What is merged takes its space twice for as long as that lasts.
                            .setMaxCompactionBytes(isSoon ? MERGED_BYTES_SHORT : MERGED_BYTES)
                            .build();
            try {
                database.rocks.setOptions(database.handle(family), pace);
            } catch (RocksDBException e) {
                // They are in force, but there is no room to write them down: which nobody needs.
                if (!isIoError(e)) {
                    throw e;
                }
            }
        }
    }

    private static boolean isIoError(RocksDBException e) {
        var status = e.getStatus();
        return status != null && status.getCode() == Status.Code.IOError;
    }

    @Override
    public void checkpoint(Path directory) {
        if (Files.exists(directory)) {
            throw new StorageFailure("the checkpoint's directory exists already: " + directory);
        }
        change("cannot write the checkpoint " + directory, () -> writeCheckpoint(directory));
        // RocksDB has made the files and the directory durable, but not the directory's name.
        try (var parent =
                FileChannel.open(directory.toAbsolutePath().getParent(), StandardOpenOption.READ)) {
            parent.force(true);
        } catch (IOException e) {
            throw new StorageFailure("cannot sync the checkpoint's name " + directory, e);
        }
    }

    @Override
    public void verify() {
        use("a file is damaged", database.rocks::verifyChecksum);
    }

    @Override
    public long sizeOf(ColumnFamily family, byte[] from, byte[] to) {
        return database.sizeOf(family, from, to);
    }

    @Override
    public long count(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        return newest.count(family, from, to);
    }

    @Override
    public long storedBytes() {
        var found = new long[1];
        use("cannot read figures", () -> found[0] = sum(FILE_BYTES) + sum(MEMTABLE_BYTES));
        return found[0];
    }

    @Override
    public Map<String, Long> gauges() {
        var gauges = new TreeMap<String, Long>();
        use("cannot read figures", () -> readGauges(gauges));
        return gauges;
    }

    @Override
    public synchronized void close() {
        if (database.lifetime.isClosed()) {
            return;
        }
        try {
            if (!isReadOnly && refusal == null) {
                flush();
            }
        } finally {
            database.lifetime.close();
        }
    }

    private void write(RocksBatch batch) throws RocksDBException {
        if (batch.count() == 0) {
            return;
        }
        try (var nativeBatch = new WriteBatch(batch.serialized())) {
            database.rocks.write(database.unlogged, nativeBatch);
        }
    }

    private void beginFlush() throws RocksDBException {
        try {
            flush(false);
        } catch (RocksDBException e) {
            // RocksDB does not start one while it has stopped writes to catch up. So wait here, as
            // the next write would.
            if (!isBusy(e)) {
                throw e;
            }
            flush(true);
        }
    }

    private static boolean isBusy(RocksDBException e) {
        var status = e.getStatus();
        return status != null && status.getCode() == Status.Code.TryAgain;
    }

    /// RocksDB says that it is done while the last memtable is on its way, if another flush was
    /// running: it flushes by itself whenever memory is used up.
    private void flushAll() throws RocksDBException {
        synchronized (flushLock) {
            do {
                flush(true);
            } while (sum(IMMUTABLE_MEMTABLES) > 0);
        }
    }

    private void flush(boolean waits) throws RocksDBException {
        // One that does not wait must not wait for compactions either.
        try (var options = new FlushOptions().setWaitForFlush(waits).setAllowWriteStall(!waits)) {
            database.rocks.flush(options, database.handles());
        }
    }

    private void writeCheckpoint(Path directory) throws RocksDBException {
        // It flushes too, and is told the same.
        flushAll();
        try (var checkpoint = Checkpoint.create(database.rocks)) {
            checkpoint.createCheckpoint(directory.toString());
        }
    }

    private void readGauges(Map<String, Long> gauges) throws RocksDBException {
        gauges.put("bytes_on_disk", sum(FILE_BYTES));
        gauges.put("memtable_bytes", sum(MEMTABLE_BYTES));
        gauges.put("table_readers_bytes", sum("rocksdb.estimate-table-readers-mem"));
        gauges.put("pending_compaction_bytes", sum("rocksdb.estimate-pending-compaction-bytes"));
        gauges.put("background_errors", database.errors());
        gauges.put("merges_without_room", database.mergeErrors.waits());
        gauges.put("running_compactions", one("rocksdb.num-running-compactions"));
        gauges.put("immutable_memtables", sum(IMMUTABLE_MEMTABLES));
        gauges.put("running_flushes", one("rocksdb.num-running-flushes"));
        gauges.put("write_stopped", one("rocksdb.is-write-stopped"));
        gauges.put("cache_bytes", database.cacheBytes());
        gauges.put("open_snapshots", snapshots.get());
    }

    private long sum(String property) throws RocksDBException {
        return database.rocks.getAggregatedLongProperty(property);
    }

    private long one(String property) throws RocksDBException {
        return database.rocks.getLongProperty(property);
    }

    /// Does what needs a store that may be written to; after a failure it may not.
    private void change(String failureText, NativeCall call) {
        if (isReadOnly) {
            throw new IllegalStateException("the store was opened for reading only");
        }
        var earlier = refusal;
        if (earlier != null) {
            throw new StorageFailure("refused after: " + earlier.getMessage(), earlier);
        }
        try {
            use(failureText, call);
        } catch (StorageFailure e) {
            refusal = e;
            throw e;
        }
    }

    private void use(String failureText, NativeCall call) {
        database.lifetime.enter();
        try {
            call.run();
        } catch (RocksDBException e) {
            throw RocksDatabase.failure(failureText, e);
        } finally {
            database.lifetime.leave();
        }
    }

    private interface NativeCall {
        void run() throws RocksDBException;
    }
}
