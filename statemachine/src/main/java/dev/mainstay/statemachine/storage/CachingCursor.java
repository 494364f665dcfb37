package dev.mainstay.statemachine.storage;

import org.jspecify.annotations.Nullable;

/// An ascending cursor over a snapshot of [ColumnFamily#CURRENT] that reads the pages of the
/// [RowCache], and the rest from RocksDB. Belongs to one thread, which stays in its reader's
/// lifetime.
final class CachingCursor implements ByteCursor {
    private static final byte[] NOTHING = {};

    private final RocksReader reader;
    private final RowCache cache;
    private final long sequence;
    private final long batches;
    private final byte[] to;

    /// The end of the part that is being read, where the next part begins.
    private byte[] partEnd;

    /// The page that is being read. Its wanted rows end at `rowEnd`, and its wanted changes that
    /// are left lie between `change` and `changeEnd`.
    private @Nullable PackedRows pageRows;

    private int rowEnd;
    private PageChanges changes = PageChanges.NONE;
    private int change;
    private int changeEnd;

    /// The same as `pageRows` while the cursor is at `row`, in a run of unchanged rows up to
    /// `runEnd`. Otherwise null, and `row` is the next row to look at.
    private @Nullable PackedRows packed;

    private int row;
    private int runEnd;

    /// The cursor of any other part.
    private @Nullable ByteCursor stored;

    /// The current row, unless it is packed.

    private byte[] key = NOTHING;

    private byte @Nullable [] value;

    /// Whether the part lies between pages.
    private boolean isUncached;

    /// The weight of the part's rows so far, and of the last of them.
    private long bytes;

    private int lastBytes;
    private long storedRows;
    private boolean isClosed;

    /// @param to must not change afterwards
    /// @param sequence the sequence number of the reader's snapshot
    /// @param batches how many batches that snapshot includes at least
    CachingCursor(RocksReader reader, long sequence, long batches, byte[] from, byte[] to) {
        this.batches = batches;
        this.reader = reader;
        this.sequence = sequence;
        this.to = to;
        cache = reader.database().rowCache;
        partEnd = from.clone();
    }

    @Override
    public boolean next() {
        return (packed != null && ++row < runEnd) || nextOutsideRun();
    }

    private boolean nextOutsideRun() {
        if (isClosed) {
            throw new IllegalStateException("the cursor is closed");
        }
        while (true) {
            packed = null;
            value = null;
            if (pageRows != null && nextInPage(pageRows)) {
                return true;
            }
            pageRows = null;
            if (stored != null) {
                if (stored.next()) {
                    take(stored.key(), stored.value());
                    return true;
                }
                finishStored(stored);
            }
            if (!RowCache.isBefore(partEnd, to)) {
                return false;
            }
            openPart(partEnd);
        }
    }

    /// Moves to the next run of unchanged rows, or to the next changed row.
    private boolean nextInPage(PackedRows rows) {
        for (; change < changeEnd; change++) {
            var next = changes.get(change);
            int order = row < rowEnd ? rows.compare(row, next.key()) : 1;
            if (order < 0) {
                runEnd = rows.ceiling(next.key());
                packed = rows;
                return true;
            }
            row += order == 0 ? 1 : 0;
            value =
                    next.batch() <= batches
                            ? next.copyOfValue()
                            : reader.read(ColumnFamily.CURRENT, next.key());
            if (value != null) {
                key = next.key().clone();
                change++;
                return true;
            }
        }
        runEnd = rowEnd;
        packed = row < rowEnd ? rows : null;
        return packed != null;
    }

    private void openPart(byte[] from) {
        bytes = 0;
        lastBytes = 0;
        var page = cache.pageOf(from);
        isUncached = page == null;
        if (page == null) {
            partEnd = cache.nextPageOr(from, to);
        } else {
            boolean isLast = RowCache.isBefore(to, page.to);
            boolean isFirst = RowCache.isBefore(page.from, from);
            partEnd = isLast ? to : page.to;
            var rows = page.since <= sequence ? page.rowsToRead() : null;
            if (rows != null) {
                pageRows = rows;
                row = isFirst ? rows.ceiling(from) : 0;
                rowEnd = isLast ? rows.ceiling(to) : rows.size();
                changes = page.changes;
                change = changes.ceiling(from);
                changeEnd = changes.ceiling(to);
                return;
            }
        }
        stored = new SkippingCursor(reader, sequence, from, partEnd, false, () -> {});
    }

    private void take(byte[] newKey, byte[] newValue) {
        key = newKey;
        value = newValue;
        storedRows++;
        lastBytes = PackedRows.weight(newKey, newValue);
        bytes += lastBytes;
    }

    private void finishStored(ByteCursor finished) {
        finished.close();
        stored = null;
        if (isUncached && lastBytes > 0) {
            PageLoader.sampleScan(reader, batches, key, lastBytes, bytes);
        }
    }

    /// Returns how many rows have come from RocksDB.
    long storedRows() {
        return storedRows;
    }

    @Override
    public byte[] key() {
        if (packed != null) {
            return packed.key(row);
        }
        storedValue();
        return key;
    }

    @Override
    public byte[] value() {
        return packed != null ? packed.value(row) : storedValue();
    }

    @Override
    public byte[] sharedBytes() {
        return packed != null ? packed.bytes() : storedValue();
    }

    @Override
    public int sharedOffset() {
        return packed != null ? packed.valueOffset(row) : 0;
    }

    private byte[] storedValue() {
        if (value == null) {
            throw new IllegalStateException("the cursor is not at an entry");
        }
        return value;
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            packed = null;
            value = null;
            if (stored != null) {
                stored.close();
            }
        }
    }
}
