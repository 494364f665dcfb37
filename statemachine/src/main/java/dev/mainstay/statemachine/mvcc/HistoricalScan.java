package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A cursor over the stored records as of a past revision. It merges the keys of `current` with
/// those of `ended_key`, which lists every key deleted since. Belongs to one thread.
final class HistoricalScan implements ByteCursor {

    private record Ended(Key key, long end) {}

    private final StateReader reader;
    private final ByteCursor newest;
    private final ByteCursor indexed;
    private final long revision;
    private final boolean descending;
    private final Runnable check;

    /// Whether each cursor is at a row that was not yet consumed.
    private boolean hasNewest;

    private boolean hasIndexed;
    private boolean hasBegun;
    private @Nullable Ended ended;
    private Key key = Key.copyOf();
    private byte[] record = {};

    /// @param check runs for each stored row, and may throw to end a long search
    HistoricalScan(
            StateReader reader, KeyRange range, long revision, boolean descending, Runnable check) {
        this.reader = reader;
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
            indexed =
                    reader.rows()
                            .scan(
                                    ColumnFamily.ENDED_KEY,
                                    VersionRecords.escape(range.from()),
                                    to == null ? null : VersionRecords.escape(to),
                                    descending);
        } catch (RuntimeException e) {
            newest.close();
            throw e;
        }
    }

    @Override
    public boolean next() {
        if (!hasBegun) {
            hasBegun = true;
            hasNewest = newest.next();
            hasIndexed = indexed.next();
            ended = nextEnded();
        }
        while (hasNewest || ended != null) {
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
        var current = hasNewest ? Key.wrap(newest.key()) : null;
        var first = ended;
        if (first == null || (current != null && isFirst(current, first.key))) {
            key = Objects.requireNonNull(current);
            var row = newest.value();
            hasNewest = newest.next();
            return row;
        }
        key = first.key;
        if (key.equals(current)) {
            hasNewest = newest.next();
        }
        ended = nextEnded();
        return reader.endedRow(first.end, key);
    }

    private boolean isFirst(Key one, Key other) {
        int order = one.compareTo(other);
        return descending ? order > 0 : order < 0;
    }

    /// Returns the next key that `ended_key` lists with an end after `revision`, with the earliest
    /// such end.
    private @Nullable Ended nextEnded() {
        Ended found = null;
        while (hasIndexed) {
            check.run();
            var row = indexed.key();
            long end = VersionRecords.endOf(row);
            if (end > revision) {
                var listed = VersionRecords.unescape(row);
                if (found != null && !found.key.equals(listed)) {
                    return found;
                }
                if (found == null || end < found.end) {
                    found = new Ended(listed, end);
                }
            }
            hasIndexed = indexed.next();
        }
        return found;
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
