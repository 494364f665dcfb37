package dev.mainstay.statemachine.storage;

import static dev.mainstay.statemachine.storage.Bytes.bytes;
import static dev.mainstay.statemachine.storage.Bytes.keys;
import static dev.mainstay.statemachine.storage.Bytes.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.support.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

final class RocksByteStoreTest extends ByteStoreContract {

    private static final RocksSettings SMALL =
            new RocksSettings(8 << 20, 2 << 20, 64 << 20, 128, 2);

    private int copies;

    @Override
    ByteStore open() {
        return RocksByteStore.open(directory.resolve("db"), SMALL);
    }

    /// What the killed process would have left is what lies on disk now.
    @Override
    ByteStore crash() throws IOException {
        var source = directory.resolve("db");
        while (true) {
            var copy = Files.createDirectory(directory.resolve("copy" + copies++));
            var before = sizes(source);
            try {
                for (var file : before.keySet()) {
                    Files.copy(file, copy.resolve(file.getFileName()));
                }
            } catch (NoSuchFileException _) {
                continue; // A compaction has just replaced it.
            }
            if (sizes(source).equals(before)) {
                return RocksByteStore.open(copy, SMALL);
            }
        }
    }

    @Override
    ByteStore openCheckpoint(Path image) {
        return RocksByteStore.open(image, SMALL);
    }

    @Test
    void sizeOf_tellsFullRangesFromEmptyOnes() {
        fillWithNoise(store, 100);
        // The size of data in memory is only estimated from samples.
        store.flush();

        assertThat(store.sizeOf(ColumnFamily.CURRENT, bytes("key"), bytes("kez")))
                .isBetween(50_000L, 500_000L);
        assertThat(store.sizeOf(ColumnFamily.CURRENT, bytes("l"), bytes("m"))).isZero();
    }

    @Test
    void sizeOf_rowsInMemory_ignoresLargeValuesElsewhere() {
        // RocksDB counts so few rows exactly. It estimates a larger count from the random levels of
        // its skip list, which no test can seed.
        try (var batch = store.newBatch()) {
            for (int i = 0; i < 9; i++) {
                batch.put(ColumnFamily.CURRENT, bytes("key" + i), new byte[10_000]);
            }
            batch.put(ColumnFamily.CURRENT, bytes("large"), new byte[900_000]);
            store.write(batch);
        }

        assertThat(store.sizeOf(ColumnFamily.CURRENT, bytes("key"), bytes("kez")))
                .isBetween(90_000L, 91_000L);
    }

    @Test
    void peek_doesNotReadFromDisk() {
        put(store, ColumnFamily.CURRENT, "a", "1");
        put(store, ColumnFamily.CURRENT, "b", "2");
        assertThat(peeked("a")).isEqualTo("1");
        store.close();
        store = open();

        assertThat(store.peek(ColumnFamily.CURRENT, bytes("a"))).isNull();
        try (var snapshot = store.openSnapshot()) {
            assertThat(snapshot.peek(ColumnFamily.CURRENT, bytes("a"))).isNull();
        }
        assertThat(store.load(ColumnFamily.CURRENT, bytes("a"))).isEqualTo(1);
        assertThat(store.load(ColumnFamily.CURRENT, bytes("missing"))).isZero();

        assertThat(peeked("a")).isEqualTo("1");
        assertThat(peeked("b")).isEqualTo("2");
        assertThat(peeked("missing")).isNull();
    }

    @Test
    void whatWasReadAhead_isInMemory() {
        put(store, ColumnFamily.CURRENT, "a", "1");
        put(store, ColumnFamily.CURRENT, "b", "2");
        var span = new ByteReader.Span(bytes("a"), bytes("c"));
        assertThat(store.peekKeys(ColumnFamily.CURRENT, span, 100)).hasSize(2);
        assertThat(store.peekKeys(ColumnFamily.CURRENT, span, 1)).hasSize(1);
        store.close();
        store = open();
        assertThat(store.peekKeys(ColumnFamily.CURRENT, span, 100)).isNull();
        store.readAhead(ColumnFamily.CURRENT, span);
        assertThat(store.peekKeys(ColumnFamily.CURRENT, span, 100)).hasSize(2);
        assertThat(peeked("b")).isEqualTo("2");
    }

    /// A large count must not evict the blocks that other readers use often.
    @Test
    void count_ofALargeRange_doesNotFillTheCache() throws IOException {
        fillWithNoise(store, 6_000);
        store.close();
        store = open();
        long before = cacheBytes();

        assertThat(store.count(ColumnFamily.CURRENT, bytes(""), null)).isEqualTo(6_000);

        assertThat(cacheBytes() - before).isLessThan(500_000);
    }

    private long cacheBytes() {
        return Objects.requireNonNull(store.gauges().get("cache_bytes"));
    }

    private @Nullable String peeked(String key) {
        var found = Objects.requireNonNull(store.peek(ColumnFamily.CURRENT, bytes(key)));
        return found.value() == null ? null : new String(found.value(), StandardCharsets.UTF_8);
    }

    @Test
    void aStoreOfAnotherVersion_isRefused() throws RocksDBException {
        var path = directory.resolve("other").toString();
        try (var options = new Options().setCreateIfMissing(true);
                var other = RocksDB.open(options, path);
                var _ = other.createColumnFamily(new ColumnFamilyDescriptor(bytes("OLDER")))) {
            assertThat(other.getName()).isEqualTo(path);
        }

        assertThatThrownBy(() -> RocksByteStore.open(directory.resolve("other"), SMALL))
                .isInstanceOf(StorageFailure.class)
                .hasMessageContaining("another version of Mainstay wrote")
                .hasMessageContaining("OLDER");
    }

    @Test
    void openReadOnly_readsACheckpointWithoutTouchingIt() throws IOException {
        put(store, ColumnFamily.META, "position", "7");
        var image = directory.resolve("image");
        store.checkpoint(image);
        var before = files(image, "");

        try (var opened = RocksByteStore.openReadOnly(image, SMALL);
                var snapshot = opened.openSnapshot()) {
            assertThat(opened.get(ColumnFamily.META, bytes("position"))).isEqualTo(bytes("7"));
            assertThat(keys(snapshot, ColumnFamily.META, "", null, false))
                    .containsExactly("position");
            opened.verify();
            try (var batch = opened.newBatch()) {
                assertThatThrownBy(() -> opened.write(batch))
                        .isInstanceOf(IllegalStateException.class);
            }
            assertThatThrownBy(opened::flush).isInstanceOf(IllegalStateException.class);
        }

        assertThat(files(image, "")).isEqualTo(before);
    }

    @Test
    void open_failsInOneLine_whenSomebodyElseHasTheStoreOpen() {
        assertThatThrownBy(this::open)
                .isInstanceOf(StorageFailure.class)
                .hasMessageContaining(directory.resolve("db").toString())
                .hasMessageContaining("lock")
                .message()
                .hasLineCount(1);
    }

    @Test
    void open_failsInOneLine_whenTheDirectoryIsNone() throws IOException {
        var file = Files.writeString(directory.resolve("file"), "no directory");

        assertThatThrownBy(() -> RocksByteStore.open(file, SMALL))
                .isInstanceOf(StorageFailure.class)
                .hasMessageContaining(file.toString())
                .message()
                .hasLineCount(1);
    }

    @Test
    void openReadOnly_fails_whereThereIsNoStore() {
        var nowhere = directory.resolve("nowhere");

        assertThatThrownBy(() -> RocksByteStore.openReadOnly(nowhere, SMALL))
                .isInstanceOf(StorageFailure.class);
        assertThat(nowhere).doesNotExist();
    }

    @Test
    void open_fails_whenAFileIsMissing() throws IOException {
        put(store, ColumnFamily.CURRENT, "a", "1");
        store.close();
        Files.delete(files(directory.resolve("db"), ".sst").getFirst());

        assertThatThrownBy(this::open).isInstanceOf(StorageFailure.class);
    }

    @Test
    void damage_isFoundByVerify_andByReads() throws IOException {
        fillWithNoise(store, 400);
        store.close();
        var file = files(directory.resolve("db"), ".sst").getFirst();
        var content = Files.readAllBytes(file);
        content[content.length / 2] ^= 1;
        Files.write(file, content);
        store = open();

        assertThatThrownBy(() -> keys(store, ColumnFamily.CURRENT, "", null, false))
                .isInstanceOf(StorageFailure.class)
                .hasMessageContaining("CURRENT");
        assertThatThrownBy(store::verify)
                .isInstanceOf(StorageFailure.class)
                .hasMessageContaining("damaged");
        assertThatThrownBy(() -> getAll(store, 400)).isInstanceOf(StorageFailure.class);
    }

    @Test
    void startFlush_makesDurableWithoutWaiting() throws IOException {
        fillWithNoise(store, 10);
        store.startFlush();
        Await.until(() -> gauge("bytes_on_disk") > 0);
        Await.until(() -> gauge("running_flushes") == 0);

        try (var left = crash()) {
            assertThat(keys(left, ColumnFamily.CURRENT, "", null, false)).hasSize(10);
        }
    }

    @Test
    void startFlush_mayComeFasterThanFlushesAreDone() throws IOException {
        for (int i = 0; i < 100; i++) {
            for (var family : ColumnFamily.values()) {
                put(store, family, "key" + i, "value");
            }
            store.startFlush();
        }
        put(store, ColumnFamily.CURRENT, "last", "value");
        store.flush();

        try (var left = crash()) {
            assertThat(keys(left, ColumnFamily.CURRENT, "", null, false)).hasSize(101);
        }
    }

    /// RocksDB's own flush returns too early if another flush is running.
    @Test
    void aFlush_isOverWhenAllIsOnDisk_alsoIfAnotherWasRunning() {
        for (int i = 0; i < 20; i++) {
            try (var batch = store.newBatch()) {
                for (var family : ColumnFamily.values()) {
                    for (int key = 0; key < 100; key++) {
                        batch.put(family, bytes("key" + key), new byte[500]);
                    }
                }
                store.write(batch);
            }
            store.startFlush();
            put(store, ColumnFamily.CURRENT, "last", "value" + i);

            store.flush();

            assertThat(gauge("immutable_memtables")).isZero();
        }
    }

    @Test
    void flushesByThemselves_keepFamiliesTogether() throws IOException {
        for (int i = 0; i < 3000; i++) {
            try (var batch = store.newBatch()) {
                batch.put(ColumnFamily.CURRENT, bytes("key" + i), new byte[2000]);
                batch.put(ColumnFamily.META, bytes("last"), bytes("" + (i + 1)));
                batch.put(ColumnFamily.CHANGES, bytes("key" + i), bytes(""));
                store.write(batch);
            }
        }
        Await.until(() -> gauge("running_flushes") == 0);

        try (var left = crash()) {
            int count = CrashWriter.last(left);
            assertThat(count).isPositive();
            assertThat(keys(left, ColumnFamily.CURRENT, "", null, false)).hasSize(count);
            assertThat(keys(left, ColumnFamily.CHANGES, "", null, false)).hasSize(count);
        }
    }

    @Test
    void files_areAllClosed_afterTheLastReader() throws IOException {
        for (int i = 0; i < 20; i++) {
            fillWithNoise(store, 10);
            var snapshot = store.openSnapshot();
            var cursor = snapshot.scan(ColumnFamily.CURRENT, bytes(""), null, false);
            assertThat(cursor.next()).isTrue();
            store.close();
            snapshot.close();
            assertThat(openFiles()).isNotEmpty();
            cursor.close();
            assertThat(openFiles()).isEmpty();
            store = open();
        }
    }

    @Test
    void nativeCode_isLoadedFromAFileThatIsGone() throws IOException {
        try (var maps = Files.lines(Path.of("/proc/self/maps"))) {
            assertThat(maps.filter(line -> line.contains("librocksdbjni")))
                    .isNotEmpty()
                    .allSatisfy(line -> assertThat(line).endsWith("(deleted)"));
        }
    }

    private long gauge(String name) {
        return store.gauges().getOrDefault(name, -1L);
    }

    private List<String> openFiles() throws IOException {
        var found = new ArrayList<String>();
        try (var handles = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (var handle : handles) {
                try {
                    found.add(Files.readSymbolicLink(handle).toString());
                } catch (NoSuchFileException _) {
                    // The handle of this very listing, or another that was closed meanwhile.
                }
            }
        }
        found.removeIf(file -> !file.startsWith(directory.toString()));
        return found;
    }

    private static List<Path> files(Path directory, String end) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(end)).sorted().toList();
        }
    }

    /// With enough space, the compaction would wait for more flushes.
    @Test
    void whileSpaceIsShort_whatIsDeletedGivesItBack_afterAFlush() {
        fillWithNoise(store, 2_000);
        store.flush();
        store.setSpaceShort(true);
        try (var batch = store.newBatch()) {
            for (int i = 0; i < 2_000; i++) {
                batch.delete(ColumnFamily.CURRENT, bytes("key" + i));
            }
            store.write(batch);
        }
        assertThat(store.gauges().get("bytes_on_disk")).isGreaterThan(1_000_000);

        store.flush();

        Await.until(() -> store.gauges().getOrDefault("bytes_on_disk", 0L) < 100_000);
    }

    /// A compaction writes its output before it deletes its input. On a disk without room for that
    /// it would fail, and the store with it.
    @Test
    void whatFindsNoRoom_isMergedOnceThereIsSome() {
        store.setCompactionSpace(1_000_000);
        store.setSpaceShort(true);
        fillWithNoise(store, 2_000);
        store.flush();
        fillWithNoise(store, 2_000);
        store.flush();

        Await.until(() -> gauge("merges_without_room") > 0);
        assertThat(gauge("bytes_on_disk")).isGreaterThan(4_000_000);
        put(store, ColumnFamily.CURRENT, "more", "written");
        store.flush();

        store.setCompactionSpace(10_000_000);
        Await.until(() -> gauge("bytes_on_disk") < 3_000_000);
        assertThat(gauge("background_errors")).isZero();
    }

    private static Map<Path, Long> sizes(Path directory) throws IOException {
        var sizes = new TreeMap<Path, Long>();
        for (var file : files(directory, "")) {
            // The length of a file that has just been deleted is 0.
            sizes.put(file, file.toFile().length());
        }
        return sizes;
    }

    private static void fillWithNoise(ByteStore store, int count) {
        var random = new SplittableRandom(1);
        try (var batch = store.newBatch()) {
            for (int i = 0; i < count; i++) {
                var value = new byte[1000];
                random.nextBytes(value);
                batch.put(ColumnFamily.CURRENT, bytes("key" + i), value);
            }
            store.write(batch);
        }
    }

    private static void getAll(ByteReader reader, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(reader.get(ColumnFamily.CURRENT, bytes("key" + i))).isNotNull();
        }
    }

    @Test
    void pressure_beginsAboveTheUsualFiles_andIsFullBeforeRocksDbDelaysWrites() {
        assertThat(store.pressure()).isZero();
        for (var family : ColumnFamily.values()) {
            int usual = RocksOptions.filesBeforeCompaction(family);
            assertThat(CompactionDebt.pressure(family, usual, 0, 1)).isZero();
            assertThat(CompactionDebt.pressure(family, RocksOptions.filesBeforeDelay(family), 0, 0))
                    .isGreaterThan(1);
        }
    }

    @Test
    void aQuietStore_givesBackTheSpaceOfADeletedRange() {
        fillWithNoise(store, 6_000);
        store.flush();
        try (var batch = store.newBatch()) {
            batch.deleteRange(ColumnFamily.CURRENT, bytes("k"), bytes("l"));
            store.write(batch);
        }

        Await.until(() -> {
            store.reclaimSpace(new byte[] {0});
            return store.gauges().getOrDefault("bytes_on_disk", 0L) < 100_000;
        });
    }
}
