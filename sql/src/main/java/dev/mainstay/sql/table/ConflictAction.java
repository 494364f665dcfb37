package dev.mainstay.sql.table;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.Transaction.Isolation;
import dev.mainstay.sql.txn.Transaction.Strength;
import org.jspecify.annotations.Nullable;

/// ON CONFLICT: what to do instead of inserting a row whose key is taken.
final class ConflictAction {

    private final Plan.Conflict plan;
    private final TableWriter writer;
    private final Transaction transaction;

    /// As in PostgreSQL, the columns of SET choose the lock, whether or not their values change.
    private final @Nullable Strength lock;

    private final Evaluator[] values;
    private final @Nullable Evaluator condition;

    ConflictAction(Plan.Conflict plan, TableWriter writer, Execution execution) {
        this.plan = plan;
        this.writer = writer;
        transaction = execution.transaction();
        var strength =
                writer.layout().hasKeyAmong(plan.updated()) ? Strength.REMOVAL : Strength.REWRITE;
        lock = plan.isUpdate() ? strength : null;
        values = Evaluators.compile(plan.values(), execution);
        condition =
                plan.condition() == null ? null : Evaluators.compile(plan.condition(), execution);
    }

    /// The key of the row that a new one clashes with, or null. It is locked for an update.
    byte @Nullable [] find(@Nullable Object[] proposed) {
        var clash = writer.findClash(proposed, plan.indexes(), lock);
        if (clash != null && !plan.isUpdate()) {
            checkVisible(clash);
        }
        return clash;
    }

    /// The row was not updated, so it stays locked only as by a locking clause.
    void leaveUnwritten(byte[] key) {
        transaction
                .writerLocks()
                .unlockForWriting(
                        key, lock == Strength.REMOVAL ? Strength.UPDATE : Strength.NO_KEY_UPDATE);
    }

    /// Who reads a fixed view may not rely on a row version that came later.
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
            transaction.expectPresent(key);
        }
    }

    /// The row as it is now if it was updated, else null.
    ///
    /// @param key of the row that is there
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
            // Deleted just now: its unique entries are locked by us, so it cannot come back.
            throw new SqlException(
                    SqlState.T_R_SERIALIZATION_FAILURE,
                    "could not serialize access due to concurrent delete");
        }
        transaction.expectRevision(key, row.revision());
        var codec = writer.layout().codec();
        @Nullable Object[] before = new @Nullable Object[codec.columns()];
        codec.decodeAll(key, row.value(), row.offset(), before);
        if (condition != null && !condition.isTrue(before, proposed)) {
            return null;
        }
        @Nullable Object[] now = before.clone();
        for (int i = 0; i < values.length; i++) {
            now[plan.updated()[i] - 1] = values[i].value(before, proposed);
        }
        if (!writer.prepare(TriggerEvent.UPDATE, key, before, now)) {
            return null;
        }
        writer.complete(now);
        writer.update(key, before, now);
        return now;
    }
}
