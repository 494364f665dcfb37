package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.ThreadOwner;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/// A cursor over RocksDB, for one thread. It counts as a user of its reader's lifetime until it is
/// closed.
final class RocksCursor implements ByteCursor {

    private static final int NEARBY_SKIPS_MAX = 32;

    /// A long scan reads this much of a file at a time.
    private static final long READAHEAD_BYTES = 256 << 10;

    /// After so many steps a scan prepares [IteratorBytes], which a short scan would not repay.
    private static final int LONG_SCAN_STEPS = Thresholds.of(64, 2);

    private final RocksReader reader;
    private final ColumnFamily family;
    private final Range range;
    private final boolean descending;
    private final boolean mayGiveUp;

    /// The iterator's bound, which keeps RocksDB from scanning tombstones beyond the range. Null if
    /// the range is open at that end.
    private final @Nullable Slice bound;

    private final @Nullable ReadOptions ownOptions;
    private final RocksIterator iterator;
    private State state;
    private int steps;
    private @Nullable IteratorBytes bytes;

    /// Whether closing leaves the reader's lifetime.
    private boolean isUser = true;

    private boolean hasGivenUp;

    /// The caller has entered the reader's lifetime.
    ///
    /// @param bypassesCache whether blocks read from disk should stay out of the cache
    RocksCursor(
            RocksReader reader,
            ColumnFamily family,
            byte[] from,
            byte @Nullable [] to,
            boolean descending,
            boolean bypassesCache) {
        this(
                reader,
                family,
                new Range(from, to),
                descending,
                bypassesCache ? Source.UNCACHED : Source.ALL,
                0);
    }

    /// Opens a cursor over [ColumnFamily#CURRENT] for a caller that stays in the reader's lifetime.
    ///
    /// @param skipsMax how many tombstones and hidden versions one step may pass before the cursor
    ///   gives up; 0 for no limit
    static RocksCursor borrowing(
            RocksReader reader, byte[] from, byte[] to, boolean descending, int skipsMax) {
        var cursor =
                new RocksCursor(
                        reader,
                        ColumnFamily.CURRENT,
                        new Range(from, to),
                        descending,
                        Source.ALL,
                        skipsMax);
        cursor.isUser = false;
        return cursor;
    }

    /// Opens an ascending cursor over the memtables of [ColumnFamily#CURRENT] alone, for a caller
    /// that stays in the reader's lifetime.
    static RocksCursor ofMemtables(RocksReader reader, byte[] from, byte[] to) {
        var cursor =
                new RocksCursor(
                        reader,
                        ColumnFamily.CURRENT,
                        new Range(from, to),
                        false,
                        Source.MEMTABLES,
                        0);
        cursor.isUser = false;
        return cursor;
    }

    /// Opens the cursor of [ByteReader#scanNearby]. The caller has entered the reader's lifetime.
    static RocksCursor nearby(RocksReader reader, byte[] from) {
        return new RocksCursor(
                reader,
                ColumnFamily.CURRENT,
                new Range(from, null),
                false,
                Source.ALL,
                NEARBY_SKIPS_MAX);
    }

    /// Opens the cursor of [ByteReader#scanWithReadahead]. The caller has entered the reader's
    /// lifetime.
    static RocksCursor withReadahead(
            RocksReader reader, ColumnFamily family, byte[] from, byte @Nullable [] to) {
        return new RocksCursor(reader, family, new Range(from, to), false, Source.READAHEAD, 0);
    }

    private RocksCursor(
            RocksReader reader,
            ColumnFamily family,
            Range range,
            boolean descending,
            Source source,
            int skipsMax) {
        this.reader = reader;
        this.family = family;
        this.range = range;
        this.descending = descending;
        mayGiveUp = skipsMax > 0;
        var end = descending ? range.from : range.to;
        bound = end == null || end.length == 0 ? null : new Slice(end);
        ownOptions =
                bound == null && source == Source.ALL && skipsMax == 0 ? null : ownOptions(source);
        if (ownOptions != null && skipsMax > 0) {
            ownOptions.setMaxSkippableInternalKeys(skipsMax);
        }
        var options = ownOptions == null ? reader.options() : ownOptions;
        var database = reader.database();
        iterator = database.rocks.newIterator(database.handle(family), options);
        state = range.isEmpty() ? State.END : State.BEFORE;
    }

    @Override
    public boolean next() {
        switch (state) {
            case BEFORE -> start();
            case AT -> step();
            case END -> {
                return false;
            }
            case CLOSED -> throw new IllegalStateException("the cursor is closed");
        }
        if (iterator.isValid()) {
            state = State.AT;
            return true;
        }
        state = State.END;
        // An iterator also becomes invalid on a read error.
        try {
            iterator.status();
        } catch (RocksDBException e) {
            hasGivenUp =
                    mayGiveUp
                            && e.getStatus() != null
                            && e.getStatus().getCode() == Status.Code.Incomplete;
            if (!hasGivenUp) {
                throw RocksDatabase.failure("cannot read " + family, e);
            }
        }
        return false;
    }

    boolean usesCApi() {
        return bytes != null;
    }

    /// Returns whether [#next] returned false because of too many tombstones.
    boolean hasGivenUp() {
        return hasGivenUp;
    }

    @Override
    public byte[] key() {
        checkAtEntry();
        return bytes == null ? iterator.key() : bytes.key();
    }

    @Override
    public byte[] value() {
        checkAtEntry();
        return bytes == null ? iterator.value() : bytes.value();
    }

    @Override
    public void close() {
        if (state == State.CLOSED) {
            return;
        }
        state = State.CLOSED;
        iterator.close();
        if (ownOptions != null) {
            ownOptions.close();
        }
        if (bound != null) {
            bound.close();
        }
        if (isUser) {
            reader.lifetime().leave();
        }
    }

    private void start() {
        if (!descending) {
            iterator.seek(range.from);
        } else if (range.to == null) {
            iterator.seekToLast();
        } else {
            iterator.seekForPrev(range.to);
            if (iterator.isValid() && Arrays.equals(iterator.key(), range.to)) {
                iterator.prev();
            }
        }
    }

    private void step() {
        ThreadOwner.check();
        if (bytes == null && ++steps == LONG_SCAN_STEPS && !reader.bypassesCaches()) {
            bytes = new IteratorBytes(iterator);
            // Nobody reads RocksDB's counters of this thread, which cost a tenth of a step.
            reader.database().rocks.setPerfLevel(PerfLevel.DISABLE);
        }
        if (descending) {
            iterator.prev();
        } else {
            iterator.next();
        }
    }

    private void checkAtEntry() {
        if (state != State.AT) {
            throw new IllegalStateException("the cursor is not at an entry");
        }
    }

    private ReadOptions ownOptions(Source source) {
        var options = new ReadOptions().setFillCache(source != Source.UNCACHED);
        if (source == Source.READAHEAD || source == Source.UNCACHED) {
            options.setReadaheadSize(READAHEAD_BYTES);
        } else if (source == Source.MEMTABLES) {
            options.setReadTier(ReadTier.MEMTABLE_TIER);
        }
        if (bound != null && descending) {
            options.setIterateLowerBound(bound);
        } else if (bound != null) {
            options.setIterateUpperBound(bound);
        }
        var snapshot = reader.snapshot();
        return snapshot == null ? options : options.setSnapshot(snapshot);
    }

    private enum Source {
        ALL,

        /// All rows, for a long scan.
        READAHEAD,

        /// Like [#READAHEAD], but blocks from the disk stay out of the cache.
        UNCACHED,
        MEMTABLES
    }

    private enum State {
        BEFORE,
        AT,
        END,
        CLOSED
    }

    /// The bounds of a scan, as private copies. A null `to` means no upper bound.
    private record Range(byte[] from, byte @Nullable [] to) {
        Range {
            from = from.clone();
            to = to == null ? null : to.clone();
        }

        boolean isEmpty() {
            return to != null && Arrays.compareUnsigned(from, to) >= 0;
        }
    }
}
