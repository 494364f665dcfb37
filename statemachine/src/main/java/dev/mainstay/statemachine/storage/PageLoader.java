package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/// Copies the neighbours of a row that was read by key, or by a short scan, into the [RowCache].
/// Only a sample of the reads does so, which bounds the cost and favours the ranges that are read
/// most. Any thread.
final class PageLoader {

    /// A page costs about as much as ten reads from RocksDB.
    private static final int READS_PER_PAGE = Thresholds.of(32, 2);

    /// Scanning this much costs about as much as one read by key.
    private static final int SCANNED_BYTES_PER_READ = 5 << 10;

    /// The most bytes on each side of the row.
    private static final int SIDE_BYTES = Thresholds.of(24 << 10, 128);

    /// With larger rows a page would save too few reads.
    private static final int ROW_BYTES_MAX = 1 << 10;

    /// A page ends at a longer run of tombstones.
    private static final int SKIPS_MAX = 64;

    private PageLoader() {}

    /// Reports that a snapshot has read a row from RocksDB. The caller is in the reader's lifetime.
    ///
    /// @param batches how many batches the snapshot includes at least
    static void sample(RocksReader reader, long batches, byte[] key, byte[] value) {
        sampleScan(reader, batches, key, PackedRows.weight(key, value), 0);
    }

    /// Like [#sample], for the last row of a scan.
    ///
    /// @param rowBytes the weight of that row
    /// @param scannedBytes the weight of all rows that the scan has read from RocksDB
    static void sampleScan(
            RocksReader reader, long batches, byte[] key, int rowBytes, long scannedBytes) {
        long reads = 1 + scannedBytes / SCANNED_BYTES_PER_READ;
        var snapshot = reader.snapshot();
        if (snapshot != null
                && ThreadLocalRandom.current().nextInt(READS_PER_PAGE) < reads
                && key.length > KeyPrefix.BYTES
                && rowBytes <= ROW_BYTES_MAX
                && !reader.isWaitingForDisk()) {
            load(reader, snapshot.getSequenceNumber(), batches, key.clone());
        }
    }

    private static void load(RocksReader reader, long sequence, long batches, byte[] key) {
        var cache = reader.database().rowCache;
        if (!cache.prepareLoad(key, batches)) {
            return;
        }
        var first = Arrays.copyOf(key, KeyPrefix.BYTES);
        var last = Arrays.copyOf(key, key.length + 1);
        Arrays.fill(last, KeyPrefix.BYTES, last.length, (byte) 0xFF);

        var rows = new ArrayList<Map.Entry<byte[], byte[]>>();
        var from = read(reader, key, cache.previousEndOr(key, first), true, rows.reversed());
        var to = read(reader, key, cache.nextPageOr(key, last), false, rows);
        var builder = new PackedRows.Builder();
        long bytes = 0;
        for (var row : rows) {
            boolean fits = builder.add(row.getKey(), row.getValue());
            assert fits : "both sides together exceed a page";
            bytes += PackedRows.weight(row.getKey(), row.getValue());
        }
        if (!rows.isEmpty()) {
            cache.addLoaded(from, to, sequence, batches, builder.build(), bytes);
        }
    }

    /// Adds the rows on one side of `key`, and returns the bound up to which none is missing.
    private static byte[] read(
            RocksReader reader,
            byte[] key,
            byte[] limit,
            boolean descending,
            List<Map.Entry<byte[], byte[]>> rows) {
        var bound = key;
        int bytes = 0;
        try (var cursor =
                RocksCursor.borrowing(
                        reader,
                        descending ? limit : key,
                        descending ? key : limit,
                        descending,
                        SKIPS_MAX)) {
            while (cursor.next()) {
                var row = Map.entry(cursor.key(), cursor.value());
                bytes += PackedRows.weight(row.getKey(), row.getValue());
                if (bytes > SIDE_BYTES) {
                    return descending ? bound : row.getKey();
                }
                rows.add(row);
                bound = descending ? row.getKey() : EmptyRanges.successor(row.getKey());
            }
            return cursor.hasGivenUp() ? bound : limit;
        }
    }
}
