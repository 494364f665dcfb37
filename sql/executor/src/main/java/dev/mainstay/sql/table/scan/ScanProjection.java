package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.TidLookup;
import dev.mainstay.sql.row.EtcdRows;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.row.RowCodec;
import dev.mainstay.sql.row.RowFormat;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.RowId;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Decodes the columns that a scan wants from a stored row, system columns included: see
/// `Plan.SeqScan`. Belongs to one thread.
public final class ScanProjection {

    private static final int WHOLE = 0;
    public static final int XMIN = -2;
    private static final int XMAX = -4;
    private static final int TABLE = -6;

    private static final byte[] NO_KEY = {};

    private final TableLayout layout;

    private final RowFormat codec;
    private final int[] columns;

    /// True if so many columns are wanted that decoding all of them is cheaper.
    private final boolean isWide;

    /// True if neither the key, nor the revision, nor the end of a row is needed.
    private final boolean readsOnlyColumns;

    private final @Nullable Object[] all;
    private final @Nullable Object[] output;

    private final LargeValue.Chunks chunks;
    private boolean allowsUnread;

    /// Of the row that was decoded last.
    private boolean hasLargeValues;

    public ScanProjection(ScanSource source, int[] columns) {
        chunks = source.chunks();
        layout = source.layout();
        boolean hasSystemColumn = false;
        for (int column : columns) {
            hasSystemColumn |= column < WHOLE;
        }
        codec = source.format();
        readsOnlyColumns = codec instanceof RowCodec && !hasSystemColumn;
        this.columns = columns;
        isWide = columns.length > 4;
        all = new @Nullable Object[isWide ? codec.columns() : 0];
        output = new @Nullable Object[columns.length];
    }

    /// Decodes the cursor's row. The returned array is reused for the next row. Large values are
    /// not read yet.
    @Nullable Object[] of(KeyCursor row) {
        return readsOnlyColumns
                ? of(NO_KEY, row.sharedBytes(), row.sharedOffset(), 0)
                : of(row.key(), row.value(), row.valueOffset(), row.revision());
    }

    public @Nullable Object[] of(byte[] key, StoredValue row) {
        return of(key, row.value(), row.offset(), row.revision());
    }

    private @Nullable Object[] of(byte[] key, byte[] value, int offset, long revision) {
        if (isWide) {
            codec.decodeAll(key, value, offset, all, chunks);
        }
        for (int i = 0; i < columns.length; i++) {
            int column = columns[i];
            if (column > 0) {
                output[i] =
                        isWide
                                ? all[column - 1]
                                : codec.decode(key, value, offset, column - 1, chunks);
            } else {
                output[i] = system(column, key, value, offset, revision);
            }
        }
        hasLargeValues = codec.hasLargeValues(value, offset);
        return output;
    }

    /// See `Rows.allowUnread`.
    void allowUnread() {
        allowsUnread = true;
    }

    /// Reads the large values of the last row, which has passed the filter, unless references are
    /// allowed. They go into the reused array, so that the next row frees them before it reads its
    /// own.
    public @Nullable Object[] complete(@Nullable Object[] row) {
        for (int i = 0; hasLargeValues && !allowsUnread && i < row.length; i++) {
            row[i] = LargeValue.resolve(row[i]);
        }
        return row;
    }

    private @Nullable Object system(
            int column, byte[] key, byte[] value, int offset, long revision) {
        return switch (column) {
            case WHOLE -> whole(key, value, offset);
            case Plan.ROW_KEY -> key;
            case Plan.ROW_REVISION -> revision;
            case TidLookup.CTID -> RowId.of(key, value, offset);
            case XMIN -> codec instanceof EtcdRows ? xmin(revision) : xmin(value, offset, revision);
            case XMAX -> 0L;
            case TABLE -> (long) layout.table().oid();
            default -> throw SqlException.unsupported("this system column");
        };
    }

    /// Returns the `xmin` that a row carries (see `LastWrite`), or else that of its revision.
    public static long xmin(byte[] value, int offset, long revision) {
        return RowCodec.hasXmin(value, offset) ? RowCodec.xmin(value) : xmin(revision);
    }

    private static long xmin(long revision) {
        if (revision == 0) {
            throw SqlException.unsupported("xmin of a row that this transaction has written")
                    .withHint("Write the row with RETURNING xmin.");
        }
        return revision & 0xFFFF_FFFFL;
    }

    private PgRecord whole(byte[] key, byte[] value, int offset) {
        @Nullable Object[] fields = new @Nullable Object[codec.columns()];
        codec.decodeAll(key, value, offset, fields, chunks);
        return record(layout, fields, _ -> true);
    }

    /// Returns the row as a value of the table's row type.
    ///
    /// @param isRead selects the large values that are read; the others stay references
    public static PgRecord record(TableLayout layout, @Nullable Object[] row, IntPredicate isRead) {
        @Nullable Object[] fields = row.clone();
        for (var column : layout.table().columns()) {
            if (column.isDropped()) {
                fields[column.number() - 1] = null;
            }
        }
        return new PgRecord(
                layout.table().rowType(), layout.rowTypes(), LargeValue.resolve(fields, isRead));
    }
}
