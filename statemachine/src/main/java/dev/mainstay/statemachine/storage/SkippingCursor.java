package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.storage.EmptyRanges.Range;
import dev.mainstay.statemachine.tuning.Thresholds;
import org.jspecify.annotations.Nullable;

/// A cursor over a snapshot of [ColumnFamily#CURRENT] that jumps over [EmptyRanges], and finds new
/// ones. It scans each part between two gaps with a [RocksCursor] of its own, which gives up at a
/// long run of tombstones. Belongs to one thread.
final class SkippingCursor implements ByteCursor {
    /// So many tombstones and hidden versions in a row are worth a gap.
    private static final int SKIPS_MAX = Thresholds.of(64, 4);

    /// Fewer are not: a gap costs each scan another iterator.
    private static final int SKIPS_MIN = Thresholds.of(32, 2);

    /// The most gaps that one scan looks for. Where rows and tombstones alternate, the rest waits
    /// for later scans or for compaction.
    private static final int SEARCHES_MAX = 16;

    /// So many empty parts in a row are worth closing.
    private static final int EMPTY_PARTS_MAX = 3;

    private final RocksReader reader;
    private final EmptyRanges gaps;
    private final long sequence;
    private final boolean descending;
    private final Runnable onClose;

    /// The keys that are left, apart from those of `part` up to `key`.
    private Range rest;

    private Range part;
    private @Nullable RocksCursor cursor;

    /// The key that `cursor` returned last.
    private byte @Nullable [] key;

    /// Whether `cursor` must step over a run of tombstones of any length.
    private boolean isInLongRun;

    private int searches;
    private int emptyParts;
    private boolean isClosed;

    /// The caller stays in the reader's lifetime until `onClose` runs.
    ///
    /// @param sequence the sequence number of the reader's snapshot
    SkippingCursor(
            RocksReader reader,
            long sequence,
            byte[] from,
            byte[] to,
            boolean descending,
            Runnable onClose) {
        this.onClose = onClose;
        this.reader = reader;
        this.sequence = sequence;
        this.descending = descending;
        gaps = reader.database().emptyRanges;
        rest = new Range(from.clone(), to.clone());
        part = rest;
    }

    @Override
    public boolean next() {
        if (isClosed) {
            throw new IllegalStateException("the cursor is closed");
        }
        if (isInLongRun && key != null) {
            isInLongRun = false;
            closePart();
        }
        while (true) {
            var current = cursor != null ? cursor : openPart();
            if (current == null) {
                return false;
            }
            if (current.next()) {
                key = current.key();
                emptyParts = 0;
                return true;
            }
            if (current.hasGivenUp()) {
                closePart();
                search(rest, true);
                isInLongRun = true;
            } else {
                finishPart();
            }
        }
    }

    private @Nullable RocksCursor openPart() {
        part = gaps.firstPart(rest, descending, sequence);
        if (!part.isEmpty()) {
            cursor = open(reader, part, isInLongRun || searches >= SEARCHES_MAX ? 0 : SKIPS_MAX);
        }
        return cursor;
    }

    private RocksCursor open(RocksReader source, Range range, int skipsMax) {
        return RocksCursor.borrowing(source, range.from(), range.to(), descending, skipsMax);
    }

    /// Closes the cursor of the current part; the scan goes on after its last row.
    private void closePart() {
        if (key != null) {
            rest =
                    descending
                            ? new Range(rest.from(), key)
                            : new Range(EmptyRanges.successor(key), rest.to());
            key = null;
        }
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }

    private void finishPart() {
        boolean wasEmpty = key == null;
        closePart();
        rest = descending ? new Range(rest.from(), part.from()) : new Range(part.to(), rest.to());
        isInLongRun = false;
        if (wasEmpty && ++emptyParts >= EMPTY_PARTS_MAX && searches < SEARCHES_MAX) {
            search(part, false);
        }
    }

    /// Records the gap with which a range begins in the newest state.
    ///
    /// @param mustBeLong whether the gap needs many tombstones. The scan may have given up at rows
    ///   that are only too new for its snapshot
    private void search(Range range, boolean mustBeLong) {
        searches++;
        var claim = gaps.claim(range, descending);
        if (claim == null) {
            return;
        }
        var database = reader.database();
        var newest = new RocksReader(database, reader.lifetime(), database.newest, null);
        Range empty = null;
        long since = 0;
        try {
            if (!mustBeLong || beginsWithTombstones(newest, claim.range())) {
                try (var rows = open(newest, claim.range(), 0)) {
                    since = database.rocks.getLatestSequenceNumber();
                    empty = rows.next() ? before(claim.range(), rows.key()) : claim.range();
                }
            }
        } finally {
            gaps.resolve(claim, empty, since);
        }
    }

    private boolean beginsWithTombstones(RocksReader newest, Range range) {
        try (var rows = open(newest, range, SKIPS_MIN)) {
            return !rows.next() && rows.hasGivenUp();
        }
    }

    /// Returns the part of a range that the scan passes before it reaches `row`.
    private Range before(Range range, byte[] row) {
        return descending
                ? new Range(EmptyRanges.successor(row), range.to())
                : new Range(range.from(), row);
    }

    @Override
    public byte[] key() {
        if (key == null) {
            throw new IllegalStateException("the cursor is not at an entry");
        }
        return key.clone();
    }

    @Override
    public byte[] value() {
        if (cursor == null) {
            throw new IllegalStateException("the cursor is not at an entry");
        }
        return cursor.value();
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            closePart();
            onClose.run();
        }
    }
}
