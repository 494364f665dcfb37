package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.catalog.CatalogHistory;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.row.LargeValueSink;
import dev.mainstay.sql.row.RowFormat;
import dev.mainstay.sql.table.layout.LargeValues;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.CommittedCursor;
import dev.mainstay.sql.txn.DeadRanges;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Where a scan reads its table: in the transaction, or in a past state. Belongs to one thread.
public final class ScanSource {

    private final TableLayout layout;

    /// Null for a parallel scan, which reads only `past`.
    private final @Nullable Transaction transaction;

    private final @Nullable PastState past;

    /// The layout under which the rows were written, if a column's type has changed since.
    private final @Nullable TableLayout written;

    /// The columns that are read as text, because their types are gone or have changed.
    private final BitSet asText = new BitSet();

    /// The formats of the columns in [#asText].
    private Formats formats = Formats.DEFAULT;

    /// One range of a parallel scan, which replaces the bounds of the scan's only cursor; else
    /// null.
    private @Nullable KeyRange range;

    /// See [FixedSnapshotScans#showsOnlyOwnRows].
    private boolean showsOnlyOwnRows;

    private ScanSource(
            TableLayout layout,
            @Nullable Transaction transaction,
            @Nullable PastState past,
            @Nullable TableLayout written) {
        this.layout = layout;
        this.past = past;
        this.written = written;
        this.transaction = transaction;
    }

    public static ScanSource ofPresent(TableLayout layout, Transaction transaction) {
        return new ScanSource(layout, transaction, null, null);
    }

    /// Locks a table, and returns the source of a scan of the snapshot's rows.
    ///
    /// @param index the index that the scan reads, or null
    public static ScanSource ofSnapshot(
            TableLayout layout, @Nullable Index index, Transaction transaction) {
        var source = ofPresent(layout, transaction);
        var table = layout.table();
        if (table.session() == 0) {
            transaction.tables().beginScan(table.oid());
            OwnRewrites.checkReadable(table, transaction);
            FixedSnapshotScans.expectStorage(table, index, transaction);
            source.showsOnlyOwnRows = FixedSnapshotScans.showsOnlyOwnRows(table, transaction);
        }
        return source;
    }

    /// Returns the source of a parallel scan, which needs no transaction.
    ///
    /// @param range a part of the keys of the scan's only cursor, or null for all
    public static ScanSource ofCommitted(
            TableLayout layout, PastState state, @Nullable KeyRange range) {
        var source = new ScanSource(layout, null, state, null);
        source.range = range;
        return source;
    }

    /// @param index the index that the scan reads, or null
    public static ScanSource ofPast(
            Relation table, @Nullable Index index, Execution execution, CatalogHistory catalogs) {
        var past = state(PastTable.revision(table, execution.catalog()), execution);
        var layout = new TableLayout(table, execution::type);
        if (past.isPurged(layout.rowPrefix())
                || past.isPurged(LargeValue.prefix(table.storage()))
                || (index != null
                        && !index.holdsRows()
                        && past.isPurged(TableLayout.prefix(index.storage())))) {
            throw DeadRanges.purged(table.name());
        }
        if (!PastTable.describes(table)) {
            return new ScanSource(layout, execution.transaction(), past, null);
        }
        var then = catalogs.at(past.view(), past.revision(), execution.catalog());
        var original = Objects.requireNonNull(then.relation(table.oid()));
        if (original.columns().equals(table.columns())) {
            return new ScanSource(layout, execution.transaction(), past, null);
        }
        var written = new TableLayout(original, oid -> Objects.requireNonNull(then.type(oid)));
        var source = new ScanSource(layout, execution.transaction(), past, written);
        source.formats = Formats.DEFAULT.withNames(execution.formats().names());
        for (var column : original.columns()) {
            source.asText.set(
                    column.number() - 1,
                    !column.isDropped()
                            && PastTable.substitute(column.type(), then, execution.catalog())
                                    == null);
        }
        return source;
    }

    private static PastState state(long revision, Execution execution) {
        return execution.shared(
                List.of(PastState.class, revision),
                PastState.class,
                () -> {
                    var state = PastState.open(execution.transaction(), revision);
                    execution.onClose(state::close);
                    return state;
                });
    }

    TableLayout layout() {
        return layout;
    }

    Transaction transaction() {
        return Objects.requireNonNull(transaction, "a parallel scan has no transaction");
    }

    @Nullable StoredValue get(byte[] key) {
        var row = past == null ? transaction().get(key) : past.get(key);
        return showsOnlyOwnRows && row != null && row.revision() != 0 ? null : row;
    }

    KeyCursor scan(byte[] from, byte @Nullable [] to, boolean isDescending) {
        if (showsOnlyOwnRows) {
            return new FixedSnapshotScans.OwnRows(transaction().scan(from, to, isDescending));
        }
        if (past == null) {
            var view = to == null ? null : CommittedCursor.view(transaction(), from, to);
            return view == null
                    ? transaction().scan(from, to, isDescending)
                    : new CommittedCursor(view.records(from, to, isDescending));
        }
        return range == null
                ? past.scan(from, to, isDescending)
                : past.scan(range.from().bytes(), range.span().to(), isDescending);
    }

    /// Returns the state whose keys, with the transaction's buffered writes, are those that the
    /// scan sees in a range; null if it sees others.
    @Nullable ReadView snapshot(byte[] from) {
        return past != null || showsOnlyOwnRows || transaction().privateRanges().contains(from)
                ? null
                : transaction().snapshots().view();
    }

    LargeValue.Chunks chunks() {
        if (past == null) {
            return LargeValues.chunks(transaction());
        }
        return key -> {
            var chunk = Objects.requireNonNull(get(key), "a row's chunks are as old as the row");
            return ByteBuffer.wrap(chunk.value()).position(chunk.offset());
        };
    }

    /// Returns whether the rows were written with other types than those of [#layout].
    boolean convertsRows() {
        return written != null;
    }

    /// Returns the decoder of the stored rows, whose values have the types of [#layout].
    RowFormat format() {
        return written == null ? layout.codec() : new ConvertedRows(written);
    }

    private final class ConvertedRows implements RowFormat {
        private final TableLayout from;

        ConvertedRows(TableLayout from) {
            this.from = from;
        }

        @Override
        public int columns() {
            return from.codec().columns();
        }

        @Override
        public boolean hasLargeValues(byte[] bytes, int offset) {
            return from.codec().hasLargeValues(bytes, offset);
        }

        @Override
        public byte[] encode(@Nullable Object[] row, LargeValueSink sink) {
            throw new AssertionError("the past of " + from.table().name() + " is written");
        }

        @Override
        public @Nullable Object decode(
                byte[] key, byte[] bytes, int offset, int column, LargeValue.Chunks chunks) {
            return convert(column, from.codec().decode(key, bytes, offset, column, chunks));
        }

        @Override
        public void decodeAll(
                byte[] key,
                byte[] bytes,
                int offset,
                @Nullable Object[] row,
                LargeValue.Chunks chunks) {
            from.codec().decodeAll(key, bytes, offset, row, chunks);
            asText.stream().forEach(column -> row[column] = convert(column, row[column]));
        }

        private @Nullable Object convert(int column, @Nullable Object stored) {
            if (!asText.get(column)) {
                return stored;
            }
            var value = LargeValue.resolve(stored);
            return value == null ? null : from.types().get(column).codec().format(value, formats);
        }
    }
}
