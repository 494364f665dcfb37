package dev.mainstay.statemachine.storage;

import static dev.mainstay.statemachine.storage.Bytes.bytes;
import static dev.mainstay.statemachine.storage.ColumnFamily.CURRENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.CompressionType;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.rocksdb.TableProperties;

/// A long scan reads the table files itself, and gets the same rows as RocksDB's iterator.
final class FileScanTest {
    private static final int ROWS = 4_000;
    private static final int ROUNDS = Integer.getInteger("rounds", 150);

    @TempDir Path directory;
    private RocksByteStore store;

    @BeforeEach
    void open() {
        store =
                RocksByteStore.open(directory.resolve("db"), RocksSettings.DEFAULT)
                        .ingestingEverything();
    }

    @AfterEach
    void close() {
        store.close();
    }

    /// Numbers from 100,000 on belong to another table. Some keys are prefixes of others.
    private static String name(int number) {
        return Integer.toString(1_000_000_000 + number / 2) + (number % 2 == 0 ? "" : "+");
    }

    private static byte[] key(int number) {
        return bytes(name(number));
    }

    private void put(int from, int to, String value) {
        try (var batch = store.newBatch()) {
            IntStream.range(from, to)
                    .forEach(row -> batch.put(CURRENT, key(row), bytes(value + row)));
            store.write(batch);
        }
    }

    private void delete(int from, int to) {
        try (var batch = store.newBatch()) {
            IntStream.range(from, to).forEach(row -> batch.delete(CURRENT, key(row)));
            store.write(batch);
        }
    }

    private void deleteRange(int from, int to) {
        try (var batch = store.newBatch()) {
            batch.deleteRange(CURRENT, key(from), key(to));
            store.write(batch);
        }
    }

    private void ingest(int from, int to, String value) {
        var keys = IntStream.range(from, to).mapToObj(FileScanTest::name).toList();
        try (var batch = store.newBatch()) {
            batch.putSorted(CURRENT, new Bytes.Rows(keys, bytes(value)));
            store.write(batch);
        }
    }

    private void compact() {
        try {
            store.database().rocks.compactRange();
        } catch (RocksDBException e) {
            throw new AssertionError(e);
        }
    }

    /// Compares a scan with RocksDB's, and returns how many of its rows came from the files.
    ///
    /// @param midway runs after the thousandth row
    private int compare(ByteSnapshot snapshot, int from, int to, Runnable midway) {
        store.database().rowCache.close();
        int direct = 0;
        // A scan without an end uses only RocksDB's iterator.
        try (var expected = snapshot.scan(CURRENT, key(from), null, false);
                var actual = (FileScan) snapshot.scan(CURRENT, key(from), key(to), false)) {
            for (int row = 1;
                    expected.next() && RowCache.isBefore(expected.key(), key(to));
                    row++) {
                var value = expected.value();
                if (!actual.next()
                        || !Arrays.equals(actual.key(), expected.key())
                        || !Arrays.equals(actual.value(), value)) {
                    throw new AssertionError(
                            "the row " + new String(expected.key(), UTF_8) + " differs");
                }
                int at = actual.sharedOffset();
                assert Arrays.equals(
                        actual.sharedBytes(), at, at + value.length, value, 0, value.length);
                direct += actual.readsFiles() ? 1 : 0;
                if (row == 1_000) {
                    midway.run();
                }
            }
            assertThat(actual.next()).isFalse();
            assertThat(actual.next()).isFalse();
        }
        return direct;
    }

    private int compare(int from, int to) {
        try (var snapshot = store.openSnapshot()) {
            return compare(snapshot, from, to, () -> {});
        }
    }

    @Test
    void allLevelsAndTheMemtable_areMerged_withTheirDeletions() {
        put(0, ROWS, "compacted");
        compact();
        put(1_000, 2_000, "flushed");
        delete(1_500, 1_600);
        store.flush();
        ingest(ROWS, 2 * ROWS, "ingested");
        put(1_550, 2_500, "unflushed");
        delete(2_490, 2_495);

        assertThat(compare(0, 2 * ROWS)).isGreaterThan(2 * ROWS - 600);
    }

    @Test
    void aFileWithManyIndexPartitions_isReadFromAnyKey() {
        put(0, 12_000, "x".repeat(1_000));
        compact();

        for (int from : List.of(1, 3_333, 7_001, 11_000)) {
            assertThat(compare(from, from + 900)).isGreaterThan(300);
        }
    }

    /// RocksDB marks the index blocks of such keys.
    @Test
    void evenlySpreadKeys_areRead() {
        try (var batch = store.newBatch()) {
            for (int row = 0; row < 10_000; row++) {
                batch.put(
                        CURRENT,
                        ByteBuffer.allocate(14).put(key(0)).putInt(row).array(),
                        new byte[100]);
            }
            store.write(batch);
        }
        compact();

        assertThat(compare(0, 1)).isGreaterThan(9_000);
    }

    @ParameterizedTest
    @EnumSource(
            names = {"NO_COMPRESSION", "LZ4_COMPRESSION", "LZ4HC_COMPRESSION", "ZSTD_COMPRESSION"})
    void eachCompression_thatAReleaseHasWritten_isRead(CompressionType compression)
            throws Exception {
        var file = directory.resolve("rows").toString();
        try (var options = new Options(store.database().fileOptions());
                var env = new EnvOptions();
                var writer = new SstFileWriter(env, options.setCompressionType(compression));
                var ingestion = new IngestExternalFileOptions()) {
            writer.open(file);
            for (int row = 0; row < ROWS; row++) {
                writer.put(key(row), bytes("value of the row " + row));
            }
            writer.finish();
            store.database().rocks.ingestExternalFile(List.of(file), ingestion);
        }

        assertThat(compare(0, ROWS)).isGreaterThan(ROWS - 600);
    }

    @Test
    void flushedAndIngestedFiles_haveTheFormatOfTheLastRelease() throws RocksDBException {
        put(0, ROWS, "flushed");
        store.flush();
        ingest(ROWS, 2 * ROWS, "ingested");

        assertThat(store.database().rocks.getPropertiesOfAllTables().values())
                .extracting(TableProperties::getFormatVersion)
                .containsExactly(7L, 7L);
    }

    @Test
    void aRangeTombstone_leavesOnlyItsOwnTableToRocksDb() {
        put(0, ROWS, "kept");
        put(200_000, 200_000 + ROWS, "purged");
        compact();
        deleteRange(202_000, 203_000);

        for (int round = 0; round < 2; round++) {
            assertThat(compare(0, ROWS)).isPositive();
            assertThat(compare(200_000, 202_600)).isZero();
            store.flush();
        }
    }

    @Test
    void deletionsThatAreNoLongerKept_stillHideTheirRows() {
        put(0, ROWS, "first");
        store.flush();
        delete(3_000, 3_002);
        delete(200_000, 220_000);
        assertThat(compare(0, ROWS)).isZero();

        store.flush();
        assertThat(compare(0, ROWS)).isPositive();
    }

    @Test
    void aScan_goesOn_whenACompactionHasReplacedItsNextFiles() {
        for (int from = 0; from < 4 * ROWS; from += 2_000) {
            ingest(from, from + 2_000, "ingested");
        }
        try (var snapshot = store.openSnapshot()) {
            int direct =
                    compare(
                            snapshot,
                            0,
                            4 * ROWS,
                            () -> {
                                put(0, 4 * ROWS, "newer");
                                compact();
                            });
            assertThat(direct).isGreaterThan(2 * ROWS);
        }
    }

    @Test
    void aDamagedBlock_failsTheScan() throws Exception {
        put(0, 10 * ROWS, "x");
        compact();
        var file = store.database().liveFiles.list().runs().getLast().getFirst().path();
        var content = Files.readAllBytes(file);
        content[content.length / 2] ^= 1;
        Files.write(file, content);

        try (var snapshot = store.openSnapshot()) {
            assertThatThrownBy(() -> Bytes.keys(snapshot, CURRENT, name(0), name(10 * ROWS), false))
                    .isInstanceOf(StorageFailure.class)
                    .hasMessageContaining("checksum");
        }
    }

    @Test
    void manyOpenScans_shareALimitedNumberOfFiles() {
        put(0, ROWS, "x");
        store.flush();
        var scans = new ArrayList<FileScan>();
        try (var snapshot = store.openSnapshot()) {
            for (int count = 0; count < 140; count++) {
                var scan = (FileScan) snapshot.scan(CURRENT, key(0), key(ROWS), false);
                scans.add(scan);
                assertThat(IntStream.range(0, 600).allMatch(_ -> scan.next())).isTrue();
            }
            assertThat(scans.stream().filter(FileScan::readsFiles).count()).isBetween(1L, 128L);
        } finally {
            scans.forEach(FileScan::close);
        }
        assertThat(compare(0, ROWS)).isPositive();
    }

    @Test
    void everySnapshot_getsItsOwnRows_besideWritesFlushesAndCompactions() {
        put(0, ROWS, "first");
        var writer =
                CompletableFuture.runAsync(() -> {
                    var random = new SplittableRandom(58);
                    for (int round = 0; round < ROUNDS; round++) {
                        write(random, round);
                    }
                });
        var random = new SplittableRandom(59);
        var snapshots = new ArrayDeque<ByteSnapshot>();
        long direct = 0;
        try {
            while (!writer.isDone() || direct == 0) {
                snapshots.add(store.openSnapshot());
                for (var snapshot : List.of(snapshots.getFirst(), snapshots.getLast())) {
                    direct +=
                            compare(
                                    snapshot,
                                    random.nextInt(1_000),
                                    ROWS - random.nextInt(1_000),
                                    () -> {});
                }
                if (snapshots.size() > 3) {
                    snapshots.remove().close();
                }
            }
        } finally {
            snapshots.forEach(ByteSnapshot::close);
            writer.join();
        }
    }

    private void write(SplittableRandom random, int round) {
        int at = random.nextInt(ROWS);
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3 -> store.flush();
            case 4 -> store.startFlush();
            case 5, 6 -> compact();
            case 7, 8, 9, 10 -> delete(at, at + 1 + random.nextInt(40));
            case 11 -> deleteRange(at, at + 30);
            case 12, 13 -> ingest(at, at + 200, "ingested " + round);
            case 14 -> put(at, at + 1, "y".repeat(random.nextInt(100_000)));
            default -> put(at, at + random.nextInt(500), "round " + round);
        }
        if (round == ROUNDS - 1) {
            compact();
        }
    }
}
