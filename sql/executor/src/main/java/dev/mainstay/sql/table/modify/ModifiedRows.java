package dev.mainstay.sql.table.modify;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.LockWaitPolicy;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.CheckKind;
import dev.mainstay.sql.table.layout.LargeValues;
import dev.mainstay.sql.table.lock.LockingReadAhead;
import dev.mainstay.sql.table.lock.PrefetchedRows;
import dev.mainstay.sql.table.lock.RecheckRun;
import dev.mainstay.sql.table.lock.RowLock;
import dev.mainstay.sql.table.write.ForeignKeyChecks;
import dev.mainstay.sql.table.write.LastWrite;
import dev.mainstay.sql.table.write.ResultTable;
import dev.mainstay.sql.table.write.TableTriggers;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.RowLockMode;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs INSERT, UPDATE or DELETE; PostgreSQL's counterpart is `nodeModifyTable.c`. Writes a row for
/// each input row, and returns the RETURNING list or an empty row, so that the caller can count.
/// Foreign keys are checked after the last row.
public final class ModifiedRows implements Rows.Once {

    private final Plan.Modify plan;
    private final Execution execution;
    private final Transaction transaction;
    private final Rows input;
    private final ResultTable root;
    private final ForeignKeyChecks foreignKeys;
    private final Evaluator[] values;
    private final ReturningList returning;
    private final LastWrite lastWrite;
    private final RowLock lock;

    private final @Nullable PrefetchedRows prefetched;
    private final @Nullable ConflictAction conflict;
    private final @Nullable TableTriggers triggers;

    /// Created at the first concurrent update.
    private @Nullable RecheckRun recheck;

    private boolean hasBegun;
    private boolean isDone;

    public ModifiedRows(
            Plan.Modify plan, ForeignKeyChecks foreignKeys, ResultTable root, Execution execution) {
        this.plan = plan;
        this.execution = execution;
        this.foreignKeys = foreignKeys;
        this.root = root;
        triggers = root.writer.triggers;
        transaction = execution.transaction();
        input = openInput();
        values = Evaluators.compile(plan.values(), execution);
        lastWrite = LastWrite.of(execution);
        returning = new ReturningList(plan, lastWrite.forReturning(plan), execution);
        boolean isInsert = plan.command() == Query.Command.INSERT;
        prefetched =
                isInsert
                        ? null
                        : new PrefetchedRows(input, plan.keyColumn(), strength(root), transaction);
        lock =
                new RowLock(
                        plan.table(),
                        foreignKeys.layouts,
                        plan.keyColumn(),
                        LockWaitPolicy.BLOCK,
                        execution);
        conflict =
                plan.conflict() == null
                        ? null
                        : new ConflictAction(
                                plan.conflict(), execution.statistics(plan), execution);
    }

    /// A plain INSERT needs no read-ahead, because it does not wait for the locks of its keys.
    private Rows openInput() {
        var rows = execution.open(plan.input());
        if (plan.command() == Query.Command.INSERT && transaction.prefetch.isUseful()) {
            rows = new BatchDrawingRows(rows, plan, execution);
        }
        if (plan.conflict() == null || !execution.prefetchesLocks()) {
            return rows;
        }
        var locks = new NewRowLocks(plan, root.writer.layout(), execution);
        return LockingReadAhead.ofAll(rows, transaction, locks::of);
    }

    /// For a BEFORE trigger PostgreSQL locks the row as if every column of SET changed.
    private RowLockMode strength(ResultTable table) {
        var own = table.writer.triggers;
        boolean isRewrite =
                plan.command() == Query.Command.UPDATE
                        && !(own != null
                                && own.hasBeforeUpdateOfRow()
                                && table.writer
                                        .layout()
                                        .hasKeyAmong(table.columns.inChild(plan.updated())));
        return isRewrite ? RowLockMode.REWRITE : RowLockMode.REMOVAL;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        try {
            return writeNext();
        } catch (SqlException e) {
            throw transaction.writerLocks().inOrder(e);
        }
    }

    private @Nullable Object @Nullable [] writeNext() {
        if (triggers != null && !hasBegun) {
            hasBegun = true;
            triggers.begin(plan);
        }
        while (!isDone) {
            @Nullable Object @Nullable [] row =
                    prefetched == null ? copy(input.next()) : prefetched.next();
            if (row == null) {
                isDone = true;
                if (triggers != null) {
                    triggers.end(plan);
                }
                execution.whenWritten(foreignKeys::runQueued);
                return null;
            }
            @Nullable Object @Nullable [] output =
                    plan.command() == Query.Command.INSERT
                            ? returning.evaluate(plan.command(), insert(row), row)
                            : change(row);
            if (output != null) {
                return output;
            }
        }
        return null;
    }

    private static @Nullable Object @Nullable [] copy(@Nullable Object @Nullable [] row) {
        return row == null ? null : row.clone();
    }

    /// Returns the inserted or updated row, or null if nothing was written.
    private @Nullable Object @Nullable [] insert(@Nullable Object[] given) {
        var table = root.route(given);
        @Nullable Object[] row = table.columns.toChild(given);
        if (!table.prepareInsert(CheckKind.INSERTED_ROW, row)) {
            return null;
        }
        if (conflict != null) {
            var clash = conflict.findConflict(table, row);
            if (clash != null) {
                @Nullable Object @Nullable [] updated =
                        conflict.resolve(table, clash, row, returning);
                if (updated == null) {
                    conflict.downgradeLock(table, clash);
                }
                lastWrite.markUpserted();
                return updated;
            }
        }
        return table.insert(row);
    }

    /// Updates or deletes the newest version of a row. Returns the RETURNING list, or null if
    /// nothing was written.
    private @Nullable Object @Nullable [] change(@Nullable Object[] read) {
        var table = root.holding((byte[]) Objects.requireNonNull(read[plan.keyColumn()]));
        @Nullable Object @Nullable [] output =
                change(table, read, lock.lockNewest(read, strength(table)));
        if (output == null) {
            lock.recordVersion();
            lock.downgradeLock();
        }
        return output;
    }

    private @Nullable Object @Nullable [] change(
            ResultTable table, @Nullable Object[] read, RowLock.LockResult found) {
        @Nullable Object @Nullable [] row =
                switch (found) {
                    case UNCHANGED -> read;
                    case CHANGED -> recheck().run(read);
                    case DELETED, BUSY -> null;
                    case SELF_MODIFIED -> {
                        checkSelfModified(table.writer.triggers, lock.key());
                        yield null;
                    }
                };
        if (row == null) {
            return null;
        }
        @Nullable Object[] before = lock.lockedRow();
        returning.keepOld(table, before);
        if (plan.command() == Query.Command.DELETE) {
            lock.recordVersion();
            lastWrite.deleted(lock.key(), lock.lockedVersion());
            return returning.evaluate(plan.command(), delete(table, lock.key(), before), row);
        }
        @Nullable Object[] now = before.clone();
        for (int i = 0; i < values.length; i++) {
            int column = plan.updated()[i];
            int at = table.columns.inChild(column) - 1;
            var value = values[i].value(row, Evaluator.NO_ROW);
            // A generated column is computed later, and must not look like a changed key here.
            if ((value != null || !plan.table().column(column).isGenerated())
                    && !LargeValues.isKept(before[at], value, plan, column, row)) {
                now[at] = value;
            }
        }
        if (!table.writer.layout().hasSameKeys(before, now) && !lock.upgradeForKeyChange()) {
            return change(table, read, lock.lockNewest(read, RowLockMode.REMOVAL));
        }
        lock.recordVersion();
        return returning.evaluate(plan.command(), update(table, lock.key(), before, now), row);
    }

    private RecheckRun recheck() {
        if (recheck == null) {
            recheck =
                    new RecheckRun(
                            Objects.requireNonNull(plan.recheck()), List.of(lock), execution);
        }
        return recheck;
    }

    /// Throws 27000 if a trigger or a function has changed the row. A row that the join merely
    /// found twice is no error: the first match changes it.
    private void checkSelfModified(@Nullable TableTriggers own, byte[] key) {
        if (own != null) {
            own.checkSelfModified(key);
        }
        if ((own == null && transaction.wasWrittenByNestedCode(key))
                || transaction.moves().endsInCode(key)) {
            throw TableTriggers.changedByTrigger(
                    plan.command() == Query.Command.DELETE
                            ? TriggerEvent.DELETE
                            : TriggerEvent.UPDATE);
        }
    }

    private static @Nullable Object @Nullable [] delete(
            ResultTable table, byte[] key, @Nullable Object[] before) {
        return table.writer.fireBeforeRow(TriggerEvent.DELETE, key, before, null)
                ? table.delete(key, before)
                : null;
    }

    private static @Nullable Object @Nullable [] update(
            ResultTable table, byte[] key, @Nullable Object[] before, @Nullable Object[] now) {
        return table.writer.fireBeforeRow(TriggerEvent.UPDATE, key, before, now)
                ? table.update(key, before, now)
                : null;
    }

    @Override
    public void close() {
        lock.close();
        input.close();
    }
}
