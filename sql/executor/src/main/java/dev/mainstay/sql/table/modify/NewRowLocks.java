package dev.mainstay.sql.table.modify;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.table.layout.IndexEntryBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.write.TableWriter;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.RowLockMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Predicts the locks that `UniqueKeys` will take for a new row of one table. Belongs to one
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

    /// Returns the locks for a row.
    List<LockRequest> of(@Nullable Object[] row) {
        var requests = new ArrayList<LockRequest>();
        for (int i = 0; i < indexes.size(); i++) {
            var index = indexes.get(i);
            var key = keyOf(index, row);
            var owner = key == null ? null : rowWithKey(index, key);
            if (owner != null) {
                transaction.prefetch.add(
                        owner, i < arbiters ? ofConflict : RowLockMode.EXISTENCE, requests);
                // The row is not inserted, so only the arbiters before this one are locked.
                return requests;
            }
            if (key != null) {
                transaction.prefetch.add(key, RowLockMode.UPDATE, requests);
            }
        }
        return requests;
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
}
