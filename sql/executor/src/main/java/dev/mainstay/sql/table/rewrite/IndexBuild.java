package dev.mainstay.sql.table.rewrite;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.spill.KeySorter;
import dev.mainstay.sql.table.layout.EntryRecords;
import dev.mainstay.sql.table.layout.IndexEntryBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.write.ConstraintViolations;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sorts the entries of one new index, or the rows of a table by its new primary key, and then
/// writes them in ascending order. That is the order in which a private range loads fastest, and in
/// which duplicates are neighbours. PostgreSQL's counterpart is `nbtsort.c`. Belongs to one
/// statement's thread.
final class IndexBuild implements AutoCloseable {
    /// With less memory a thread would write so many runs that merging them takes further passes.
    private static final long THREAD_BYTES_MIN = Thresholds.of(2 << 20, 1);

    /// Computes what to store for a row. Belongs to one thread.
    interface Encoder {
        void encode(KeyCursor stored, @Nullable Object[] row, BiConsumer<byte[], byte[]> store);
    }

    private final IndexEntryBuilder entries;
    private final Transaction transaction;
    private final ConstraintViolations violations;
    private final long memory;
    private final List<KeySorter> sorters = new ArrayList<>();
    private byte[] previous = {};
    private int previousLength = -1;

    IndexBuild(TableLayout layout, IndexEntryBuilder entries, Execution execution) {
        this.entries = entries;
        transaction = execution.transaction();
        violations = new ConstraintViolations(layout, execution);
        memory = memory(execution);
    }

    /// Returns the memory for the sort of a DDL statement.
    static long memory(Execution execution) {
        var setting = String.valueOf(execution.env().setting("maintenance_work_mem"));
        long share = Runtime.getRuntime().maxMemory() / 24;
        return Math.min(StatementMemory.of(setting).work(), Math.min(share, 1 << 30));
    }

    /// Adds what the encoders make of the rows of a scan. Each thread has an encoder, and sorts its
    /// own results in its share of the memory.
    void addAll(DdlScan scan, Function<Execution, Encoder> encoders) {
        scan.inParallel(
                        entries.expressions(),
                        (int) (memory / THREAD_BYTES_MIN),
                        (own, threads) ->
                                new Part(encoders.apply(own), new KeySorter(memory / threads)))
                .forEach(part -> sorters.add(part.sorter));
    }

    private record Part(Encoder encoder, KeySorter sorter) implements DdlScan.Visitor {
        @Override
        public void take(KeyCursor stored, @Nullable Object[] row) {
            encoder.encode(stored, row, sorter::add);
        }

        @Override
        public void finish() {
            sorter.sort();
        }

        @Override
        public void discard() {
            sorter.close();
        }
    }

    /// Returns the encoder of a row's entries and its record.
    ///
    /// @param isPrivate whether the rows are the transaction's own, and so have no revision yet
    static Encoder ofEntries(IndexEntryBuilder entries, boolean isPrivate) {
        var index = entries.keys().index();
        var records = index.hasRecords() ? new EntryRecords(index) : null;
        return (stored, row, store) -> {
            var made = entries.entries(stored.key(), row);
            made.forEach(entry -> store.accept(entry.key(), entry.value()));
            if (records != null) {
                records.write(stored.key(), made, isPrivate ? 0 : stored.revision(), store);
            }
        };
    }

    /// Adds a stored row under its primary key, in a build without [#addAll].
    void addRow(byte[] key, byte[] value) {
        if (sorters.isEmpty()) {
            sorters.add(new KeySorter(memory));
        }
        sorters.getFirst().add(key, value);
    }

    /// Writes a row at once, without a sort. That is right in any order, but fast only while the
    /// keys ascend.
    void writeRow(byte[] key, byte[] value, BiFunction<byte[], byte[], @Nullable Object[]> rowOf) {
        if (transaction.getNewest(key) != null) {
            throw violations.duplicateInBuild(
                    entries.keys().index(), entries.values(rowOf.apply(key, value)));
        }
        transaction.put(key, value);
    }

    /// Writes everything that was added. Throws 23505 for a duplicate.
    ///
    /// @param rowOf returns the row to which a stored key and value belong
    void finish(BiFunction<byte[], byte[], @Nullable Object[]> rowOf) {
        var index = entries.keys().index();
        KeySorter.merge(
                sorters,
                (key, value) -> {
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
        sorters.forEach(KeySorter::close);
    }
}
