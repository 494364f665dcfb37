package dev.mainstay.statemachine.storage;

import static dev.mainstay.statemachine.storage.ColumnFamily.CURRENT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.MvccStore;
import dev.mainstay.statemachine.StoreSettings;
import dev.mainstay.statemachine.command.Command.KvTxn;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/// Changes rows behind the store's back. A store that bypasses its caches sees each change. Any
/// other store misses the change, which shows that the test does reach the cache.
@ParameterizedClass
@ValueSource(booleans = {true, false})
final class CacheBypassTest {
    @Parameter boolean bypasses;
    @TempDir Path directory;
    private RocksByteStore bytes;
    private MvccStore store;
    private long index;

    @BeforeEach
    void open() {
        var settings = new RocksSettings(16 << 20, 8 << 20, 64 << 20, 64, 1, false, bypasses);
        bytes = RocksByteStore.open(directory, settings);
        store = MvccStore.open(bytes, new ChangeFeed(1 << 20), StoreSettings.DEFAULT);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static Key key(int number) {
        return Key.wrap(Bytes.bytes("k" + (1_000_000_000_000L + number)));
    }

    private void apply(List<KvOp> ops) {
        var command =
                new KvTxn(
                        new TxnId(1, ++index),
                        store.position().revision(),
                        List.of(),
                        ops,
                        List.of());
        var _ =
                store.apply(
                        index,
                        1,
                        index,
                        List.of(ByteBuffer.wrap(CommandCodec.encode(command))),
                        _ -> true);
    }

    private void put(int from, int to) {
        apply(
                IntStream.range(from, to)
                        .<KvOp>mapToObj(
                                row -> new KvOp.Put(key(row), new byte[1], 0, false, false, false))
                        .toList());
    }

    private void secretlyDelete(Key key) throws RocksDBException {
        bytes.database().rocks.delete(bytes.database().unlogged, key.bytes());
    }

    private void secretlyPut(Key key) throws RocksDBException {
        bytes.database().rocks.put(bytes.database().unlogged, key.bytes(), new byte[16]);
    }

    private int count(int from, int to, boolean descending) {
        int count = 0;
        try (var snapshot = bytes.openSnapshot();
                var rows = snapshot.scan(CURRENT, key(from).bytes(), key(to).bytes(), descending)) {
            while (rows.next()) {
                count++;
            }
        }
        return count;
    }

    @Test
    void pointCache() throws RocksDBException {
        assertThat(bytes.get(CURRENT, key(0).bytes())).isNull();
        secretlyPut(key(0));

        assertThat(bytes.get(CURRENT, key(0).bytes()) != null).isEqualTo(bypasses);
        assertThat(requireNonNull(bytes.peek(CURRENT, key(0).bytes())).value() != null)
                .isEqualTo(bypasses);
    }

    @Test
    void lastKeys() throws RocksDBException {
        put(0, LastKeys.PUTS_PER_SEARCH);
        secretlyPut(key(999));

        assertThat(bytes.get(CURRENT, key(999).bytes()) != null).isEqualTo(bypasses);
    }

    @Test
    void rowCache_whichTheCachedDigestReadsToo() throws RocksDBException {
        put(0, 100);
        for (int round = 0; round < 1_000; round++) {
            assertThat(count(0, 100, false)).isEqualTo(100);
        }
        secretlyDelete(key(50));

        assertThat(count(0, 100, false)).isEqualTo(bypasses ? 99 : 100);
        assertThat(store.recomputeDigest(true).equals(store.recomputeDigest())).isEqualTo(bypasses);
    }

    @Test
    void emptyRanges() throws RocksDBException {
        put(0, 3_000);
        try (var batch = bytes.newBatch()) {
            IntStream.range(0, 3_000).forEach(row -> batch.delete(CURRENT, key(row).bytes()));
            bytes.write(batch);
        }
        assertThat(count(0, 3_000, true)).isZero();
        secretlyPut(key(1_500));

        assertThat(count(0, 3_000, true)).isEqualTo(bypasses ? 1 : 0);
    }

    @Test
    void versionCache() {
        put(0, 1);
        try (var batch = bytes.newBatch()) {
            batch.delete(CURRENT, key(0).bytes());
            bytes.write(batch);
        }
        put(0, 1);

        assertThat(requireNonNull(store.get(key(0)).version()).version())
                .isEqualTo(bypasses ? 1 : 2);
    }

    @Test
    void definitionCache() {
        assertThat(store.record(Keyspace.CATALOG_EPOCH.bytes())).isNull();
        Bytes.put(bytes, CURRENT, "cE", "a new epoch");

        assertThat(store.record(Keyspace.CATALOG_EPOCH.bytes()) != null).isEqualTo(bypasses);
    }

    @Test
    void tableFilesAndTheCApi() {
        put(0, 3_000);
        bytes.flush();

        try (var snapshot = bytes.openSnapshot();
                var bounded = snapshot.scan(CURRENT, key(0).bytes(), key(3_000).bytes(), false);
                var open = (RocksCursor) snapshot.scan(CURRENT, key(0).bytes(), null, false)) {
            assertThat(IntStream.range(0, 2_900).allMatch(_ -> bounded.next() && open.next()))
                    .isTrue();
            assertThat(bounded instanceof FileScan scan && scan.readsFiles())
                    .isNotEqualTo(bypasses);
            assertThat(open.usesCApi()).isNotEqualTo(bypasses);
        }
        assertThat(store.recomputeDigest(true)).isEqualTo(store.digest());
    }
}
