package dev.mainstay.statemachine.storage;

import org.rocksdb.RocksDBException;

/// Measures how far compaction lags behind the writes, for [ByteStore#pressure]. Bulk work slows
/// down by this measure long before RocksDB would delay the apply thread, and with it all writers.
final class CompactionDebt {
    /// The bytes that wait for compaction when the pressure begins, and when it reaches 1.
    private static final long BYTES_LOW = 1L << 30;

    private static final long BYTES_HIGH = 8L << 30;

    private CompactionDebt() {}

    /// Returns the highest pressure of any column family. The caller has entered the lifetime.
    static double pressure(RocksDatabase database) throws RocksDBException {
        double highest = 0;
        for (var family : ColumnFamily.values()) {
            var handle = database.handle(family);
            long files =
                    Long.parseLong(
                            database.rocks.getProperty(handle, "rocksdb.num-files-at-level0"));
            long bytes =
                    database.rocks.getLongProperty(
                            handle, "rocksdb.estimate-pending-compaction-bytes");
            long memtables =
                    database.rocks.getLongProperty(handle, "rocksdb.num-immutable-mem-table");
            highest = Math.max(highest, pressure(family, files, bytes, memtables));
        }
        return highest;
    }

    /// @param files the files in level 0
    /// @param bytes the bytes that wait for compaction
    /// @param memtables the memtables that wait for their flush
    static double pressure(ColumnFamily family, long files, long bytes, long memtables) {
        int usual = RocksOptions.filesBeforeCompaction(family) + 2;
        double byFiles = share(files, usual, RocksOptions.filesBeforeDelay(family) * 2L / 3);
        double byMemtables = share(memtables, 1, 3);
        return Math.max(Math.max(byFiles, byMemtables), share(bytes, BYTES_LOW, BYTES_HIGH));
    }

    private static double share(long value, long low, long high) {
        return Math.max(0, (double) (value - low) / (high - low));
    }
}
