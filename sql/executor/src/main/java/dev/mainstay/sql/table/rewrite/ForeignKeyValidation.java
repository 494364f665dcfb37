package dev.mainstay.sql.table.rewrite;

import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.spill.KeySorter;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.write.ForeignKeyChecks;
import dev.mainstay.sql.table.write.ParentCheck;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Checks all rows of a table against a foreign key. Belongs to one statement's thread.
///
/// A lookup for each row would read the parent's index in random order. So the index entries that
/// the rows refer to are sorted, and compared with the index in one pass, in the same state of the
/// store. Only from the first row without a parent on does [ParentCheck] look up each row: it
/// reports the violation, unless a writer has removed that meanwhile.
final class ForeignKeyValidation {
    /// How many entries the pass steps over before it seeks instead.
    private static final int STEPS_MAX = Thresholds.of(32, 2);

    /// The size of the cache that keeps repeated keys out of the sort.
    private static final int RECENT = 1 << 12;

    private static final int RECENT_KEY_BYTES_MAX = 256;

    private final TableLayout layout;
    private final Constraint constraint;
    private final Relation parent;
    private final ParentCheck parents;
    private final Execution execution;
    private final Transaction transaction;
    private final byte[] from;
    private final byte[] to;
    private final byte[][] recent = new byte[RECENT][];

    /// The lowest key of a row that may violate the constraint, or null.
    private byte @Nullable [] suspect;

    /// The cursor over an index of the parent, and the end of that index.
    private @Nullable KeyCursor entries;

    private byte[] indexEnd = {};

    /// The key at the cursor, or `indexEnd` if the cursor has ended.
    private byte[] current = {};

    ForeignKeyValidation(
            TableLayout layout, Constraint constraint, ParentCheck parents, Execution execution) {
        this.layout = layout;
        this.constraint = constraint;
        this.parents = parents;
        this.execution = execution;
        transaction = execution.transaction();
        int referred = Objects.requireNonNull(constraint.foreign()).table();
        parent = Objects.requireNonNull(execution.catalog().relation(referred));
        from = TableLayout.prefix(layout.table().storage());
        to = IndexKeys.endOfPrefix(from);
    }

    /// Throws 23503 for the first row without a parent.
    void run() {
        if (constraint.hasPeriod()) {
            // A period has no single entry to compare.
            suspect = from;
        } else {
            findSuspect();
        }
        if (suspect != null) {
            try (var rows = transaction.scanNewest(suspect, to)) {
                scan().forEach(rows, (_, row) -> lookUp(row));
            }
        }
    }

    private void findSuspect() {
        try (var view = transaction.openNewest();
                var sorter = new KeySorter(IndexBuild.memory(execution))) {
            var scan = scan();
            try (var rows = transaction.scanNewest(view, from, to)) {
                scan.forEach(rows, (stored, row) -> add(stored, row, sorter, scan));
            }
            sorter.forEach((entry, rowKey) -> compare(view, entry, rowKey));
        } finally {
            closeEntries();
        }
    }

    private DdlScan scan() {
        return new DdlScan(
                layout, false, position -> constraint.columns().contains(position + 1), execution);
    }

    private void add(KeyCursor stored, @Nullable Object[] row, KeySorter sorter, DdlScan scan) {
        @Nullable Object[] values = ForeignKeyChecks.values(constraint.columns(), row);
        if (!parents.isNeeded(constraint, layout, values)) {
            return;
        }
        var entry = parents.entryOf(constraint, layout, parent, values);
        if (entry == null) {
            suspect = stored.key().clone();
            scan.stop();
            return;
        }
        int slot = Arrays.hashCode(entry) & (RECENT - 1);
        if (!Arrays.equals(recent[slot], entry)) {
            recent[slot] = entry.length <= RECENT_KEY_BYTES_MAX ? entry : recent[slot];
            sorter.add(entry, stored.key());
        }
    }

    /// Advances in the parent's index to an entry, and notes the row if the entry is missing.
    private void compare(ReadView view, byte[] entry, byte[] rowKey) {
        execution.checkCancelled();
        for (int steps = 0; Arrays.compareUnsigned(current, entry) < 0; steps++) {
            if (entries == null
                    || steps == STEPS_MAX
                    || Arrays.compareUnsigned(indexEnd, entry) <= 0) {
                closeEntries();
                indexEnd = IndexKeys.endOfPrefix(Arrays.copyOf(entry, TableLayout.PREFIX_BYTES));
                entries = transaction.scanNewest(view, entry, indexEnd);
            }
            current = entries.next() ? entries.key() : indexEnd;
        }
        if (!Arrays.equals(current, entry)
                && (suspect == null || Arrays.compareUnsigned(rowKey, suspect) < 0)) {
            suspect = rowKey;
        }
    }

    private void closeEntries() {
        if (entries != null) {
            entries.close();
            entries = null;
        }
    }

    private void lookUp(@Nullable Object[] row) {
        @Nullable Object[] values = ForeignKeyChecks.values(constraint.columns(), row);
        if (parents.isNeeded(constraint, layout, values)) {
            parents.check(constraint, layout, parent, values);
        }
    }
}
