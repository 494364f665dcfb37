package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.table.layout.EntryRecords;
import dev.mainstay.sql.table.layout.IndexEntryBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.StoredValue;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Compares one index of any method with its table, in one snapshot and in constant memory. Belongs
/// to one statement's thread.
///
/// The check looks up the entries that each row accounts for: those of its record or, in an index
/// without records, those that are computed from it. The index has a stale key exactly if it has
/// more keys than were found that way.
public final class IndexCheck {

    private final ScanSource source;
    private final Relation table;
    private final Index index;
    private final Execution execution;
    private final IndexEntryBuilder builder;
    private final @Nullable EntryRecords records;

    /// The number of the index's keys for which a row accounts.
    private long accounted;

    public IndexCheck(ScanSource source, Index index, Execution execution) {
        this.source = source;
        this.index = index;
        this.execution = execution;
        table = source.layout().table();
        var rules = execution.env().engine().tableRules().of(table);
        builder = new IndexEntryBuilder(source.layout().keys(index.oid()), rules, execution);
        records = index.hasRecords() ? new EntryRecords(index) : null;
    }

    /// See [dev.mainstay.sql.service.IndexChecks#check].
    public void run(boolean isComplete) {
        int[] columns = IntStream.range(0, table.columns().size()).filter(builder::reads).toArray();
        var format = source.format();
        try (var rows = scan(table.storage())) {
            while (rows.next()) {
                execution.checkCancelled();
                @Nullable Object[] row = new @Nullable Object[format.columns()];
                for (int column : columns) {
                    row[column] =
                            format.decode(
                                    rows.key(),
                                    rows.value(),
                                    rows.valueOffset(),
                                    column,
                                    source.chunks());
                }
                checkRow(rows.key(), row, isComplete);
            }
        }
        if (!index.holdsRows()) {
            checkNoOtherKeys();
        }
    }

    private KeyCursor scan(int storage) {
        var from = TableLayout.prefix(storage);
        return source.scan(from, IndexKeys.endOfPrefix(from), false);
    }

    private void checkRow(byte[] key, @Nullable Object[] row, boolean isComplete) {
        if (index.holdsRows()) {
            if (!Arrays.equals(key, builder.uniqueKey(new KeyBuilder(), builder.values(row)))) {
                throw corrupt("item order invariant violated for index \"%s\"")
                        .withDetail("A row is not stored under its primary key.");
            }
            return;
        }
        if (records == null || isComplete) {
            for (var entry : builder.entries(key, row)) {
                if (isStored(entry, key, row)) {
                    accounted += records == null ? 1 : 0;
                } else if (isComplete) {
                    throw missing();
                }
            }
        }
        if (records != null) {
            checkRecord(records.read(key, source::get), key, row);
        }
    }

    private void checkRecord(EntryRecords.Listed listed, byte[] key, @Nullable Object[] row) {
        for (var entry : listed.entries()) {
            if (!isStored(entry, key, row)
                    || (index.isBtree()
                            && !builder.keys().hasPlainColumnsOf(entry.key(), at -> row[at]))) {
                throw corrupt("index \"%s\" lacks an entry that it has recorded for a row");
            }
        }
        accounted += listed.chunks() + listed.entries().size();
    }

    private boolean isStored(IndexKeys.Entry entry, byte[] rowKey, @Nullable Object[] row) {
        execution.checkCancelled();
        var stored = source.get(entry.key());
        return stored != null
                && Arrays.equals(
                        rowKey,
                        IndexKeys.rowKey(
                                table.storage(), entry.key(), stored.value(), stored.offset()))
                && hasValuesOf(stored, row);
    }

    private boolean hasValuesOf(StoredValue entry, @Nullable Object[] row) {
        var included = builder.keys().included();
        int offset = IndexKeys.includedOffset(entry.value(), entry.offset());
        // The bytes may differ if the row has a large value, or a value in an older form.
        return included == null
                || offset < 0
                || Arrays.equals(
                        included.encode(row),
                        Arrays.copyOfRange(entry.value(), offset, entry.value().length))
                || IntStream.range(0, included.columns().size())
                        .allMatch(i ->
                                TableLayout.isSame(
                                        included.decode(entry.value(), offset, i),
                                        row[included.columns().get(i) - 1]));
    }

    private void checkNoOtherKeys() {
        long count = 0;
        try (var keys = scan(index.storage())) {
            for (; keys.next(); count++) {
                execution.checkCancelled();
            }
        }
        if (count != accounted) {
            throw corrupt("index \"%s\" has entries that match no row")
                    .withDetail(
                            "No row accounts for %d of its %d keys."
                                    .formatted(count - accounted, count));
        }
    }

    private SqlException corrupt(String message) {
        return new SqlException(SqlState.INDEX_CORRUPTED, message.formatted(index.name()))
                .withHint("Please REINDEX it.");
    }

    private SqlException missing() {
        return new SqlException(
                        SqlState.DATA_CORRUPTED,
                        "heap tuple from table \"%s\" lacks matching index tuple within index \"%s\""
                                .formatted(table.name(), index.name()))
                .withHint("Please REINDEX it.");
    }
}
