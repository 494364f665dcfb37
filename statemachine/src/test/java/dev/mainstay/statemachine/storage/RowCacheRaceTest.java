package dev.mainstay.statemachine.storage;

import static dev.mainstay.statemachine.storage.Bytes.bytes;
import static dev.mainstay.statemachine.storage.ColumnFamily.CURRENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Readers beside a writer get the same rows through the caches as from RocksDB alone.
final class RowCacheRaceTest {
    private static final int BATCHES = Integer.getInteger("batches", 1_000);
    private static final int ROWS = 1_000;
    private static final int READERS = 4;
    private static final int CHANGED_PAGES_MIN = 100;

    @TempDir Path directory;

    /// How many reads began in a page with changes, which the test must reach.
    private final AtomicLong changedPages = new AtomicLong();

    /// The writer pauses until the readers have made one round for each of its batches.
    private final AtomicLong rounds = new AtomicLong();

    private volatile boolean isDone;

    @Test
    void everySnapshot_readsWhatRocksDbHas() throws Exception {
        try (var store =
                        RocksByteStore.open(directory, RocksSettings.DEFAULT)
                                .ingestingEverything();
                var threads = Executors.newFixedThreadPool(READERS)) {
            var readers = new ArrayList<Future<?>>();
            try {
                ingest(store, 0, ROWS, "first");
                for (int i = 0; i < READERS; i++) {
                    var random = new SplittableRandom(i);
                    readers.add(threads.submit(() -> read(store, random)));
                }
                var random = new SplittableRandom(44);
                for (int i = 0; needsBatch(i) && readers.stream().noneMatch(Future::isDone); i++) {
                    write(store, random, i);
                    while (rounds.get() < i && readers.stream().noneMatch(Future::isDone)) {
                        LockSupport.parkNanos(100_000);
                    }
                }
            } finally {
                isDone = true;
            }
            for (var reader : readers) {
                reader.get();
            }
        }
        assertThat(changedPages).hasValueGreaterThanOrEqualTo(CHANGED_PAGES_MIN);
    }

    /// Pages are loaded by chance, so the writer goes on until enough reads have met its changes.
    private boolean needsBatch(int number) {
        return number < BATCHES
                || (changedPages.get() < CHANGED_PAGES_MIN && number < 50L * BATCHES);
    }

    private static String name(int number) {
        return Integer.toString(100_000_000 + number);
    }

    private static byte[] key(int number) {
        return bytes(name(number));
    }

    private static void write(RocksByteStore store, SplittableRandom random, int number) {
        int at = random.nextInt(ROWS);
        int kind = random.nextInt(100);
        try (var batch = store.newBatch()) {
            if (kind < 2) {
                batch.deleteRange(CURRENT, key(at), key(at + 30));
            }
            for (int i = kind < 2 ? 0 : 1 + random.nextInt(4); i > 0; i--) {
                var key = key(random.nextBoolean() ? at : random.nextInt(ROWS));
                if (random.nextInt(3) == 0) {
                    batch.delete(CURRENT, key);
                } else {
                    batch.put(CURRENT, key, bytes(number + "x".repeat(random.nextInt(600))));
                }
            }
            store.write(batch);
        }
        if (kind == 0) {
            store.flush();
            ingest(store, at, at + 30, "loaded " + number);
        }
    }

    private static void ingest(RocksByteStore store, int from, int to, String value) {
        var keys = IntStream.range(from, to).mapToObj(RowCacheRaceTest::name).toList();
        try (var batch = store.newBatch()) {
            batch.putSorted(CURRENT, new Bytes.Rows(keys, bytes(value + "y".repeat(100))));
            store.write(batch);
        }
    }

    private void read(RocksByteStore store, SplittableRandom random) {
        while (!isDone) {
            try (var snapshot = store.openSnapshot()) {
                for (int i = 1 << random.nextInt(7); i > 0; i--) {
                    compare(store, snapshot, random);
                    rounds.incrementAndGet();
                    if (random.nextInt(60) == 0) {
                        // Pages must also go without a write, so that old snapshots load them.
                        store.database().rowCache.close();
                    }
                }
            }
        }
    }

    private void compare(RocksByteStore store, ByteSnapshot snapshot, SplittableRandom random) {
        boolean isLong = random.nextInt(20) == 0;
        int from = isLong ? 0 : random.nextInt(ROWS);
        int to = isLong ? 2 * ROWS : from + 1 + random.nextInt(30);
        var page = store.database().rowCache.pageOf(key(from));
        changedPages.addAndGet(page != null && page.changes.size() > 0 ? 1 : 0);

        // A scan without an end uses no cache.
        var expected = rows(snapshot.scan(CURRENT, key(from), null, false), to);
        assertThat(rows(snapshot.scan(CURRENT, key(from), key(to), false), to)).isEqualTo(expected);
        if (!isLong) {
            var byKey = new ArrayList<String>();
            for (int number = from; number < to; number++) {
                var value = snapshot.get(CURRENT, key(number));
                if (value != null) {
                    byKey.add(name(number) + new String(value, UTF_8));
                }
            }
            assertThat(byKey).isEqualTo(expected);
        }
    }

    private static List<String> rows(ByteCursor cursor, int to) {
        var rows = new ArrayList<String>();
        try (cursor) {
            while (cursor.next() && RowCache.isBefore(cursor.key(), key(to))) {
                rows.add(new String(cursor.key(), UTF_8) + new String(cursor.value(), UTF_8));
            }
        }
        return rows;
    }
}
