package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.storage.RowCache.Page;
import org.jspecify.annotations.Nullable;

/// An ascending cursor over a snapshot of [ColumnFamily#CURRENT] that reads the filled pages of the
/// [RowCache], and the rest from RocksDB. It fills empty pages as it passes them, and reserves new
/// ones once it has read enough to count as a long scan. Belongs to one thread, and is a user of
/// its reader's lifetime.
final class CachingCursor implements ByteCursor {
    private static final byte[] NOTHING = {};

    private final RocksReader reader;
    private final RowCache cache;
    private final long sequence;
    private final long batches;
    private final byte[] to;

    /// The end of the part that is being read, where the next part begins.
    private byte[] partEnd;

    /// The filled page that is being read. Its wanted rows end at `rowEnd`, and its wanted changes
    /// that are left lie between `change` and `changeEnd`.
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

    /// The empty page that is being filled.
    private @Nullable Page filling;

    private PackedRows.@Nullable Builder builder;

    /// Where the next page to reserve begins, if the part lies between pages.
    private byte @Nullable [] unreserved;

    /// The weight of the rows since the start of `filling` or since `unreserved`.
    private long bytes;

    /// The weight of the last row of the part, or 0.
    private int lastBytes;

    private boolean isLong;
    private boolean isClosed;

    /// The caller has entered the reader's lifetime.
    ///
    /// @param sequence the sequence number of the reader's snapshot
    /// @param batches how many batches that snapshot includes at least
    CachingCursor(RocksReader reader, long sequence, long batches, byte[] from, byte[] to) {
        this.batches = batches;
        this.reader = reader;
        this.sequence = sequence;
        this.to = to.clone();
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
        var page = cache.pageToScan(from);
        if (page == null) {
            unreserved = from;
            partEnd = cache.nextPageOr(from, to);
        } else {
            boolean isLast = RowCache.isBefore(to, page.to);
            boolean isFirst = RowCache.isBefore(page.from, from);
            partEnd = isLast ? to : page.to;
            isLong |= !isFirst && !isLast;

            var rows = page.since <= sequence ? page.rows() : null;
            if (rows != null) {
                pageRows = rows;
                row = isFirst ? rows.ceiling(from) : 0;
                rowEnd = isLast ? rows.ceiling(to) : rows.size();
                changes = page.changes;
                change = changes.ceiling(from);
                changeEnd = changes.ceiling(to);
                return;
            }
            filling = page.since <= sequence && !isFirst && !isLast ? page : null;
            if (filling != null) {
                builder = builder == null ? new PackedRows.Builder() : builder;
                builder.clear();
            }
        }
        stored = new SkippingCursor(reader, sequence, from, partEnd, false, () -> {});
    }

    private void take(byte[] newKey, byte[] newValue) {
        key = newKey;
        value = newValue;
        if (unreserved != null && bytes >= RowCache.PAGE_BYTES) {
            var end = newKey.clone();
            cache.reserve(unreserved, end, bytes);
            unreserved = end;
            bytes = 0;
            isLong = true;
        } else if (filling != null && builder != null && !builder.add(newKey, newValue)) {
            builder = null;
        }
        lastBytes = PackedRows.weight(newKey, newValue);
        bytes += lastBytes;
    }

    private void finishStored(ByteCursor finished) {
        finished.close();
        stored = null;
        if (filling != null) {
            cache.fill(filling, builder, bytes);
        } else if (unreserved != null && isLong) {
            cache.reserve(unreserved, partEnd, bytes);
        } else if (unreserved != null && lastBytes > 0) {
            PageLoader.sampleScan(reader, batches, key, lastBytes, bytes);
        }
        filling = null;
        unreserved = null;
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
            reader.lifetime().leave();
        }
    }
}
