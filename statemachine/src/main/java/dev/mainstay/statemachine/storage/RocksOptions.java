package dev.mainstay.statemachine.storage;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Logger;
import org.rocksdb.RateLimiter;
import org.rocksdb.RateLimiterMode;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;
import org.rocksdb.WriteBufferManager;

/// The options of one RocksDB, and what they refer to; closed after it.
final class RocksOptions implements AutoCloseable {

    private static final long KB = 1 << 10;
    private static final long MB = 1 << 20;

    /// What must be freed, newest first.
    private final Deque<AutoCloseable> owned = new ArrayDeque<>();

    /// More than any disk holds.
    static final long FAR = 1L << 50;

    final LRUCache cache;
    final SstFileManager files;
    final DBOptions database;
    final List<ColumnFamilyDescriptor> families;

    RocksOptions(RocksSettings settings) {
        RocksLibrary.load();
        cache = own(new LRUCache(settings.cacheBytes(), 4, false, 0.5));
        database = own(new DBOptions());
        files = own(files());
        var writeBuffers = own(new WriteBufferManager(apart(settings.writeBufferBytes()), cache));
        setDatabase(settings, writeBuffers);
        var tables = tables(own(new BloomFilter(10, false)));
        families = new ArrayList<>();
        for (var family : ColumnFamily.values()) {
            var options = own(new ColumnFamilyOptions());
            setFamily(options, settings, tables);
            options.setLevel0FileNumCompactionTrigger(filesBeforeMerge(family))
                    .setLevel0SlowdownWritesTrigger(filesBeforeDelay(family))
                    .setLevel0StopWritesTrigger(filesBeforeStop(family));
            if (family == ColumnFamily.ENDED) {
                // Written with each put, and seldom read: merging later, and more at a time, takes
                // less work.
                options.setCompressionType(CompressionType.NO_COMPRESSION)
                        .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION);
            }
            if (family == ColumnFamily.ENDED_KEY) {
                // Small rows at places all over the family. Merged into one last level, all of it
                // would be written again every few flushes, more each time.
                options.setCompactionStyle(CompactionStyle.UNIVERSAL);
            }
            if (isReadByKey(family)) {
                // A filter over the memtable: a key that it does not hold, the common case when a
                // new key is written, costs no search.
                options.setMemtablePrefixBloomSizeRatio(0.02).setMemtableWholeKeyFiltering(true);
            }
            families.add(new ColumnFamilyDescriptor(nameOf(family), options));
        }
    }

    /// The members of a group write the same at the same time. If they all flushed at once, nobody
    /// would answer clients meanwhile.
    private static long apart(long bytes) {
        return bytes - ThreadLocalRandom.current().nextLong(bytes / 4);
    }

    @Override
    public void close() {
        while (!owned.isEmpty()) {
            try {
                owned.pop().close();
            } catch (Exception e) {
                throw new AssertionError("freeing options cannot fail", e);
            }
        }
    }

    /// A journal that keeps nothing; call it before opening.
    Logger silentLogger() {
        return own(
                new Logger(InfoLogLevel.HEADER_LEVEL) {
                    @Override
                    protected void log(InfoLogLevel level, String message) {}
                });
    }

    /// Bounds what merges take, see [RocksDatabase#roomToMerge].
    private static SstFileManager files() {
        try {
            var files = new SstFileManager(Env.getDefault());
            files.setCompactionBufferSize(FAR);
            return files;
        } catch (RocksDBException e) {
            throw RocksDatabase.failure("cannot watch the size of the store", e);
        }
    }

    private void setDatabase(RocksSettings settings, WriteBufferManager writeBuffers) {
        database.setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                // Without a log of its own, only this keeps the families of one batch together.
                .setAtomicFlush(true)
                .setSstFileManager(files)
                .setWriteBufferManager(writeBuffers)
                .setMaxBackgroundJobs(settings.backgroundJobsMax())
                .setMaxOpenFiles(settings.openFilesMax())
                .setBytesPerSync(MB)
                .setRateLimiter(rateLimiter(settings))
                // Files are deleted in the background, not by a reader that closes a cursor.
                .setAvoidUnnecessaryBlockingIO(true)
                .setSkipStatsUpdateOnDbOpen(true)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(4 * MB)
                .setKeepLogFileNum(5);
        // There is one writer, so what lets several write at a time only costs.
        database.setAllowConcurrentMemtableWrite(false)
                .setEnableWriteThreadAdaptiveYield(false)
                .setEnablePipelinedWrite(false)
                .setTwoWriteQueues(false);
    }

    // Not tuned by RocksDB: after a minute without writes it would let a twentieth through, and
    // take
    // ten seconds for each 5 % more.
    private RateLimiter rateLimiter(RocksSettings settings) {
        return own(
                new RateLimiter(
                        settings.writeRateMax(),
                        100_000,
                        RateLimiter.DEFAULT_FAIRNESS,
                        RateLimiterMode.WRITES_ONLY));
    }

    private BlockBasedTableConfig tables(BloomFilter filter) {
        return new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setBlockSize(16 * KB)
                .setFilterPolicy(filter)
                // Filter and index of a file are cut into blocks of their own. In one piece, those
                // of a file with millions of short rows are larger than the cache, and each read
                // would fetch them again.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setMetadataBlockSize(4 * KB)
                .setPinTopLevelIndexAndFilter(true)
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    private static void setFamily(
            ColumnFamilyOptions options, RocksSettings settings, BlockBasedTableConfig tables) {
        options.setTableFormatConfig(tables)
                // The write buffer manager's bound starts flushes; these bound what may pile up
                // while a flush is slower than the writes: half as much again, then writes wait.
                .setWriteBufferSize(settings.writeBufferBytes() / 2)
                .setMaxWriteBufferNumber(3)
                // Nine families that hold little must not reserve eight megabytes.
                .setArenaBlockSize(256 * KB)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                // Another one: else files of rows in order are moved to the last level as they are,
                // and each flush leaves some for good.
                .setBottommostCompressionType(CompressionType.ZSTD_COMPRESSION)
                .setLevelCompactionDynamicLevelBytes(true);
    }

    /// How many flushes gather before they are merged with what is there.
    static int filesBeforeMerge(ColumnFamily family) {
        return switch (family) {
            case ENDED -> 16;
            case ENDED_KEY -> 8;
            case CURRENT, CHANGES, OUTCOME, OUTCOME_AGE, STAGE, LEASE, META -> 4;
        };
    }

    /// How many flushes may wait to be merged until writes go slower.
    static int filesBeforeDelay(ColumnFamily family) {
        return family == ColumnFamily.ENDED ? 32 : 20;
    }

    /// How many flushes may wait to be merged until writes wait too.
    static int filesBeforeStop(ColumnFamily family) {
        return family == ColumnFamily.ENDED ? 48 : 36;
    }

    private static boolean isReadByKey(ColumnFamily family) {
        return switch (family) {
            case CURRENT, OUTCOME, LEASE -> true;
            case ENDED, ENDED_KEY, CHANGES, OUTCOME_AGE, STAGE, META -> false;
        };
    }

    // RocksDB always has a family of its own, which becomes ours with the most records: its
    // records in a batch are a byte shorter.
    private static byte[] nameOf(ColumnFamily family) {
        return family == ColumnFamily.CURRENT
                ? RocksDB.DEFAULT_COLUMN_FAMILY
                : family.name().getBytes(StandardCharsets.US_ASCII);
    }

    private <T extends AutoCloseable> T own(T object) {
        owned.push(object);
        return object;
    }
}
