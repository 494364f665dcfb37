package dev.mainstay.statemachine.storage;

/// RocksDB's tuning, which may differ between nodes without changing the data.
///
/// @param cacheBytes the block cache, which the write buffers are charged to
/// @param writeBufferBytes all write buffers together; reaching it starts a flush of all column
///   families
/// @param writeRateMax bytes per second that flushes and compactions write at most, so that the
///   log's fsync is not starved
/// @param openFilesMax files that are kept open
/// @param backgroundJobsMax concurrent flushes and compactions; two more run while compaction lags
/// @param isInMemory whether the files are kept in memory, so that the directory is only a name.
///   Such a store begins empty and takes no checkpoint
/// @param bypassesCaches see [ByteReader#bypassesCaches]
public record RocksSettings(
        long cacheBytes,
        long writeBufferBytes,
        long writeRateMax,
        int openFilesMax,
        int backgroundJobsMax,
        boolean isInMemory,
        boolean bypassesCaches) {

    private static final long MB = 1 << 20;

    /// For a node with two cores and little memory.
    public static final RocksSettings DEFAULT =
            new RocksSettings(64 * MB, 32 * MB, 64 * MB, 512, 2);

    /// Creates the settings of a store on disk.
    public RocksSettings(
            long cacheBytes,
            long writeBufferBytes,
            long writeRateMax,
            int openFilesMax,
            int backgroundJobsMax) {
        this(
                cacheBytes,
                writeBufferBytes,
                writeRateMax,
                openFilesMax,
                backgroundJobsMax,
                false,
                false);
    }

    public RocksSettings {
        if (writeBufferBytes < MB || cacheBytes < writeBufferBytes) {
            throw new IllegalArgumentException(
                    "cache %d must hold write buffers %d, at least 1 MB"
                            .formatted(cacheBytes, writeBufferBytes));
        }
        if (writeRateMax < MB || openFilesMax < 64 || backgroundJobsMax < 1) {
            throw new IllegalArgumentException(
                    "too little: write rate %d, open files %d, background jobs %d"
                            .formatted(writeRateMax, openFilesMax, backgroundJobsMax));
        }
    }
}
