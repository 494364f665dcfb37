package dev.mainstay.sql.table.modify;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.LockWaitPolicy;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.CheckKind;
import dev.mainstay.sql.table.layout.LargeValues;
import dev.mainstay.sql.table.lock.LockingReadAhead;
import dev.mainstay.sql.table.lock.RecheckRun;
import dev.mainstay.sql.table.lock.RowLock;
import dev.mainstay.sql.table.write.ForeignKeyChecks;
import dev.mainstay.sql.table.write.LastWrite;
import dev.mainstay.sql.table.write.ResultTable;
import dev.mainstay.sql.table.write.TableTriggers;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.RowLockMode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Runs MERGE: applies the first matching WHEN clause to each row of the join. Returns the
/// RETURNING list or an empty row for each row written, so that the caller can count them.
public final class MergedRows implements Rows.Once {

    private final Plan.Modify plan;
    private final Execution execution;
    private final Transaction transaction;
    private final @Nullable StepStatistics actual;
    private final Rows input;
    private final ResultTable root;
    private final ForeignKeyChecks foreignKeys;
    private final RowLock lock;
    private final RecheckRun recheck;
    private final List<Step> steps = new ArrayList<>();
    private final LastWrite lastWrite;
    private final ReturningList returning;

    /// The rows to return. One row of the join can cause two writes: see [#mergeAgain].
    private final Queue<@Nullable Object[]> outputs = new ArrayDeque<>(2);

    private boolean hasBegun;
    private boolean isDone;

    /// A compiled WHEN clause.
    record Step(Plan.MergeStep plan, @Nullable Evaluator condition, Evaluator[] values) {
        static Step of(Plan.MergeStep step, Execution execution) {
            var condition = step.condition();
            return new Step(
                    step,
                    condition == null ? null : Evaluators.compile(condition, execution),
                    Evaluators.compile(step.values(), execution));
        }

        boolean accepts(@Nullable Object[] row) {
            return condition == null || condition.isTrue(row, Evaluator.NO_ROW);
        }
    }

    public MergedRows(
            Plan.Modify plan, ForeignKeyChecks foreignKeys, ResultTable root, Execution execution) {
        this.plan = plan;
        this.execution = execution;
        this.foreignKeys = foreignKeys;
        this.root = root;
        transaction = execution.transaction();
        actual = execution.statistics(plan);
        lastWrite = LastWrite.of(execution);
        returning = new ReturningList(plan, lastWrite.forReturning(plan), execution);
        var rows = execution.open(plan.input());
        if (execution.prefetchesLocks()) {
            var ofInsert = new NewRowLocks(plan, root.writer.layout(), execution);
            input = LockingReadAhead.ofAll(rows, transaction, row -> locksOf(row, ofInsert));
        } else {
            input = rows;
        }
        lock =
                new RowLock(
                        plan.table(),
                        foreignKeys.layouts,
                        plan.keyColumn(),
                        LockWaitPolicy.BLOCK,
                        execution);
        recheck = new RecheckRun(Objects.requireNonNull(plan.recheck()), List.of(lock), execution);
        plan.steps().forEach(step -> steps.add(Step.of(step, execution)));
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
        if (!hasBegun) {
            hasBegun = true;
            if (root.writer.triggers != null) {
                root.writer.triggers.begin(plan);
            }
        }
        while (!isDone && outputs.isEmpty()) {
            @Nullable Object @Nullable [] read = input.next();
            if (read == null) {
                isDone = true;
                if (root.writer.triggers != null) {
                    root.writer.triggers.end(plan);
                }
                execution.whenWritten(foreignKeys::runQueued);
                return null;
            }
            if (actual != null) {
                actual.offered++;
            }
            merge(read.clone());
        }
        return outputs.poll();
    }

    /// Predicts the locks that [#merge] will take.
    private List<LockRequest> locksOf(@Nullable Object[] read, NewRowLocks ofInsert) {
        var step = choose(read[plan.keyColumn()] != null, read);
        if (step == null) {
            return List.of();
        }
        if (read[plan.keyColumn()] instanceof byte[] key) {
            var requests = new ArrayList<LockRequest>(1);
            boolean isDelete = step.plan.command() == Query.Command.DELETE;
            transaction.prefetch.add(
                    key, isDelete ? RowLockMode.REMOVAL : RowLockMode.REWRITE, requests);
            return requests;
        }
        @Nullable Object[] added = new @Nullable Object[plan.table().columns().size()];
        fill(step, read, root, added);
        return ofInsert.of(added);
    }

    /// Merges one row of the join. As in PostgreSQL, the version that was read chooses the WHEN
    /// clause, and the row is locked only if that clause writes.
    private void merge(@Nullable Object[] read) {
        boolean isMatched = read[plan.keyColumn()] != null;
        var step = choose(isMatched, read);
        if (step == null || !isMatched) {
            write(step, read, read);
            return;
        }
        // The table's lock comes before the row's.
        root.holding((byte[]) Objects.requireNonNull(read[plan.keyColumn()]));
        boolean isDelete = step.plan.command() == Query.Command.DELETE;
        switch (lock.lockAndRecord(read, isDelete ? RowLockMode.REMOVAL : RowLockMode.REWRITE)) {
            case UNCHANGED -> write(step, read, read);
            case CHANGED -> mergeAgain(read, step.plan.hasSource());
            // As in PostgreSQL, this holds even for a target row without a source row.
            case DELETED, BUSY -> write(choose(false, read), read, read);
            case SELF_MODIFIED ->
                    throw affectedTwice(isDelete ? TriggerEvent.DELETE : TriggerEvent.UPDATE);
        }
        lock.downgradeLock();
    }

    /// Chooses the WHEN clause again after a concurrent update. If the target row no longer matches
    /// its source row, each of the two counts as not matched.
    private void mergeAgain(@Nullable Object[] read, boolean hasSource) {
        @Nullable Object @Nullable [] newest = recheck.run(read);
        if (newest != null && newest[plan.keyColumn()] != null) {
            write(choose(true, newest), newest, read);
            return;
        }
        @Nullable Object @Nullable [] alone = recheck.runWithoutPartner(read, plan.keyColumn());
        if (alone != null) {
            write(choose(true, alone), alone, read);
        }
        if (hasSource) {
            @Nullable Object[] source = newest == null ? read : newest;
            write(choose(false, source), source, read);
        }
    }

    /// Returns the first WHEN clause that applies, or null if there is none or it says DO NOTHING.
    private @Nullable Step choose(boolean isMatched, @Nullable Object[] row) {
        for (var step : steps) {
            if (step.plan.isMatched() == isMatched && step.accepts(row)) {
                return step.plan.command() == Query.Command.SELECT ? null : step;
            }
        }
        return null;
    }

    /// Applies a WHEN clause, if there is one, and queues the output for a written row.
    ///
    /// @param read the join's row before any recheck. As in PostgreSQL, RETURNING shows its source
    private void write(@Nullable Step step, @Nullable Object[] row, @Nullable Object[] read) {
        if (step == null) {
            return;
        }
        var command = step.plan.command();
        @Nullable Object @Nullable [] written =
                command == Query.Command.INSERT ? insert(step, row) : change(step, row);
        @Nullable Object @Nullable [] output = returning.evaluate(command, written, read);
        if (output != null) {
            outputs.add(output);
        }
        if (written != null && actual != null) {
            switch (command) {
                case INSERT -> actual.inserted++;
                case DELETE -> actual.deleted++;
                default -> actual.updated++;
            }
        }
    }

    private @Nullable Object @Nullable [] insert(Step step, @Nullable Object[] row) {
        @Nullable Object[] added = new @Nullable Object[plan.table().columns().size()];
        fill(step, row, root, added);
        var table = root.route(added);
        @Nullable Object[] own = table.columns.toChild(added);
        return table.prepareInsert(CheckKind.INSERTED_ROW, own) ? table.insert(own) : null;
    }

    /// Updates or deletes the locked row. Returns null if a trigger skips the row.
    private @Nullable Object @Nullable [] change(Step step, @Nullable Object[] row) {
        var key = lock.key();
        var table = root.holding(key);
        @Nullable Object[] before = lock.lockedRow();
        returning.keepOld(table, before);
        if (step.plan.command() == Query.Command.DELETE) {
            table.check(CheckKind.MERGE_DELETE, before);
            if (!table.writer.fireBeforeRow(TriggerEvent.DELETE, key, before, null)) {
                return null;
            }
            lastWrite.deleted(key, lock.lockedVersion());
            return table.delete(key, before);
        }
        table.check(CheckKind.MERGE_UPDATE, before);
        @Nullable Object[] now = before.clone();
        fill(step, row, table, now);
        return table.writer.fireBeforeRow(TriggerEvent.UPDATE, key, before, now)
                ? table.update(key, before, now)
                : null;
    }

    private void fill(
            Step step, @Nullable Object[] row, ResultTable table, @Nullable Object[] into) {
        for (int i = 0; i < step.values.length; i++) {
            int column = step.plan.columns()[i];
            int at = table.columns.inChild(column) - 1;
            var value = step.values[i].value(row, Evaluator.NO_ROW);
            if (!LargeValues.isKept(into[at], value, plan, column, row)) {
                into[at] = value;
            }
        }
    }

    private SqlException affectedTwice(TriggerEvent event) {
        return transaction.wasWrittenByNestedCode(lock.key())
                ? TableTriggers.changedByTrigger(event)
                : new SqlException(
                                SqlState.CARDINALITY_VIOLATION,
                                "MERGE command cannot affect row a second time")
                        .withHint(
                                "Ensure that not more than one source row matches any one target"
                                        + " row.");
    }

    @Override
    public void close() {
        lock.close();
        input.close();
    }
}
