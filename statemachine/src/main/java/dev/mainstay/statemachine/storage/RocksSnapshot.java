package dev.mainstay.statemachine.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;

/// A RocksDB snapshot, which keeps the database open. Thread-safe.
final class RocksSnapshot implements ByteSnapshot {

    private final NativeLifetime lifetime;
    private final RocksReader reader;

    /// See [PointCache#batches].
    private final long batches;

    /// The caller has entered the database's lifetime, which the snapshot leaves at its end.
    ///
    /// @param afterEnd runs when the snapshot is freed
    RocksSnapshot(RocksDatabase database, Runnable afterEnd) {
        batches = database.pointCache.batches();
        var snapshot = database.rocks.getSnapshot();
        var options = new ReadOptions().setSnapshot(snapshot);
        lifetime =
                new NativeLifetime(
                        "snapshot",
                        () -> {
                            options.close();
                            database.rocks.releaseSnapshot(snapshot);
                            snapshot.close();
                            afterEnd.run();
                            database.lifetime.leave();
                        });
        reader = new RocksReader(database, lifetime, options, snapshot);
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        return reader.get(family, key, batches);
    }

    @Override
    public @Nullable Peeked peek(ColumnFamily family, byte[] key) {
        return reader.peek(family, key);
    }

    @Override
    public @Nullable List<byte[]> peekKeys(ColumnFamily family, Span span, long bytesMax) {
        return reader.peekKeys(family, span, bytesMax);
    }

    @Override
    public long count(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        return reader.count(family, from, to);
    }

    @Override
    public ByteCursor scan(
            ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
        return reader.scan(family, from, to, descending, batches);
    }

    @Override
    public void close() {
        lifetime.close();
    }
}
