package dev.mainstay.statemachine.storage;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ThreadLocalRandom;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Logger;
import org.rocksdb.Options;
import org.rocksdb.RateLimiter;
import org.rocksdb.RateLimiterMode;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksMemEnv;
import org.rocksdb.SstFileManager;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBufferManager;

/// The options of one RocksDB, and the native objects that they refer to. Close them after the
/// database.
final class RocksOptions implements AutoCloseable {

    private static final long KB = 1 << 10;
    private static final long MB = 1 << 20;

    /// What must be freed, newest first.
    private final Deque<AutoCloseable> owned = new ArrayDeque<>();

    /// More than any disk holds.
    static final long FAR = 1L << 50;

    /// So many level-0 files that RocksDB never stops the apply thread for them.
    static final int FILES_BEFORE_STOP = 1_000;

    /// The last release must open this build's checkpoints, and `SstFile` must read its tables. So
    /// the format does not follow RocksDB's default.
    private static final int TABLE_FORMAT_VERSION = 7;

    final RocksSettings settings;
    final LRUCache cache;
    final SstFileManager files;
    final DBOptions database;
    final List<ColumnFamilyDescriptor> families;

    /// For the files of [FileIngestion], which the apply thread writes and so compresses lightly.
    final Options ingested;

    RocksOptions(RocksSettings settings) {
        RocksLibrary.load();
        this.settings = settings;
        var env = settings.isInMemory() ? own(new RocksMemEnv(Env.getDefault())) : Env.getDefault();
        cache = own(new LRUCache(settings.cacheBytes(), 4, false, 0.5));
        database = own(new DBOptions()).setEnv(env);
        files = own(files(env));
        var writeBuffers =
                own(new WriteBufferManager(withJitter(settings.writeBufferBytes()), cache));
        setDatabase(settings, writeBuffers);
        var tables = tables(own(new BloomFilter(10, false)));
        ingested = own(new Options());
        ingested.setTableFormatConfig(tables).setCompressionType(CompressionType.LZ4_COMPRESSION);
        families = new ArrayList<>();
        for (var family : ColumnFamily.values()) {
            var options =
                    own(
                            family == ColumnFamily.CURRENT
                                    ? optionsOfCurrent(settings)
                                    : new ColumnFamilyOptions());
            setFamily(options, settings, tables);
            if (family != ColumnFamily.ENDED && family != ColumnFamily.STAGE) {
                options.setBottommostCompressionOptions(
                        own(new CompressionOptions()).setLevel(3).setEnabled(true));
            }
            options.setLevel0FileNumCompactionTrigger(filesBeforeCompaction(family))
                    .setLevel0SlowdownWritesTrigger(filesBeforeDelay(family))
                    .setLevel0StopWritesTrigger(FILES_BEFORE_STOP);
            if (family == ColumnFamily.ENDED) {
                // Written with each put, and seldom read: merging later, and more at a time, takes
                // less work.
                options.setCompressionType(CompressionType.NO_COMPRESSION)
                        .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION);
            }
            if (family == ColumnFamily.STAGE) {
                // Intents arrive in order and are soon deleted. With one compression for all
                // levels,
                // their files move down unmerged. Small files limit what a fold has rewritten.
                options.setBottommostCompressionType(CompressionType.LZ4_COMPRESSION)
                        .setTargetFileSizeBase(4 * MB);
            }
            if (family == ColumnFamily.ENDED_KEY) {
                // These small rows are spread over the whole key range. Leveled compaction would
                // rewrite the whole growing column family every few flushes.
                options.setCompactionStyle(CompactionStyle.UNIVERSAL);
            }
            if (isReadByKey(family)) {
                // A bloom filter on the memtable saves the search for an absent key, the common
                // case when a new key is written.
                options.setMemtablePrefixBloomSizeRatio(0.02).setMemtableWholeKeyFiltering(true);
            }
            families.add(new ColumnFamilyDescriptor(nameOf(family), options));
        }
    }

    /// Returns the options that only [ColumnFamily#CURRENT] has.
    private ColumnFamilyOptions optionsOfCurrent(RocksSettings settings) {
        // RocksDB rewrites each ingested file once, to clear its sequence number. The delay keeps
        // that work away from the load. The Java API has no setter for it.
        var delay = new Properties();
        delay.setProperty("bottommost_file_compaction_delay", "600");
        var family = own(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(delay));
        // A flush spans all tables. With a small first level, its compaction leaves most of the
        // ingested files in the last level alone.
        family.setMaxBytesForLevelBase(settings.writeBufferBytes() / 4);
        family.setTargetFileSizeBase(16 * MB);
        // Each piece of a dropped table is a range tombstone, and readers sort all of a memtable's
        // range tombstones again after each new one.
        family.setMemtableMaxRangeDeletions(1_000);
        // A file with a dense stretch of tombstones is compacted at once.
        var collector =
                TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                        32_768, 16_384, 0);
        var options = own(new Options(database, family));
        options.setTablePropertiesCollectorFactory(List.of(own(collector)));
        return new ColumnFamilyOptions(options);
    }

    /// Lowers the flush threshold by a random amount. Members write the same data at the same time,
    /// and if all flushed at once, none would serve clients.
    private static long withJitter(long bytes) {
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

    /// Returns a logger that discards everything. Call this before opening the database.
    Logger silentLogger() {
        return own(
                new Logger(InfoLogLevel.HEADER_LEVEL) {
                    @Override
                    protected void log(InfoLogLevel level, String message) {}
                });
    }

    /// Creates the file manager that limits the space of compactions; see
    /// [RocksDatabase#setCompactionSpace].
    private static SstFileManager files(Env env) {
        try {
            var files = new SstFileManager(env);
            files.setCompactionBufferSize(FAR);
            return files;
        } catch (RocksDBException e) {
            throw RocksDatabase.failure("cannot watch the size of the store", e);
        }
    }

    private void setDatabase(RocksSettings settings, WriteBufferManager writeBuffers) {
        database.setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                // Without a write-ahead log, only atomic flushes keep a batch whole across column
                // families.
                .setAtomicFlush(true)
                .setSstFileManager(files)
                .setWriteBufferManager(writeBuffers)
                // RocksDB uses the additional jobs only while level-0 files pile up. Without them
                // one long compaction would starve those of all other column families.
                .setMaxBackgroundJobs(settings.backgroundJobsMax() + 2)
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
        // There is one writer, so support for concurrent writers is pure overhead.
        database.setAllowConcurrentMemtableWrite(false)
                .setEnableWriteThreadAdaptiveYield(false)
                .setEnablePipelinedWrite(false)
                .setTwoWriteQueues(false);
    }

    // Creates a limiter with a fixed rate. Auto-tuning would drop to a twentieth after an idle
    // minute, and recover by only 5 % every ten seconds.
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
                .setFormatVersion(TABLE_FORMAT_VERSION)
                .setChecksumType(ChecksumType.kXXH3)
                .setBlockCache(cache)
                .setBlockSize(16 * KB)
                .setFilterPolicy(filter)
                // Partition each file's filter and index. For millions of short rows they would
                // otherwise exceed the cache, and every read would load them again.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setMetadataBlockSize(4 * KB)
                .setPinTopLevelIndexAndFilter(true)
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    private void setFamily(
            ColumnFamilyOptions options, RocksSettings settings, BlockBasedTableConfig tables) {

        options.setTableFormatConfig(tables)
                // The write buffer manager starts flushes. These two options limit the backlog when
                // flushes are slower than writes: at 1.5 times the buffer size, writes stall.
                .setWriteBufferSize(settings.writeBufferBytes() / 2)
                .setMaxWriteBufferNumber(3)
                // Nine families that hold little must not reserve eight megabytes.
                .setArenaBlockSize(256 * KB)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                // With the same compression, RocksDB would move files of sequential rows to the
                // last level unmerged, and their number would grow with each flush.
                // ZSTD would save a quarter of the space, and double the time of a read.
                .setBottommostCompressionType(CompressionType.LZ4HC_COMPRESSION)
                .setLevelCompactionDynamicLevelBytes(true);
    }

    /// Returns the number of level-0 files that triggers a compaction.
    static int filesBeforeCompaction(ColumnFamily family) {
        return switch (family) {
            case ENDED -> 16;
            case ENDED_KEY -> 8;
            case CURRENT, CHANGES, OUTCOME, OUTCOME_AGE, STAGE, LEASE, META -> 4;
        };
    }

    /// Returns the number of level-0 files at which RocksDB slows all writes down. Bulk work has
    /// slowed down long before: see [CompactionDebt].
    static int filesBeforeDelay(ColumnFamily family) {
        return switch (family) {
            case CURRENT, OUTCOME, LEASE -> 32;
            case ENDED, ENDED_KEY, CHANGES, OUTCOME_AGE, STAGE, META -> 64;
        };
    }

    private static boolean isReadByKey(ColumnFamily family) {
        return switch (family) {
            case CURRENT, OUTCOME, LEASE -> true;
            case ENDED, ENDED_KEY, CHANGES, OUTCOME_AGE, STAGE, META -> false;
        };
    }

    // Maps `CURRENT`, which has the most records, to RocksDB's default column family, whose records
    // in a batch are a byte shorter.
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
