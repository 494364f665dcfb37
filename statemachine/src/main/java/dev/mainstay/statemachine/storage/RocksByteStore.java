package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/// The [ByteStore] on RocksDB, with RocksDB's write-ahead log turned off. Any thread may read; one
/// thread at a time does everything else.
///
/// - All writes go through [#write].
/// - Every flush covers all column families, so the files on disk always hold a prefix of the
///   batches.
/// - The native objects live until the store, its snapshots and its cursors are closed.
public final class RocksByteStore implements ByteStore {

    private static final String FILE_BYTES = "rocksdb.total-sst-files-size";
    private static final String MEMTABLE_BYTES = "rocksdb.cur-size-all-mem-tables";

    /// The largest input of one compaction: RocksDB's default, and a smaller value for a nearly
    /// full disk.
    private static final long COMPACTION_BYTES = 25 * (64L << 20);

    private static final long COMPACTION_BYTES_SHORT = 256L << 20;

    private static final List<ColumnFamily> HOLD_VALUES =
            List.of(ColumnFamily.CURRENT, ColumnFamily.ENDED, ColumnFamily.STAGE);
    private static final String IMMUTABLE_MEMTABLES = "rocksdb.num-immutable-mem-table";

    /// Fewer sorted rows go through the memtable, where they cost less than a file's syncs.
    private static final long INGESTED_BYTES_MIN = Thresholds.of(256 << 10, 280);

    private final RocksDatabase database;
    private final FileIngestion ingestion;
    private long ingestedBytesMin = INGESTED_BYTES_MIN;

    /// Held during a checkpoint, and from the ingestion of a file until its batch is written. So no
    /// checkpoint has a file without its batch.
    private final ReentrantLock checkpointLock = new ReentrantLock();

    private final RocksReader newest;
    private final boolean isReadOnly;
    private final AtomicLong snapshots = new AtomicLong();
    private final AtomicBoolean isSpaceShort = new AtomicBoolean();
    private final DeletedSpace deletedSpace;

    /// The column families that [#reclaimSpace] compacts until their level 0 is empty. Guarded by
    /// itself.
    private final Set<ColumnFamily> reclaiming = EnumSet.noneOf(ColumnFamily.class);

    /// Serializes [#flushAll]. Two concurrent calls would each wait for the other's flush too.
    private final Object flushLock = new Object();

    /// The failure after which all writes are refused, or null. Set by the thread that writes or
    /// takes a checkpoint.
    private volatile @Nullable StorageFailure refusal;

    private RocksByteStore(
            Path directory, RocksSettings settings, boolean isReadOnly, Runnable onFreed) {
        database = RocksDatabase.open(directory, settings, isReadOnly, onFreed);
        ingestion = new FileIngestion(database, directory, this::flushAll);
        deletedSpace = new DeletedSpace(database);

        this.isReadOnly = isReadOnly;
        newest = new RocksReader(database, database.lifetime, database.newest, null);
    }

    /// Opens the store in `directory`, or creates an empty one.
    public static RocksByteStore open(Path directory, RocksSettings settings) {
        return open(directory, settings, () -> {});
    }

    /// Opens or creates the store. `onFreed` runs when the store and all its snapshots and cursors
    /// are closed, on the thread that closes last. No file in `directory` is open then.
    public static RocksByteStore open(Path directory, RocksSettings settings, Runnable onFreed) {
        var store = new RocksByteStore(directory, settings, false, onFreed);
        try {
            store.change("cannot undo a load", () -> store.ingestion.recover(store::writeRecords));
        } catch (StorageFailure e) {
            store.close();
            throw e;
        }
        return store;
    }

    /// Opens a checkpoint for reads and [#verify], without changing any file.
    public static RocksByteStore openReadOnly(Path directory, RocksSettings settings) {
        return new RocksByteStore(directory, settings, true, () -> {});
    }

    /// Lets even the smallest sorted rows become a file, for tests. Returns this store.
    public RocksByteStore ingestingEverything() {
        ingestedBytesMin = 0;
        return this;
    }

    RocksDatabase database() {
        return database;
    }

    @Override
    public boolean bypassesCaches() {
        return database.bypassesCaches();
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
    public int load(ColumnFamily family, byte[] key) {
        return newest.load(family, key);
    }

    @Override
    public void readAhead(ColumnFamily family, Span span) {
        newest.readAhead(family, span);
    }

    @Override
    public ByteCursor scanOnce(ColumnFamily family, byte[] from, byte[] to) {
        return newest.scanOnce(family, from, to);
    }

    @Override
    public ByteCursor scanWithReadahead(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        return newest.scanWithReadahead(family, from, to);
    }

    @Override
    public ByteCursor scanNearby(byte[] from) {
        return newest.scanNearby(from);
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
    public void setSpaceShort(boolean isShort) {
        if (isSpaceShort.getAndSet(isShort) != isShort) {
            synchronized (reclaiming) {
                use("cannot merge at another pace", this::setCompactionPace);
            }
        }
    }

    @Override
    public void reclaimSpace(byte[] collected) {
        use(
                "cannot reclaim space",
                () -> {
                    boolean isDue = deletedSpace.takeIfDue(collected);
                    // On a short disk, the log decides when there is room for a flush.
                    if (isDue && !isSpaceShort.get()) {
                        flush();
                    }
                    synchronized (reclaiming) {
                        boolean isChanged = false;
                        for (var family : HOLD_VALUES) {
                            isChanged |=
                                    deletedSpace.hasLevelZeroFiles(family)
                                            ? isDue && reclaiming.add(family)
                                            : reclaiming.remove(family);
                        }
                        if (isChanged) {
                            setCompactionPace();
                        }
                    }
                });
    }

    @Override
    public void setCompactionSpace(long bytes) {
        use("cannot bound merging", () -> database.setCompactionSpace(bytes));
    }

    private void setCompactionPace() throws RocksDBException {
        boolean isSoon = isSpaceShort.get();
        for (var family : HOLD_VALUES) {
            var pace =
                    MutableColumnFamilyOptions.builder()
                            .setLevel0FileNumCompactionTrigger(
                                    isSoon || reclaiming.contains(family)
                                            ? 1
                                            : RocksOptions.filesBeforeCompaction(family))
                            // Compactions that lack space must not block the deletes that would
                            // free some.
                            .setLevel0SlowdownWritesTrigger(
                                    isSoon
                                            ? RocksOptions.FILES_BEFORE_STOP
                                            : RocksOptions.filesBeforeDelay(family))

                            // The input of a compaction takes its space twice until the compaction
                            // ends.
                            .setMaxCompactionBytes(
                                    isSoon ? COMPACTION_BYTES_SHORT : COMPACTION_BYTES)
                            .build();
            try {
                database.rocks.setOptions(database.handle(family), pace);
            } catch (RocksDBException e) {
                // The options are in force. RocksDB only lacked space for its options file, which
                // is not needed.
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
    public double pressure() {
        var found = new double[1];
        use("cannot read figures", () -> found[0] = CompactionDebt.pressure(database));
        // While space is short, files pile up on purpose, and the leader refuses what adds data.
        return isSpaceShort.get() ? 0 : found[0];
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

    private void write(RocksBatch batch) throws RocksDBException, IOException {
        var gaps = database.emptyRanges;
        gaps.writeLock.lock();
        try {
            var cache = database.rowCache;
            var points = database.pointCache;
            long number = points.batches() + 1;
            batch.forEachCurrentChange((first, last, value) -> {
                if (Arrays.equals(first, last)) {
                    points.write(first, value);
                    cache.write(first, value, number);
                } else {
                    points.clear();
                    cache.invalidate(first, last, number);
                    if (Arrays.compareUnsigned(first, last) < 0) {
                        deletedSpace.notePurge(first, last);
                    }
                }
                if (value != null) {
                    database.lastKeys.put(first);
                    gaps.cut(first, last);
                }
            });
            var sorted = batch.sorted();
            if (sorted == null) {
                writeRecords(batch);
            } else {
                gaps.cut(sorted.rows().firstKey(), sorted.rows().lastKey());
                cache.invalidate(sorted.rows().firstKey(), sorted.rows().lastKey(), number);
                points.clear();
                database.lastKeys.clear();
                writeWithSorted(batch, sorted);
            }
            points.endBatch();
            database.lastKeys.search(newest, points.batches());

        } finally {
            gaps.writeLock.unlock();
        }
    }

    private void writeWithSorted(RocksBatch batch, RocksBatch.Sorted sorted)
            throws RocksDBException, IOException {
        // The writer does not wait for a checkpoint, but takes the slower way meanwhile.
        boolean isLocked = sorted.rows().bytes() >= ingestedBytesMin && checkpointLock.tryLock();
        try {
            if (!isLocked || !ingestion.ingest(sorted.family(), sorted.rows(), batch)) {
                sorted.rows().forEach((key, value) -> batch.put(sorted.family(), key, value));
            }
            writeRecords(batch);
        } finally {
            if (isLocked) {
                checkpointLock.unlock();
            }
        }
    }

    private void writeRecords(RocksBatch batch) throws RocksDBException {
        if (batch.count() == 0) {
            return;
        }
        try (var nativeBatch = new WriteBatch(batch.serialized())) {
            database.liveFiles.beginBatch(batch);
            database.rocks.write(database.unlogged, nativeBatch);
            database.liveFiles.endBatch(batch);
        }
    }

    private void beginFlush() throws RocksDBException {
        try {
            flush(false);
        } catch (RocksDBException e) {
            // RocksDB refuses to start a flush during a write stall. So wait here, as the next
            // write would.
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

    /// Flushes until no immutable memtable is left. RocksDB's flush returns too early if an
    /// automatic flush was already running.
    private void flushAll() throws RocksDBException {
        synchronized (flushLock) {
            do {
                flush(true);
            } while (sum(IMMUTABLE_MEMTABLES) > 0);
        }
    }

    private void flush(boolean waits) throws RocksDBException {
        // A flush that does not wait must not wait for compactions either.
        try (var options = new FlushOptions().setWaitForFlush(waits).setAllowWriteStall(!waits)) {
            database.rocks.flush(options, database.handles());
        }
    }

    private void writeCheckpoint(Path directory) throws RocksDBException {
        checkpointLock.lock();
        try (var checkpoint = Checkpoint.create(database.rocks)) {
            // The checkpoint's own flush could return too early in the same way.
            flushAll();
            checkpoint.createCheckpoint(directory.toString());
        } finally {
            checkpointLock.unlock();
        }
    }

    private void readGauges(Map<String, Long> gauges) throws RocksDBException {
        gauges.put("bytes_on_disk", sum(FILE_BYTES));
        gauges.put("memtable_bytes", sum(MEMTABLE_BYTES));
        gauges.put("table_readers_bytes", sum("rocksdb.estimate-table-readers-mem"));
        gauges.put("pending_compaction_bytes", sum("rocksdb.estimate-pending-compaction-bytes"));
        gauges.put("background_errors", database.errors());
        gauges.put("merges_without_room", database.compactionErrors.waits());
        gauges.put("running_compactions", one("rocksdb.num-running-compactions"));
        gauges.put("immutable_memtables", sum(IMMUTABLE_MEMTABLES));
        gauges.put("running_flushes", one("rocksdb.num-running-flushes"));
        gauges.put("write_stopped", one("rocksdb.is-write-stopped"));
        gauges.put("cache_bytes", database.cacheBytes());
        gauges.put("row_cache_bytes", database.rowCache.bytes());
        gauges.put("open_snapshots", snapshots.get());
    }

    private long sum(String property) throws RocksDBException {
        return database.rocks.getAggregatedLongProperty(property);
    }

    private long one(String property) throws RocksDBException {
        return database.rocks.getLongProperty(property);
    }

    /// Runs a call that changes the store. After the first failure, all such calls are refused.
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
        } catch (IOException e) {
            throw new StorageFailure(failureText + ": " + e, e);
        } finally {
            database.lifetime.leave();
        }
    }

    private interface NativeCall {
        void run() throws RocksDBException, IOException;
    }
}
