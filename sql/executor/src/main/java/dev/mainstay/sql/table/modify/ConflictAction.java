package dev.mainstay.sql.table.modify;

import dev.mainstay.sql.access.SecurityBarriers;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query.CheckKind;
import dev.mainstay.sql.table.scan.OwnRewrites;
import dev.mainstay.sql.table.write.ResultTable;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.RowLockMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs the ON CONFLICT clause of an INSERT: finds the row that has the new row's key, and updates
/// it or leaves it alone.
final class ConflictAction {

    private final Plan.Conflict plan;
    private final Execution execution;
    private final Transaction transaction;
    private final @Nullable StepStatistics actual;

    private final Map<ResultTable, Arbiters> arbiters = new HashMap<>(2);

    /// The indexes and the lock for one table or partition.
    ///
    /// @param lock as in PostgreSQL, the columns of SET choose it, whether or not their values
    ///   change
    private record Arbiters(List<Integer> indexes, @Nullable RowLockMode lock) {}

    private final Evaluator[] values;
    private final @Nullable Evaluator condition;

    /// PostgreSQL evaluates WHERE before the policies. Here only a WHERE that cannot leak the
    /// existing row comes first.
    private final boolean isConditionLeakproof;

    ConflictAction(Plan.Conflict plan, @Nullable StepStatistics actual, Execution execution) {
        this.actual = actual;
        if (actual != null) {
            actual.hasConflictClause = true;
        }
        this.plan = plan;
        this.execution = execution;
        transaction = execution.transaction();

        values = Evaluators.compile(plan.values(), execution);
        isConditionLeakproof =
                plan.condition() == null
                        || SecurityBarriers.isLeakproof(
                                plan.condition(), execution.env().planCatalog());
        condition =
                plan.condition() == null ? null : Evaluators.compile(plan.condition(), execution);
    }

    private Arbiters arbiters(ResultTable table) {
        return arbiters.computeIfAbsent(
                table,
                _ -> {
                    var layout = table.writer.layout();
                    var strength =
                            layout.hasKeyAmong(table.columns.inChild(plan.updated()))
                                    ? RowLockMode.REMOVAL
                                    : RowLockMode.REWRITE;
                    var indexes =
                            plan.indexes().stream()
                                    .map(index ->
                                            layout.table().index(index) != null
                                                    ? index
                                                    : InheritanceTree.ownPart(
                                                            execution.catalog(),
                                                            layout.table(),
                                                            index))
                                    .toList();
                    return new Arbiters(indexes, plan.isUpdate() ? strength : null);
                });
    }

    /// Returns the key of the row that conflicts with `proposed`, or null. For DO UPDATE, locks
    /// that row.
    byte @Nullable [] findConflict(ResultTable table, @Nullable Object[] proposed) {
        var own = arbiters(table);
        var clash = table.writer.findConflict(proposed, own.indexes, own.lock);
        if (actual != null) {
            actual.offered++;
            actual.conflicts += clash == null ? 0 : 1;
        }
        if (clash != null) {
            OwnRewrites.checkReadable(table.writer.layout().table(), transaction);
            if (!plan.isUpdate()) {
                checkVisible(clash);
            }
        }
        return clash;
    }

    /// Weakens the lock of a row that was not updated to that of a locking clause.
    void downgradeLock(ResultTable table, byte[] key) {
        transaction
                .writerLocks()
                .unlockForWriting(
                        key,
                        arbiters(table).lock == RowLockMode.REMOVAL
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
                throw StatementErrors.concurrentUpdate();
            }
        }
        if (transaction.isolation() == Isolation.SERIALIZABLE) {
            transaction.readSet().expectPresent(key);
        }
    }

    /// Runs DO UPDATE. Returns the updated row, or null if nothing was written.
    ///
    /// @param key the key of the conflicting row
    @Nullable Object @Nullable [] resolve(
            ResultTable table, byte[] key, @Nullable Object[] proposed, ReturningList returning) {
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
            throw SqlErrors.serializationFailure(
                    "could not serialize access due to concurrent delete");
        }
        transaction.readSet().expectRevision(key, row.revision());
        @Nullable Object[] before =
                table.writer.layout().decode(key, row.value(), row.offset(), transaction);
        @Nullable Object[] existing = table.ofRoot(before);
        @Nullable Object[] excluded = table.ofRoot(proposed);
        if (!isConditionLeakproof) {
            table.check(CheckKind.CONFLICTING_ROW, before);
        }
        if (condition != null && !condition.isTrue(existing, excluded)) {
            if (actual != null) {
                actual.removedByConflictFilter++;
            }
            return null;
        }
        if (isConditionLeakproof) {
            table.check(CheckKind.CONFLICTING_ROW, before);
        }
        returning.keepOld(table, before);
        @Nullable Object[] now = before.clone();
        for (int i = 0; i < values.length; i++) {
            now[table.columns.inChild(plan.updated()[i]) - 1] = values[i].value(existing, excluded);
        }
        return table.writer.fireBeforeRow(TriggerEvent.UPDATE, key, before, now)
                ? table.update(key, before, now)
                : null;
    }
}
