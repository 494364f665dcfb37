package dev.mainstay.statemachine.storage;

import static dev.mainstay.statemachine.storage.Bytes.bytes;
import static dev.mainstay.statemachine.storage.ColumnFamily.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Keys beyond the end of a table need no lookup, and no stored key is taken for such a key.
final class LastKeysTest {
    @TempDir Path directory;
    private RocksByteStore store;

    @BeforeEach
    void open() {
        store = RocksByteStore.open(directory, RocksSettings.DEFAULT).ingestingEverything();
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void put(String key) {
        try (var batch = store.newBatch()) {
            batch.put(CURRENT, bytes(key), bytes("v"));
            store.write(batch);
        }
    }

    private void delete(String key) {
        try (var batch = store.newBatch()) {
            batch.delete(CURRENT, bytes(key));
            store.write(batch);
        }
    }

    private void makeBusy() {
        for (int i = 0; i < LastKeys.PUTS_PER_SEARCH; i++) {
            put("table1" + i);
        }
    }

    private boolean needsNoLookup(String key) {
        return store.database().lastKeys.isAbsent(bytes(key), Long.MAX_VALUE);
    }

    @Test
    void theBound_coversOlderAndNewerKeysOfItsOwnTable() {
        put("table5");
        put("tablf");
        put("tablf9");
        makeBusy();
        assertThat(needsNoLookup("table6")).isTrue();
        assertThat(store.get(CURRENT, bytes("table5"))).isNotNull();
        assertThat(store.get(CURRENT, bytes("tablf9"))).isNotNull();

        for (var key : List.of("table7", "table6", "table8" + "x".repeat(1_000))) {
            assertThat(needsNoLookup("table9")).isTrue();
            put(key);
            assertThat(store.get(CURRENT, bytes(key))).isNotNull();
        }
    }

    @Test
    void aSnapshot_seesAKeyThatWasDeletedBeforeTheSearch() {
        put("table5");
        try (var snapshot = store.openSnapshot()) {
            delete("table5");
            makeBusy();

            assertThat(needsNoLookup("table5")).isTrue();
            assertThat(snapshot.get(CURRENT, bytes("table5"))).isNotNull();
        }
    }

    @Test
    void aKeyBehindManyTombstones_isFound() {
        put("table5");
        for (int i = 0; i < 200; i++) {
            delete("table6" + i);
        }
        makeBusy();

        assertThat(store.get(CURRENT, bytes("table5"))).isNotNull();
    }

    @Test
    void ingestedRows_areFound() {
        makeBusy();
        try (var batch = store.newBatch()) {
            batch.putSorted(CURRENT, new Bytes.Rows(List.of("table7", "table8"), bytes("v")));
            store.write(batch);
        }

        assertThat(store.get(CURRENT, bytes("table7"))).isNotNull();
    }

    @Test
    void aSnapshotBesideTheWriter_findsItsLastKey() {
        put("table0");
        var writer =
                CompletableFuture.runAsync(() -> {
                    for (int i = 100_000; i < 130_000; i++) {
                        put("table" + i);
                    }
                });
        try {
            do {
                try (var snapshot = store.openSnapshot();
                        var rows = snapshot.scan(CURRENT, bytes("table"), null, true)) {
                    assertThat(rows.next()).isTrue();
                    assertThat(snapshot.get(CURRENT, rows.key())).isNotNull();
                }
            } while (!writer.isDone());
        } finally {
            writer.join();
        }
    }

    @Test
    void keysThatOvertakeEachOther_seldomNeedALookup_andAreAllFound() {
        makeBusy();
        var random = new Random(1);
        var numbers = new ArrayList<>(IntStream.range(20_000, 22_000).boxed().toList());
        for (int from = 0; from < numbers.size(); from += 50) {
            Collections.shuffle(numbers.subList(from, from + 50), random);
        }
        int lookups = 0;
        for (int i = 0; i < numbers.size(); i++) {
            lookups += needsNoLookup("table" + numbers.get(i)) ? 0 : 1;
            put("table" + numbers.get(i));
            assertThat(numbers.subList(Math.max(0, i - 400), i + 1))
                    .noneMatch(number -> needsNoLookup("table" + number));
        }
        assertThat(lookups).isLessThan(numbers.size() / 10);
    }
}
