package dev.mainstay.statemachine.storage;

import static dev.mainstay.statemachine.storage.Bytes.bytes;
import static dev.mainstay.statemachine.storage.ColumnFamily.CURRENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;

/// Repeated reads come from the heap, and every reader still sees the rows of its own snapshot.
final class RowCacheTest {
    private static final int ROWS = 2_000;
    private static final String FILLER = "x".repeat(300);

    @TempDir Path directory;
    private RocksByteStore store;
    private final NavigableMap<String, String> rows = new TreeMap<>();

    private record Past(ByteSnapshot snapshot, NavigableMap<String, String> rows) {}

    @BeforeEach
    void open() {
        store = RocksByteStore.open(directory, RocksSettings.DEFAULT).ingestingEverything();
        put(0, ROWS, FILLER);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static String key(int number) {
        return Integer.toString(1_000_000 + number);
    }

    private void put(int from, int to, String value) {
        try (var batch = store.newBatch()) {
            for (int number = from; number < to; number++) {
                batch.put(CURRENT, bytes(key(number)), bytes(value));
                rows.put(key(number), value);
            }
            store.write(batch);
        }
    }

    private void delete(int from, int to) {
        try (var batch = store.newBatch()) {
            if (to == from + 1) {
                batch.delete(CURRENT, bytes(key(from)));
            } else {
                batch.deleteRange(CURRENT, bytes(key(from)), bytes(key(to)));
            }
            store.write(batch);
        }
        rows.subMap(key(from), key(to)).clear();
    }

    private static NavigableMap<String, String> scan(ByteReader reader, String from, String to) {
        var found = new TreeMap<String, String>();
        try (var cursor = reader.scan(CURRENT, bytes(from), bytes(to), false)) {
            while (cursor.next()) {
                var key = new String(cursor.key(), UTF_8);
                assertThat(found.ceilingKey(key)).isNull();
                found.put(key, new String(cursor.value(), UTF_8));
            }
        }
        return found;
    }

    private NavigableMap<String, String> scan() {
        try (var snapshot = store.openSnapshot()) {
            return scan(snapshot, "1", "2");
        }
    }

    /// Scans all rows, and returns a positive number if any came from RocksDB.
    private long stepsInRocksDb() {
        var rocks = store.database().rocks;
        rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
        try {
            long before = rocks.getPerfContext().getNextOnMemtableCount();
            assertThat(scan()).isEqualTo(rows);
            return rocks.getPerfContext().getNextOnMemtableCount() - before;
        } finally {
            rocks.setPerfLevel(PerfLevel.DISABLE);
        }
    }

    /// Loads all rows into the cache, by short scans.
    private void loadAll() {
        Await.until(
                "all rows are cached",
                () -> {
                    try (var snapshot = store.openSnapshot()) {
                        for (int from = 0; from < ROWS; from += 100) {
                            scan(snapshot, key(from), key(from + 100));
                        }
                    }
                    return stepsInRocksDb() == 0;
                });
    }

    @Test
    void aScanOfCachedRows_readsNothingFromRocksDb_evenAfterSingleWrites() {
        loadAll();

        put(700, 701, "new");
        delete(701, 702);
        assertThat(stepsInRocksDb()).isZero();

        long cached = store.database().rowCache.bytes();
        delete(710, 712);
        assertThat(store.database().rowCache.bytes()).isBetween(cached / 2, cached - 1);
        assertThat(stepsInRocksDb()).isPositive();
    }

    @Test
    void shortScans_loadTheirPage_whichHasRowsOnlyForSnapshotsThatSeeThem() {
        try (var before = store.openSnapshot()) {
            for (int scans = 0; scans < 1_000 && store.database().rowCache.bytes() == 0; scans++) {
                assertThat(scan(before, key(10), key(50))).hasSize(40);
            }
            assertThat(store.database().rowCache.bytes()).isBetween(1L, 100_000L);

            var old = new TreeMap<>(rows);
            put(10, 12, "new");
            delete(12, 13);
            delete(49, 50);
            assertThat(scan(before, key(10), key(50))).isEqualTo(old.subMap(key(10), key(50)));
            assertReadsByKey(new Past(before, old), 0, 60);
            assertThat(scan()).isEqualTo(rows);
        }
    }

    @Test
    void anOldSnapshot_loadsOnlyPagesThatAreStillCurrent() {
        try (var before = store.openSnapshot()) {
            var old = new Past(before, new TreeMap<>(rows));
            put(20, 21, "new");
            for (int scans = 0; scans < 300; scans++) {
                assertThat(scan(before, key(10), key(50))).hasSize(40);
            }
            assertThat(store.database().rowCache.bytes()).isZero();

            assertReadsByKey(old, 0, ROWS);
            assertThat(store.database().rowCache.bytes()).isPositive();
            assertThat(scan()).isEqualTo(rows);
        }
    }

    /// Most writes are of single keys, so that pages live long and collect changes.
    @Test
    void changedPages_giveEverySnapshotItsOwnRows() {
        var random = new SplittableRandom(43);
        var pasts = new ArrayDeque<Past>();
        for (int round = 0; round < 1_500; round++) {
            int at = random.nextInt(400);
            if (random.nextInt(3) == 0) {
                delete(at, at + 1);
            } else {
                put(at, at + 1 + random.nextInt(3), FILLER + round);
            }
            pasts.add(new Past(store.openSnapshot(), new TreeMap<>(rows.headMap(key(500)))));
            for (var past : List.of(pasts.getLast(), pasts.getFirst())) {
                int low = Math.max(0, at - random.nextInt(40));
                int high = at + random.nextInt(40);
                assertThat(scan(past.snapshot, key(low), key(high)))
                        .isEqualTo(past.rows.subMap(key(low), key(high)));
                assertReadsByKey(past, at, at + 3);
            }
            if (pasts.size() > 20) {
                pasts.remove().snapshot.close();
            }
        }
        pasts.forEach(past -> past.snapshot.close());
    }

    @Test
    void ingestedRows_replaceTheirPage() {
        loadAll();
        try (var batch = store.newBatch()) {
            batch.putSorted(CURRENT, new Bytes.Rows(List.of(key(ROWS + 5)), bytes("v")));
            store.write(batch);
        }
        assertThat(scan()).hasSize(ROWS + 1);
    }

    @Test
    void everySnapshot_seesItsOwnRows_inScansAndByKey() {
        var random = new SplittableRandom(41);
        var pasts = new ArrayDeque<Past>();
        for (int round = 0; round < 400; round++) {
            int at = random.nextInt(ROWS);
            switch (random.nextInt(8)) {
                case 0 -> delete(at, at + 1);
                case 1 -> delete(at, at + 2 + random.nextInt(200));
                case 2 -> put(at, at + random.nextInt(300), FILLER + round);
                case 3 -> put(at, at + 1, "y".repeat(random.nextInt(80_000)));
                default -> put(at, at + 1, "v" + round);
            }
            pasts.add(new Past(store.openSnapshot(), new TreeMap<>(rows)));
            for (var past : List.of(pasts.getFirst(), pasts.getLast(), pasts.getLast())) {
                var low = random.nextBoolean() ? "1" : key(random.nextInt(ROWS / 2));
                var high = random.nextBoolean() ? "2" : key(ROWS / 2 + random.nextInt(ROWS));
                assertThat(scan(past.snapshot, low, high)).isEqualTo(past.rows.subMap(low, high));
                var expected = past.rows.get(key(at));
                assertThat(past.snapshot.get(CURRENT, bytes(key(at))))
                        .isEqualTo(expected == null ? null : bytes(expected));
            }
            if (pasts.size() > 5) {
                pasts.remove().snapshot.close();
            }
        }
        pasts.forEach(past -> past.snapshot.close());
    }

    private static void assertReadsByKey(Past past, int from, int to) {
        for (int number = from; number < to; number++) {
            var expected = past.rows.get(key(number));
            assertThat(past.snapshot.get(CURRENT, bytes(key(number))))
                    .isEqualTo(expected == null ? null : bytes(expected));
        }
    }

    @Test
    void readsByKey_loadPages_whichOutliveSingleWrites() {
        try (var snapshot = store.openSnapshot()) {
            assertReadsByKey(new Past(snapshot, rows), 0, ROWS);
        }
        long loaded = store.database().rowCache.bytes();
        assertThat(loaded).isGreaterThan(ROWS * FILLER.length() / 2);

        for (int number = 0; number < ROWS; number += 50) {
            put(number, number + 1, "new");
        }

        assertThat(store.database().rowCache.bytes()).isBetween(loaded + 1, loaded + ROWS * 3);
        assertThat(store.get(CURRENT, bytes(key(50)))).isEqualTo(bytes("new"));
        assertThat(scan()).isEqualTo(rows);
    }

    /// The rows are too large for the [PointCache], so each read may load a page.
    @Test
    void loadedPages_giveEverySnapshotItsOwnRows_amongTombstonesAndLargeRows() {
        var random = new SplittableRandom(42);
        var pasts = new ArrayDeque<Past>();
        for (int round = 0; round < 400; round++) {
            int at = random.nextInt(300);
            switch (random.nextInt(8)) {
                case 0 ->
                        IntStream.range(at, at + random.nextInt(90)).forEach(n -> delete(n, n + 1));
                case 1 -> delete(at, at + 2 + random.nextInt(20));
                case 2, 3, 4 -> put(at, at + random.nextInt(100), FILLER.repeat(2) + round);
                case 5 -> put(at, at + 1, "y".repeat(random.nextInt(80_000)));
                default -> store.flush();
            }
            pasts.add(new Past(store.openSnapshot(), new TreeMap<>(rows)));
            for (var past : List.of(pasts.getLast(), pasts.getFirst())) {
                assertReadsByKey(past, 0, 400);
                if (random.nextInt(4) == 0) {
                    assertThat(scan(past.snapshot, "1", key(at)))
                            .isEqualTo(past.rows.headMap(key(at)));
                }
            }
            if (pasts.size() > 5) {
                pasts.remove().snapshot.close();
            }
        }
        pasts.forEach(past -> past.snapshot.close());
    }

    /// The writer moves one mark from row to row, in atomic batches.
    @Test
    void aScanBesideAWriter_seesEachBatchWholeOrNotAtAll() {
        put(0, 1, "mark");
        var writer =
                CompletableFuture.runAsync(() -> {
                    for (int step = 0; step < 1_500; step++) {
                        moveMark(step);
                    }
                });
        for (int round = 0; !writer.isDone() || round < 20; round++) {
            assertThat(scan().values()).hasSize(ROWS).containsOnlyOnce("mark");
        }
        writer.join();
    }

    private void moveMark(int step) {
        try (var batch = store.newBatch()) {
            batch.put(CURRENT, bytes(key(step * 701 % ROWS)), bytes(FILLER));
            batch.put(CURRENT, bytes(key((step + 1) * 701 % ROWS)), bytes("mark"));
            store.write(batch);
        }
        if (step % 10 == 0) {
            scan();
        }
    }
}
