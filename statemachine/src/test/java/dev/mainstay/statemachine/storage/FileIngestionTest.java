package dev.mainstay.statemachine.storage;

import static dev.mainstay.statemachine.storage.Bytes.bytes;
import static dev.mainstay.statemachine.storage.Bytes.keys;
import static dev.mainstay.statemachine.storage.Bytes.put;
import static dev.mainstay.statemachine.storage.ColumnFamily.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Ingested files are durable before their batches, and must not break the prefix of batches.
final class FileIngestionTest {
    @TempDir Path root;
    private Path directory;
    private RocksByteStore store;
    private int crashes;

    @BeforeEach
    void open() {
        directory = root.resolve("db");
        store = RocksByteStore.open(directory, RocksSettings.DEFAULT).ingestingEverything();
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void ingest(String... keys) {
        try (var batch = store.newBatch()) {
            batch.putSorted(CURRENT, new Bytes.Rows(List.of(keys), new byte[10]));
            store.write(batch);
        }
    }

    private void crash() throws IOException {
        var copy = root.resolve("crash" + crashes++);
        CrashCopy.copy(directory, copy);
        store.close();
        directory = copy;
        // The crash has also torn the next entry of the journal.
        Files.write(
                copy.resolve("INGESTED"),
                new byte[] {0, 0, 0, 40, 1, 2, 3, 4, 5},
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        store = RocksByteStore.open(directory, RocksSettings.DEFAULT).ingestingEverything();
    }

    private List<String> all(ByteReader reader) {
        return keys(reader, CURRENT, "", null, false);
    }

    @Test
    void sortedRows_becomeAFile_whichOlderSnapshotsDoNotSee() {
        try (var before = store.openSnapshot()) {
            ingest("b", "c");

            assertThat(store.gauges().get("bytes_on_disk")).isPositive();
            assertThat(all(store)).containsExactly("b", "c");
            assertThat(all(before)).isEmpty();
        }
    }

    @Test
    void anIngestedValue_ofAnySize_isStoredWhole() {
        for (int size : new int[] {0, 1, 300, 16 << 10, (16 << 10) + 1}) {
            var value = new byte[size];
            new Random(size).nextBytes(value);
            try (var batch = store.newBatch()) {
                batch.putSorted(CURRENT, new Bytes.Rows(List.of(size + "-", size + "--"), value));
                store.write(batch);
            }

            assertThat(store.get(CURRENT, Bytes.bytes(size + "-"))).isEqualTo(value);
            assertThat(store.get(CURRENT, Bytes.bytes(size + "--"))).isEqualTo(value);
        }
    }

    @Test
    void aCrash_undoesTheFilesOfLostBatches_andNoOthers() throws IOException {
        ingest("b", "c");
        store.flush();
        put(store, CURRENT, "a", "lost");
        ingest("d", "f");
        ingest("g");

        crash();
        assertThat(all(store)).containsExactly("b", "c");

        ingest("d", "f");
        store.flush();
        crash();
        assertThat(all(store)).containsExactly("b", "c", "d", "f");
    }

    @Test
    void aCrash_keepsTheRowsWhoseDeletionItLost() throws IOException {
        put(store, CURRENT, "b", "old");
        store.flush();
        try (var batch = store.newBatch()) {
            batch.delete(CURRENT, bytes("b"));
            store.write(batch);
        }
        ingest("b", "c");
        assertThat(all(store)).containsExactly("b", "c");

        crash();

        assertThat(Bytes.entries(store, CURRENT)).containsOnlyKeys("b").containsValue("old");
    }

    @Test
    void aCheckpoint_hasTheIngestedRows_andKeepsThemWhenItIsOpened() {
        ingest("b", "c");
        store.checkpoint(root.resolve("image"));
        ingest("d");

        try (var image = RocksByteStore.open(root.resolve("image"), RocksSettings.DEFAULT)) {
            assertThat(all(image)).containsExactly("b", "c");
        }
    }
}
