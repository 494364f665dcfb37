package dev.mainstay.sql.table;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Expressions;
import dev.mainstay.sql.plan.Plan;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.table.RowLock.Found;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.Transaction.Strength;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// INSERT, UPDATE or DELETE: writes a row for each one of its input, and gives what RETURNING asks
/// for, or an empty row, so that rows can be counted. Foreign keys are settled behind the last row.
final class ModifiedRows implements Rows {

    private final Plan.Modify plan;
    private final Execution execution;
    private final Transaction transaction;
    private final Rows input;
    private final TableWriter writer;
    private final ForeignKeys foreignKeys;
    private final Evaluator[] values;
    private final Evaluator[] returning;
    private final @Nullable RowLock lock;
    private final @Nullable RowsAhead ahead;
    private final @Nullable ConflictAction conflict;
    private final @Nullable TableTriggers triggers;
    private boolean hasBegun;
    private boolean isOver;

    ModifiedRows(
            Plan.Modify plan, ForeignKeys foreignKeys, TableWriter writer, Execution execution) {
        this.plan = plan;
        this.execution = execution;
        this.foreignKeys = foreignKeys;
        this.writer = writer;
        triggers = writer.triggers;
        transaction = execution.transaction();
        input = execution.open(plan.input());
        values = Expressions.compile(plan.values(), execution);
        returning = Expressions.compile(plan.returning(), execution);
        boolean isInsert = plan.command() == Query.Command.INSERT;
        var strength =
                plan.command() == Query.Command.UPDATE ? Strength.NO_KEY_UPDATE : Strength.REMOVAL;
        ahead = isInsert ? null : new RowsAhead(input, plan.keyColumn(), strength, transaction);
        lock =
                isInsert
                        ? null
                        : new RowLock(
                                writer.layout(),
                                plan.keyColumn(),
                                strength,
                                'b',
                                plan.recheck(),
                                execution);
        conflict =
                plan.conflict() == null
                        ? null
                        : new ConflictAction(plan.conflict(), writer, execution);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (triggers != null && !hasBegun) {
            hasBegun = true;
            triggers.begin(plan);
        }
        while (!isOver) {
            @Nullable Object @Nullable [] row = ahead == null ? copy(input.next()) : ahead.next();
            if (row == null) {
                isOver = true;
                if (triggers != null) {
                    triggers.end(plan);
                }
                execution.whenWritten(foreignKeys::settle);
                return null;
            }
            @Nullable Object @Nullable [] written =
                    plan.command() == Query.Command.INSERT ? insert(row) : change(row);
            if (written != null) {
                return returned(written, row);
            }
        }
        return null;
    }

    private static @Nullable Object @Nullable [] copy(@Nullable Object @Nullable [] row) {
        return row == null ? null : row.clone();
    }

    private @Nullable Object[] returned(@Nullable Object[] written, @Nullable Object[] row) {
        @Nullable Object[] output = new @Nullable Object[returning.length];
        for (int i = 0; i < output.length; i++) {
            output[i] = returning[i].value(written, row);
        }
        return output;
    }

    /// Null if nothing was written.
    private @Nullable Object @Nullable [] insert(@Nullable Object[] row) {
        if (!writer.prepare('i', null, row)) {
            return null;
        }
        writer.complete(row);
        if (conflict != null) {
            var clash = conflict.find(row);
            if (clash != null) {
                return conflict.resolve(clash, row);
            }
        }
        writer.insert(row);
        return row;
    }

    private @Nullable Object @Nullable [] change(@Nullable Object[] row) {
        var key = (byte[]) row[plan.keyColumn()];
        // A row that the join found twice is changed once, by the first.
        if (lock == null || key == null) {
            return null;
        }
        if (transaction.hasJustWritten(key)) {
            if (triggers != null) {
                triggers.checkOwn(key);
            } else if (transaction.hasCodeWritten(key)) {
                throw TableWriter.changedByTrigger(
                        plan.command() == Query.Command.DELETE ? 'd' : 'u');
            }
            return null;
        }
        if (lock.take(row) == Found.SKIPPED) {
            return null;
        }
        if (row[plan.keyColumn()] instanceof byte[] found && !Arrays.equals(found, key)) {
            // Others have given it another primary key.
            key = found;
            if (isByKey() || transaction.hasJustWritten(key)) {
                return null;
            }
        }
        @Nullable Object[] before = lock.lockedRow();
        if (plan.command() == Query.Command.DELETE) {
            if (!writer.prepare('d', key, before, null)) {
                return null;
            }
            writer.delete(key, before);
            return before;
        }
        @Nullable Object[] now = before.clone();
        for (int i = 0; i < values.length; i++) {
            now[plan.updated()[i] - 1] = values[i].value(row, Evaluator.NO_ROW);
        }
        if (!writer.prepare('u', key, before, now)) {
            return null;
        }
        writer.complete(now);
        writer.update(key, before, now);
        return now;
    }

    /// Whether rows are looked for by their whole primary key: one that got another is none of
    /// them.
    private boolean isByKey() {
        return plan.input() instanceof Plan.IndexScan scan
                && scan.index().holdsRows()
                && scan.equal().size() == scan.index().parts().size();
    }

    @Override
    public void rewind() {
        throw new IllegalStateException("rows are written once");
    }

    @Override
    public void close() {
        input.close();
    }
}
