package dev.mainstay.statemachine.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Holder;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/// Reads RocksDB's newest state or a snapshot. Thread-safe.
///
/// @param lifetime the lifetime of the database or of the snapshot
/// @param options the read options, which select the snapshot
/// @param snapshot null for the newest state
record RocksReader(
        RocksDatabase database,
        NativeLifetime lifetime,
        ReadOptions options,
        @Nullable Snapshot snapshot)
        implements ByteReader {

    /// Ranges up to this size stay in the cache when they are counted, as Kubernetes does
    /// repeatedly.
    private static final long CACHED_BYTES_MAX = 4 << 20;

    /// No log entry may overwrite or delete more than this.
    private static final long AHEAD_BYTES_MAX = 64 << 20;

    @Override
    public boolean bypassesCaches() {
        return database.bypassesCaches();
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        return get(family, key, snapshot == null ? database.pointCache.batches() : 0);
    }

    /// @param batches how many batches this reader sees at least; see [PointCache#batches]
    byte @Nullable [] get(ColumnFamily family, byte[] key, long batches) {
        lifetime.enter();
        try {
            if (!isCached(family)) {
                return read(family, key);
            }
            if (database.lastKeys.isAbsent(key, batches)) {
                return null;
            }
            var page = pageOf(key);
            var rows = page == null ? null : page.rowsToRead();
            if (page != null && rows != null) {
                var change = page.changes.find(key);
                if (change == null) {
                    return rows.get(key);
                }
                if (change.batch() <= batches) {
                    return change.copyOfValue();
                }
            }
            var found = database.pointCache.get(key, batches, _ -> readUncached(key, batches));
            return Objects.requireNonNull(found).value();
        } finally {
            lifetime.leave();
        }
    }

    private boolean isCached(ColumnFamily family) {
        return family == ColumnFamily.CURRENT && !bypassesCaches();
    }

    private Peeked readUncached(byte[] key, long batches) {
        var value = read(ColumnFamily.CURRENT, key);
        if (value != null) {
            PageLoader.sample(this, batches, key, value);
        }
        return new Peeked(value);
    }

    /// Reads from RocksDB. The caller is in the reader's lifetime.
    byte @Nullable [] read(ColumnFamily family, byte[] key) {
        long begun = System.nanoTime();
        try {
            return database.rocks.get(database.handle(family), options, key);
        } catch (RocksDBException e) {
            throw RocksDatabase.failure("cannot read " + family, e);
        } finally {
            database.waits.add(System.nanoTime() - begun);
        }
    }

    private RowCache.@Nullable Page pageOf(byte[] key) {
        if (snapshot == null) {

            return database.rowCache.hintedPageOf(key);
        }
        var page = database.rowCache.pageOfAndHint(key);
        return page != null && page.since <= snapshot.getSequenceNumber() ? page : null;
    }

    /// Returns whether recent reads have often waited for the disk.
    boolean isWaitingForDisk() {
        return database.waits.areFrequent();
    }

    @Override
    public @Nullable Peeked peek(ColumnFamily family, byte[] key) {
        lifetime.enter();
        try {
            var cache = database.pointCache;
            if (!isCached(family) || snapshot != null) {
                return readFromMemory(family, key);
            }
            long batches = cache.batches();
            return database.lastKeys.isAbsent(key, batches)
                    ? new Peeked(null)
                    : cache.get(key, batches, _ -> readFromMemory(family, key));
        } finally {
            lifetime.leave();
        }
    }

    /// Uses `keyMayExist`, because a cache-only `get` throws for each key that is not cached.
    private @Nullable Peeked readFromMemory(ColumnFamily family, byte[] key) {
        var found = new Holder<byte[]>();
        if (!database.rocks.keyMayExist(database.handle(family), options, key, found)) {
            return new Peeked(null);
        }
        var value = found.getValue();
        // RocksDB also returns an empty value when it has not loaded the value.
        return value == null || value.length == 0 ? null : new Peeked(value);
    }

    @Override
    public @Nullable List<byte[]> peekKeys(ColumnFamily family, Span span, long bytesMax) {
        var found = new ArrayList<byte[]>();
        long bytes = 0;
        lifetime.enter();
        try (var inMemory = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);
                var end = new Slice(span.to() == null ? new byte[0] : span.to())) {
            if (span.to() != null) {
                inMemory.setIterateUpperBound(end);
            }
            if (snapshot != null) {
                inMemory.setSnapshot(snapshot);
            }
            try (var entries = database.rocks.newIterator(database.handle(family), inMemory)) {
                entries.seek(span.from());
                while (bytes < bytesMax && entries.isValid()) {
                    found.add(entries.key());
                    bytes += entries.key().length;
                    entries.next();
                }
                entries.status();
            }
            return found;
        } catch (RocksDBException e) {
            var status = e.getStatus();
            if (status != null && status.getCode() == Status.Code.Incomplete) {
                return null;
            }
            throw RocksDatabase.failure("cannot read " + family, e);
        } finally {
            lifetime.leave();
        }
    }

    /// Copies nothing to the heap, since many threads may load large values at once.
    @Override
    public int load(ColumnFamily family, byte[] key) {
        lifetime.enter();
        try {
            var page = isCached(family) ? pageOf(key) : null;
            return page != null && page.rows() != null
                    ? 0
                    : Math.max(
                            0,
                            database.rocks.get(database.handle(family), options, key, new byte[0]));
        } catch (RocksDBException e) {
            throw RocksDatabase.failure("cannot read " + family, e);
        } finally {
            lifetime.leave();
        }
    }

    @Override
    public void readAhead(ColumnFamily family, Span span) {
        long bytes = 0;
        try (var entries = openOnce(family, span)) {
            while (bytes < AHEAD_BYTES_MAX && entries.next()) {
                bytes += entries.key().length + entries.value().length;
            }
        }
    }

    @Override
    public ByteCursor scan(
            ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
        return scan(family, from, to, descending, 0);
    }

    /// @param batches how many batches this reader sees at least; see [PointCache#batches]
    ByteCursor scan(
            ColumnFamily family,
            byte[] from,
            byte @Nullable [] to,
            boolean descending,
            long batches) {
        lifetime.enter();
        if (snapshot == null || !isCached(family) || to == null) {
            return new RocksCursor(this, family, from, to, descending, false);
        }
        long sequence = snapshot.getSequenceNumber();
        return descending
                ? new SkippingCursor(this, sequence, from, to, true, lifetime::leave)
                : new FileScan(this, sequence, batches, from, to);
    }

    @Override
    public ByteCursor scanOnce(ColumnFamily family, byte[] from, byte[] to) {
        lifetime.enter();
        return new RocksCursor(this, family, from, to, false, true);
    }

    @Override
    public ByteCursor scanWithReadahead(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        lifetime.enter();
        return RocksCursor.withReadahead(this, family, from, to);
    }

    @Override
    public ByteCursor scanNearby(byte[] from) {
        lifetime.enter();
        return RocksCursor.nearby(this, from);
    }

    /// Opens a cursor that bypasses the cache if the span is large.
    private RocksCursor openOnce(ColumnFamily family, Span span) {
        var to = span.to();
        boolean isLarge = to == null || database.sizeOf(family, span.from(), to) > CACHED_BYTES_MAX;
        lifetime.enter();
        return new RocksCursor(this, family, span.from(), to, false, isLarge);
    }

    @Override
    public long count(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        try (var entries = openOnce(family, new Span(from, to))) {
            long count = 0;
            while (entries.next()) {
                count++;
            }
            return count;
        }
    }
}
