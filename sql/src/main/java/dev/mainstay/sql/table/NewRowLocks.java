package dev.mainstay.sql.table;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.txn.LockPrefetch;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockBatch;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Predicts the locks that [UniqueKeys] will take for a new row of one table. Belongs to one
/// statement's thread.
final class NewRowLocks {
    private final TableLayout layout;
    private final Transaction transaction;

    /// The unique indexes in the order of their checks: the arbiters of ON CONFLICT come first.
    private final List<IndexEntryBuilder> indexes = new ArrayList<>();

    private final int arbiters;

    /// The lock on a row that has the key of an arbiter.
    private final RowLockMode ofConflict;

    NewRowLocks(Plan.Modify plan, TableLayout layout, Execution execution) {
        this.layout = layout;
        transaction = execution.transaction();
        var conflict = plan.conflict();
        var all = new ArrayList<>(layout.secondary());
        if (layout.primary() != null) {
            all.addFirst(layout.primary());
        }
        int count = 0;
        for (var keys : all) {
            var index = keys.index();
            if (index.isUnique() && index.isValid() && !index.isDeferrable()) {
                var builder = new IndexEntryBuilder(keys, plan.rules(), execution);
                boolean isArbiter =
                        conflict != null && TableWriter.isArbiter(builder, conflict.indexes());
                indexes.add(isArbiter ? count++ : indexes.size(), builder);
            }
        }
        arbiters = count;
        ofConflict =
                conflict == null || !conflict.isUpdate()
                        ? RowLockMode.EXISTENCE
                        : layout.hasKeyAmong(conflict.updated())
                                ? RowLockMode.REMOVAL
                                : RowLockMode.REWRITE;
    }

    /// Returns whether the locks depend on the column at a position of the row.
    boolean reads(int position) {
        return indexes.stream().anyMatch(index -> index.reads(position));
    }

    /// Returns the locks for a row.
    ///
    /// @param drawn the position of a column whose value a sequence has yet to give, or -1
    LockPrefetch.Prediction of(@Nullable Object[] row, int drawn) {
        var requests = new ArrayList<LockRequest>();
        LockBatch.DrawnKey drawnKey = null;
        for (int i = 0; i < indexes.size(); i++) {
            var index = indexes.get(i);
            if (drawn >= 0 && index.reads(drawn)) {
                drawnKey = drawnKey == null ? drawnKey(index, row, drawn) : drawnKey;
                continue;
            }
            var key = keyOf(index, row);
            var owner = key == null ? null : rowWithKey(index, key);
            if (owner != null) {
                transaction.prefetch.add(
                        owner, i < arbiters ? ofConflict : RowLockMode.EXISTENCE, requests);
                // The row is not inserted, so only the arbiters before this one are locked.
                return new LockPrefetch.Prediction(requests, null);
            }
            if (key != null) {
                transaction.prefetch.add(key, RowLockMode.UPDATE, requests);
            }
        }
        return new LockPrefetch.Prediction(requests, drawnKey);
    }

    private static byte @Nullable [] keyOf(IndexEntryBuilder index, @Nullable Object[] row) {
        if (!index.covers(row)) {
            return null;
        }
        @Nullable Object[] values = index.values(row);
        return index.keys().isUnique(values) ? index.uniqueKey(new KeyBuilder(), values) : null;
    }

    private byte @Nullable [] rowWithKey(IndexEntryBuilder index, byte[] key) {
        var entry = transaction.getNewest(key);
        if (entry == null || index.keys().index().holdsRows()) {
            return entry == null ? null : key;
        }
        return IndexKeys.rowKey(layout.table().storage(), key, entry.value(), entry.offset());
    }

    /// Returns null unless the drawn column is an integer that ends the key.
    private LockBatch.@Nullable DrawnKey drawnKey(
            IndexEntryBuilder index, @Nullable Object[] row, int drawn) {
        var last = index.keys().index().parts().getLast();
        int type = layout.table().columns().get(drawn).type();
        if (last.column() != drawn + 1
                || last.isDescending()
                || (type != Oids.INT4 && type != Oids.INT8)) {
            return null;
        }
        @Nullable Object[] sample = row.clone();
        sample[drawn] = type == Oids.INT4 ? (Object) 0 : (Object) 0L;
        int width = type == Oids.INT4 ? Integer.BYTES : Long.BYTES;
        var key = keyOf(index, sample);
        return key == null || transaction.privateRanges().contains(key)
                ? null
                : new LockBatch.DrawnKey(Key.wrap(Arrays.copyOf(key, key.length - width)), width);
    }
}
