package dev.mainstay.statemachine.storage;

import static dev.mainstay.statemachine.storage.Bytes.bytes;
import static dev.mainstay.statemachine.storage.ColumnFamily.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfLevel;

/// Scans jump over tombstones, and never over a row.
final class EmptyRangesTest {
    @TempDir Path directory;
    private RocksByteStore store;
    private final NavigableSet<String> rows = new TreeSet<>();

    private record Past(ByteSnapshot snapshot, NavigableSet<String> rows) {}

    @BeforeEach
    void open() {
        store = RocksByteStore.open(directory, RocksSettings.DEFAULT).ingestingEverything();
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static String key(int number) {
        return Integer.toString(1_000_000 + number);
    }

    private void write(int from, int to, boolean isPut) {
        try (var batch = store.newBatch()) {
            for (int number = from; number < to; number++) {
                if (isPut) {
                    batch.put(CURRENT, bytes(key(number)), bytes("v"));
                    rows.add(key(number));
                } else {
                    batch.delete(CURRENT, bytes(key(number)));
                    rows.remove(key(number));
                }
            }
            store.write(batch);
        }
    }

    private List<String> scan(boolean descending) {
        try (var snapshot = store.openSnapshot()) {
            return Bytes.keys(snapshot, CURRENT, "1", "2", descending);
        }
    }

    /// Returns how many tombstones RocksDB steps over on this thread during the work.
    private long tombstonesOf(Runnable work) {
        var rocks = store.database().rocks;
        rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
        try {
            long before = rocks.getPerfContext().getInternalDeleteSkippedCount();
            work.run();
            return rocks.getPerfContext().getInternalDeleteSkippedCount() - before;
        } finally {
            rocks.setPerfLevel(PerfLevel.DISABLE);
        }
    }

    @ParameterizedTest(name = "descending {0}")
    @ValueSource(booleans = {false, true})
    void aQueue_costsTheSame_howeverManyJobsHavePassed_alsoBehindAStuckJob(boolean descending) {
        write(0, 11, true);
        for (int job = 1; job < 10_000; job += 10) {
            write(job + 10, job + 20, true);
            write(job, job + 10, false);

            assertThat(tombstonesOf(() -> assertThat(scan(descending)).hasSize(11)))
                    .isLessThan(1_000);
        }
    }

    @Test
    void aNearbyScan_endsAtALongRunOfTombstones() {
        write(0, 1_000, true);
        write(1, 3, false);
        write(4, 999, false);

        var found = new ArrayList<byte[]>();
        try (var nearby = store.scanNearby(bytes(key(0)))) {
            while (nearby.next()) {
                found.add(nearby.key());
            }
        }

        assertThat(found).containsExactly(bytes(key(0)), bytes(key(3)));
    }

    @Test
    void afterAMassDelete_onlyTheFirstScanPays_andNewRowsAreFound() {
        write(0, 10_000, true);
        write(0, 10_000, false);
        assertThat(tombstonesOf(() -> scan(false))).isGreaterThanOrEqualTo(10_000);

        write(5_000, 5_001, true);

        // Now and then a short scan also tries to load a page, and gives up after a few tombstones.
        assertThat(tombstonesOf(() -> assertThat(scan(false)).containsExactly(key(5_000))))
                .isLessThan(100);
    }

    @Test
    void ingestedRows_areFoundInAGap() {
        write(0, 1_000, false);
        assertThat(scan(false)).isEmpty();

        try (var batch = store.newBatch()) {
            batch.putSorted(CURRENT, new Bytes.Rows(List.of(key(2_000), key(2_001)), bytes("v")));
            store.write(batch);
        }

        assertThat(scan(true)).containsExactly(key(2_001), key(2_000));
    }

    @Test
    void everySnapshot_seesItsOwnRows() {
        var random = new SplittableRandom(7);
        var pasts = new ArrayDeque<Past>();
        for (int round = 0; round < 400; round++) {
            int from = random.nextInt(2_000);
            boolean isPut = random.nextInt(3) > 0;
            write(from, from + 1 + random.nextInt(isPut ? 3 : 400), isPut);
            pasts.add(new Past(store.openSnapshot(), new TreeSet<>(rows)));
            for (var past : List.of(pasts.getLast(), pasts.getFirst())) {
                var low = key(random.nextInt(1_000));
                var high = key(1_000 + random.nextInt(1_500));
                boolean descending = random.nextBoolean();
                var expected = past.rows.subSet(low, true, high, false);
                assertThat(Bytes.keys(past.snapshot, CURRENT, low, high, descending))
                        .containsExactlyElementsOf(
                                descending ? expected.descendingSet() : expected);
            }
            if (pasts.size() > 10) {
                pasts.remove().snapshot.close();
            }
        }
        pasts.forEach(past -> past.snapshot.close());
    }

    /// The writer moves a single row through a range of tombstones, in atomic batches.
    @Test
    void aRowThatIsWrittenDuringASearch_isNotLost() {
        write(0, 2_000, false);
        write(0, 1, true);
        var writer =
                CompletableFuture.runAsync(() ->
                        IntStream.range(0, 3_000)
                                .forEach(step -> {
                                    try (var batch = store.newBatch()) {
                                        batch.delete(CURRENT, bytes(key(step * 701 % 2_000)));
                                        batch.put(
                                                CURRENT,
                                                bytes(key((step + 1) * 701 % 2_000)),
                                                bytes("v"));
                                        store.write(batch);
                                    }
                                }));
        for (int round = 0; !writer.isDone() || round < 20; round++) {
            assertThat(scan(round % 2 == 0)).hasSize(1);
        }
        writer.join();
    }

    @Test
    void aFileFullOfTombstones_isCompacted_althoughLevelZeroIsNearlyEmpty() {
        write(0, 20_000, true);
        store.flush();
        write(0, 20_000, false);
        store.flush();

        Await.until(() -> store.gauges().getOrDefault("bytes_on_disk", 1L) == 0);
    }

    @Test
    void theRangeTombstonesOfADroppedTable_doNotPileUpInTheMemtable() {
        write(5_000, 5_001, true);
        for (int piece = 0; piece < 1_100; piece++) {
            try (var batch = store.newBatch()) {
                batch.deleteRange(CURRENT, bytes(key(piece)), bytes(key(piece + 1)));
                store.write(batch);
            }
        }

        Await.until(() -> store.gauges().getOrDefault("bytes_on_disk", 0L) > 0);
    }

    @Test
    void manyQueues_allKeepTheirGaps() {
        int queues = 600;
        for (int queue = 0; queue < queues; queue++) {
            write(100 * queue, 100 * queue + 80, false);
            write(100 * queue + 80, 100 * queue + 81, true);
        }
        Runnable poll =
                () -> {
                    for (int queue = 0; queue < queues; queue++) {
                        try (var snapshot = store.openSnapshot()) {
                            assertThat(
                                            Bytes.keys(
                                                    snapshot,
                                                    CURRENT,
                                                    key(100 * queue),
                                                    key(100 * queue + 99),
                                                    false))
                                    .containsExactly(key(100 * queue + 80));
                        }
                    }
                };
        poll.run();

        assertThat(tombstonesOf(poll)).isLessThan(40L * queues);
    }
}
