package dev.mainstay.sql.table;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.spill.KeySorter;
import dev.mainstay.sql.txn.Transaction;
import java.util.Arrays;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Sorts the entries of one new index, or the rows of a table by its new primary key, and then
/// writes them in ascending order. That is the order in which a private range loads fastest, and in
/// which duplicates are neighbours. PostgreSQL's counterpart is `nbtsort.c`. Belongs to one
/// statement's thread.
final class IndexBuild implements AutoCloseable {
    private final IndexEntryBuilder entries;
    private final Transaction transaction;
    private final ConstraintViolations violations;
    private final KeySorter sorter;
    private final @Nullable EntryRecords records;
    private byte[] previous = {};
    private int previousLength = -1;

    IndexBuild(TableLayout layout, IndexEntryBuilder entries, Execution execution) {
        this.entries = entries;
        transaction = execution.transaction();
        violations = new ConstraintViolations(layout, execution);
        var index = entries.keys().index();
        records = index.hasRecords() ? new EntryRecords(index) : null;
        var setting = String.valueOf(execution.env().setting("maintenance_work_mem"));
        long share = Runtime.getRuntime().maxMemory() / 24;
        sorter =
                new KeySorter(
                        Math.min(StatementMemory.of(setting).work(), Math.min(share, 1 << 30)));
    }

    /// Adds the entries of a row and its record, unless a partial index leaves the row out.
    void addEntries(byte[] rowKey, @Nullable Object[] row, long revision) {
        var made = entries.entries(rowKey, row);
        made.forEach(entry -> sorter.add(entry.key(), entry.value()));
        if (records != null) {
            records.write(rowKey, made, revision, sorter::add);
        }
    }

    /// Adds a stored row under its primary key.
    void addRow(byte[] key, byte[] value) {
        sorter.add(key, value);
    }

    /// Writes everything that was added. Throws 23505 for a duplicate.
    ///
    /// @param rowOf returns the row to which a stored key and value belong
    void finish(BiFunction<byte[], byte[], @Nullable Object[]> rowOf) {
        var index = entries.keys().index();
        sorter.forEach((key, value) -> {
            if (index.isUnique() && hasValuesOfPrevious(key, value)) {
                @Nullable Object[] values = entries.values(rowOf.apply(key, value));
                if (entries.keys().isConstrained(values)) {
                    throw violations.duplicateInBuild(index, values);
                }
            }
            transaction.put(key, value);
        });
    }

    /// Compares whole keys, except in a deferrable index, where every key ends with the row's key.
    private boolean hasValuesOfPrevious(byte[] key, byte[] value) {
        int length =
                key.length
                        - (entries.keys().index().isDeferrable()
                                ? IndexKeys.rowKeyLength(value, 0)
                                : 0);
        boolean isSame =
                length == previousLength && Arrays.equals(key, 0, length, previous, 0, length);
        previous = key;
        previousLength = length;
        return isSame;
    }

    @Override
    public void close() {
        sorter.close();
    }
}
