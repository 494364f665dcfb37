package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A cursor over the stored records as of a past revision. It merges the keys of `current` with
/// those of `ended_key`, which lists every key deleted since. Belongs to one thread.
///
/// Neither cursor runs ahead of the other by more than one key, so a reader that stops early pays
/// only for the keys that it has passed.
final class HistoricalScan implements ByteCursor {

    /// After so many rows of one key in `ended_key`, a seek is cheaper than further steps.
    private static final int STEPS_MAX = Thresholds.of(64, 2);

    private final StateReader reader;
    private final KeyRange range;
    private final ByteCursor newest;
    private final long revision;
    private final boolean descending;
    private final Runnable check;
    private ByteCursor indexed;

    /// The key at which each cursor stands and which was not yet consumed; null at its end.
    private @Nullable Key newestKey;

    private @Nullable Key indexedKey;
    private boolean hasBegun;
    private Key key = Key.copyOf();
    private byte[] record = {};

    /// @param check runs for each stored row, and may throw to end a long search
    HistoricalScan(
            StateReader reader, KeyRange range, long revision, boolean descending, Runnable check) {
        this.reader = reader;
        this.range = range;
        this.revision = revision;
        this.descending = descending;
        this.check = check;
        var to = range.to();
        newest =
                reader.rows()
                        .scan(
                                ColumnFamily.CURRENT,
                                range.from().bytes(),
                                to == null ? null : to.bytes(),
                                descending);
        try {
            indexed = scanIndexed(VersionRecords.escape(range.from()), to);
        } catch (RuntimeException e) {
            newest.close();
            throw e;
        }
    }

    private ByteCursor scanIndexed(byte[] from, @Nullable Key to) {
        var end = to == null ? null : VersionRecords.escape(to);
        return reader.rows().scan(ColumnFamily.ENDED_KEY, from, end, descending);
    }

    @Override
    public boolean next() {
        if (!hasBegun) {
            hasBegun = true;
            advanceNewest();
            advanceIndexed();
        }
        while (newestKey != null || indexedKey != null) {
            check.run();
            var row = nextKey();
            var found = reader.olderRecord(row, key, revision);
            if (found != null) {
                record = found;
                return true;
            }
        }
        return false;
    }

    /// Moves to the next key of either cursor, and returns the record at which the search for its
    /// past version begins.
    private byte @Nullable [] nextKey() {
        boolean isNewestFirst =
                indexedKey == null || (newestKey != null && isFirst(newestKey, indexedKey));
        key = Objects.requireNonNull(isNewestFirst ? newestKey : indexedKey);
        long end = isNewestFirst ? 0 : consumeIndexed();
        byte[] row = null;
        if (key.equals(newestKey)) {
            row = end == 0 ? newest.value() : null;
            advanceNewest();
        }
        return end == 0 ? row : reader.endedRow(end, key);
    }

    private boolean isFirst(Key one, Key other) {
        int order = one.compareTo(other);
        return descending ? order > 0 : order < 0;
    }

    /// Moves past the rows that `ended_key` has for `key`. Returns their earliest end after
    /// `revision`, or 0.
    private long consumeIndexed() {
        long first = 0;
        for (int steps = 0; key.equals(indexedKey); steps++) {
            if (steps == STEPS_MAX) {
                seekPastKey();
                return reader.firstIndexedEnd(key, revision);
            }
            check.run();
            long end = VersionRecords.endOf(indexed.key());
            if (end > revision && (first == 0 || end < first)) {
                first = end;
            }
            advanceIndexed();
        }
        return first;
    }

    private void seekPastKey() {
        var passed = indexed;
        indexed =
                descending
                        ? scanIndexed(VersionRecords.escape(range.from()), key)
                        : scanIndexed(VersionRecords.endedKey(key, Long.MAX_VALUE), range.to());
        passed.close();
        advanceIndexed();
    }

    private void advanceNewest() {
        newestKey = newest.next() ? Key.wrap(newest.key()) : null;
    }

    private void advanceIndexed() {
        indexedKey = indexed.next() ? VersionRecords.unescape(indexed.key()) : null;
    }

    @Override
    public byte[] key() {
        return key.bytes();
    }

    @Override
    public byte[] value() {
        return record;
    }

    @Override
    public void close() {
        try (newest) {
            indexed.close();
        }
    }
}
