package dev.mainstay.sql.table;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query.CheckKind;
import dev.mainstay.sql.query.SecurityBarriers;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.RowLockMode;
import dev.mainstay.sql.txn.Transaction;
import org.jspecify.annotations.Nullable;

/// Runs the ON CONFLICT clause of an INSERT: finds the row that has the new row's key, and updates
/// it or leaves it alone.
final class ConflictAction {

    private final Plan.Conflict plan;
    private final TableWriter writer;
    private final Transaction transaction;

    /// As in PostgreSQL, the columns of SET choose the lock, whether or not their values change.
    private final @Nullable RowLockMode lock;

    private final Evaluator[] values;
    private final @Nullable Evaluator condition;

    /// PostgreSQL evaluates WHERE before the policies. Here only a WHERE that cannot leak the
    /// existing row comes first.
    private final boolean isConditionLeakproof;

    ConflictAction(Plan.Conflict plan, TableWriter writer, Execution execution) {
        this.plan = plan;
        this.writer = writer;
        transaction = execution.transaction();
        var strength =
                writer.layout().hasKeyAmong(plan.updated())
                        ? RowLockMode.REMOVAL
                        : RowLockMode.REWRITE;
        lock = plan.isUpdate() ? strength : null;
        values = LargeValues.compile(plan.values(), execution);
        isConditionLeakproof =
                plan.condition() == null || SecurityBarriers.isSafeBeforeBarrier(plan.condition());
        condition =
                plan.condition() == null ? null : LargeValues.compile(plan.condition(), execution);
    }

    /// Returns the key of the row that conflicts with `proposed`, or null. For DO UPDATE, locks
    /// that row.
    byte @Nullable [] findConflict(@Nullable Object[] proposed) {
        var clash = writer.findConflict(proposed, plan.indexes(), lock);
        if (clash != null && !plan.isUpdate()) {
            checkVisible(clash);
        }
        return clash;
    }

    /// Weakens the lock of a row that was not updated to that of a locking clause.
    void downgradeLock(byte[] key) {
        transaction
                .writerLocks()
                .unlockForWriting(
                        key,
                        lock == RowLockMode.REMOVAL
                                ? RowLockMode.UPDATE
                                : RowLockMode.NO_KEY_UPDATE);
    }

    /// Throws 40001 if the conflicting row is newer than the transaction's fixed snapshot.
    private void checkVisible(byte[] key) {
        if (transaction.isolation() != Isolation.READ_COMMITTED) {
            var row = transaction.getNewest(key);
            var visible = transaction.getCommitted(key);
            if (row != null
                    && row.revision() != 0
                    && (visible == null || visible.revision() != row.revision())) {
                throw new SqlException(
                        SqlState.T_R_SERIALIZATION_FAILURE,
                        "could not serialize access due to concurrent update");
            }
        }
        if (transaction.isolation() == Isolation.SERIALIZABLE) {
            transaction.readSet().expectPresent(key);
        }
    }

    /// Runs DO UPDATE. Returns the updated row, or null if nothing was written.
    ///
    /// @param key the key of the conflicting row
    @Nullable Object @Nullable [] resolve(byte[] key, @Nullable Object[] proposed) {
        if (!plan.isUpdate()) {
            return null;
        }
        if (transaction.hasJustWritten(key)) {
            throw new SqlException(
                            SqlState.CARDINALITY_VIOLATION,
                            "ON CONFLICT DO UPDATE command cannot affect row a second time")
                    .withHint(
                            "Ensure that no rows proposed for insertion within the same command"
                                    + " have duplicate constrained values.");
        }
        var row = transaction.getNewest(key);
        if (row == null) {
            // The row was deleted just now. We hold the locks of its unique entries, so it cannot
            // come back.
            throw new SqlException(
                    SqlState.T_R_SERIALIZATION_FAILURE,
                    "could not serialize access due to concurrent delete");
        }
        transaction.readSet().expectRevision(key, row.revision());
        @Nullable Object[] before =
                writer.layout().decode(key, row.value(), row.offset(), transaction);
        if (!isConditionLeakproof) {
            writer.check(CheckKind.CONFLICTING_ROW, before);
        }
        if (condition != null && !condition.isTrue(before, proposed)) {
            return null;
        }
        if (isConditionLeakproof) {
            writer.check(CheckKind.CONFLICTING_ROW, before);
        }
        @Nullable Object[] now = before.clone();
        for (int i = 0; i < values.length; i++) {
            now[plan.updated()[i] - 1] = values[i].value(before, proposed);
        }
        if (!writer.fireBeforeRow(TriggerEvent.UPDATE, key, before, now)) {
            return null;
        }
        writer.complete(CheckKind.UPDATED_ROW, now);
        writer.update(key, before, now);
        return now;
    }
}
