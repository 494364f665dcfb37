package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.mvcc.ReadView.Visitor;
import dev.mainstay.statemachine.storage.ByteCursor;
import org.jspecify.annotations.Nullable;

/// Scans keys as of a past revision. It merges the keys of `current` with those of `ended_key`,
/// which lists every key deleted since.
final class HistoricalScan {

    private final StateReader reader;
    private final ByteCursor newest;
    private final ByteCursor indexed;
    private final long revision;
    private final boolean descending;

    /// Whether the cursor over `ended_key` is at a row that was not yet consumed.
    private boolean hasIndexed;

    HistoricalScan(
            StateReader reader,
            ByteCursor newest,
            ByteCursor indexed,
            long revision,
            boolean descending) {
        this.reader = reader;
        this.newest = newest;
        this.indexed = indexed;
        this.revision = revision;
        this.descending = descending;
    }

    void run(Visitor visitor) {
        hasIndexed = indexed.next();
        var ended = nextEnded();
        boolean wantsMore = true;
        while (wantsMore && newest.next()) {
            var key = Key.wrap(newest.key());
            while (wantsMore && ended != null && isFirst(ended.key, key)) {
                wantsMore = visit(visitor, ended);
                ended = nextEnded();
            }
            if (wantsMore && ended != null && ended.key.equals(key)) {
                wantsMore = visit(visitor, ended);
                ended = nextEnded();
            } else if (wantsMore) {
                wantsMore = visit(visitor, key, newest.value());
            }
        }
        while (wantsMore && ended != null) {
            wantsMore = visit(visitor, ended);
            ended = nextEnded();
        }
    }

    private boolean visit(Visitor visitor, Ended ended) {
        return visit(visitor, ended.key, reader.endedRow(ended.end, ended.key));
    }

    private boolean visit(Visitor visitor, Key key, byte @Nullable [] row) {
        var version = reader.older(row, key, revision);
        return version == null || visitor.visit(key, version);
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
            var row = indexed.key();
            long end = VersionRecords.endOf(row);
            if (end > revision) {
                var key = VersionRecords.unescape(row);
                if (found == null) {
                    found = new Ended(key, end);
                } else if (!found.key.equals(key)) {
                    return found;
                } else if (end < found.end) {
                    found = new Ended(key, end);
                }
            }
            hasIndexed = indexed.next();
        }
        return found;
    }

    private record Ended(Key key, long end) {}
}
