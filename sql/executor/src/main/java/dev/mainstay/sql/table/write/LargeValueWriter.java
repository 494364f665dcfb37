package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.row.LargeValueSink;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.ValueIdentity;
import dev.mainstay.sql.type.ValueLimit;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Encodes the rows of one table, and writes and deletes the chunks of their [LargeValue]s.
/// PostgreSQL's counterpart is `heaptoast.c`. Belongs to one statement's thread.
final class LargeValueWriter implements LargeValueSink {

    /// A chunk is this many times as large as a row may be.
    private static final int ROWS_OF_CHUNK = 8;

    private final TableLayout layout;
    private final Transaction transaction;
    private final RowNumbers numbers;
    private final LastWrite lastWrite;
    private final RowLogger log;
    private final int rowBytesMax;

    LargeValueWriter(TableLayout layout, Execution execution, RowNumbers numbers, RowLogger log) {
        this.log = log;
        this.layout = layout;
        transaction = execution.transaction();
        lastWrite = LastWrite.of(execution);
        this.numbers = numbers;
        rowBytesMax = transaction.store().rowBytesMax();
    }

    /// Encodes a new row. Its references belong to another row, as in a table rewrite, so their
    /// values are copied.
    byte[] encodeNew(byte[] key, @Nullable Object[] row) {
        return encode(key, LargeValue.resolve(row, _ -> true));
    }

    /// Encodes a row that [#keepUnchanged] has returned.
    byte[] encode(byte[] key, @Nullable Object[] row) {
        return lastWrite.put(layout, key, layout.codec().encode(row, this));
    }

    /// Returns the next version of a row, with the old references for all unchanged large values.
    @Nullable Object[] keepUnchanged(@Nullable Object[] before, @Nullable Object[] now) {
        if (!LargeValue.isAmong(before)) {
            return now;
        }
        @Nullable Object[] row = now.clone();
        for (int i = 0; i < before.length; i++) {
            if (before[i] instanceof LargeValue old) {
                var column = layout.table().column(i + 1);
                row[i] = column.isDropped() ? null : isSame(column, old, now[i]) ? old : now[i];
            }
        }
        return row;
    }

    /// Reads the old value only for a generated column, which an UPDATE may compute again.
    private static boolean isSame(Column column, LargeValue old, @Nullable Object now) {
        return (old.isRead() || column.isGenerated()) && ValueIdentity.isSame(old.value(), now);
    }

    /// Deletes the large values that a row has given up. They stay readable for the statement.
    ///
    /// @param now what [#keepUnchanged] has returned, or null if the row was deleted
    void deleteUnused(@Nullable Object[] before, @Nullable Object @Nullable [] now) {
        for (int i = 0; i < before.length; i++) {
            if (before[i] instanceof LargeValue old) {
                // The row may stay in a queue of triggers or cascades.
                old.forget();
                if (now == null || !old.equals(now[i])) {
                    delete(old.reference());
                }
            }
        }
    }

    private void delete(LargeValue.Reference value) {
        for (int chunk = 0; chunk < value.count(); chunk++) {
            Interrupts.check();
            transaction.delete(value.key(chunk));
        }
    }

    @Override
    public int rowBytesMax() {
        return rowBytesMax;
    }

    @Override
    public boolean allowsSearchable() {
        return true;
    }

    @Override
    public LargeValue.Reference store(byte[] value) {
        ValueLimit.checkStorable(value.length);
        // Tiny chunks of one size would be too many for a value of megabytes.
        int size =
                Thresholds.of(
                        ROWS_OF_CHUNK * rowBytesMax, Math.clamp(value.length / 2, 8, 64 << 10));
        var reference =
                new LargeValue.Reference(
                        layout.table().storage(),
                        numbers.nextLargeValue(transaction),
                        value.length,
                        Math.ceilDiv(value.length, size));
        for (int chunk = 0; chunk < reference.count(); chunk++) {
            Interrupts.check();
            int from = chunk * size;
            var bytes = Arrays.copyOfRange(value, from, Math.min(from + size, value.length));
            transaction.put(reference.key(chunk), bytes);
            log.stored(reference.key(chunk), bytes);
        }
        return reference;
    }
}
