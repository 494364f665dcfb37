package dev.mainstay.sql.table.modify;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.LargeValues;
import dev.mainstay.sql.table.write.LastWrite;
import dev.mainstay.sql.table.write.ResultTable;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Evaluates RETURNING for the rows that a step writes. Belongs to one statement's thread.
final class ReturningList {

    private final Relation table;
    private final Evaluator[] values;
    private final UnaryOperator<@Nullable Object[]> withSystemColumns;

    /// Whether the list reads OLD, NEW or `merge_action()`.
    private final boolean isExtended;

    /// Which columns of OLD the list reads.
    private final BitSet oldColumns = new BitSet(0);

    /// The row that is being replaced or deleted, with the root's columns.
    private @Nullable Object @Nullable [] old;

    ReturningList(
            Plan.Modify plan,
            UnaryOperator<@Nullable Object[]> withSystemColumns,
            Execution execution) {
        this.withSystemColumns = withSystemColumns;
        table = plan.table();
        values = Evaluators.compile(plan.returning(), execution);
        int first = Plan.Modify.oldRowOffset(table);
        isExtended = LastWrite.readsFrom(plan.returning(), first);
        for (int i = 0; isExtended && i < table.columns().size(); i++) {
            int position = first + i;
            oldColumns.set(
                    i,
                    plan.returning().stream()
                            .anyMatch(value -> LargeValues.uses(value, 0, position)));
        }
    }

    /// Remembers the row that is about to be updated or deleted. Its large values are read now,
    /// because the write gives their chunks up.
    ///
    /// @param holder the table whose columns the row has; null for a view
    void keepOld(@Nullable ResultTable holder, @Nullable Object[] row) {
        if (isExtended) {
            old =
                    LargeValue.resolve(
                            (holder == null ? row : holder.ofRoot(row)).clone(), oldColumns::get);
        }
    }

    /// Ends the write of a row, and returns the values of the list; null if nothing was written.
    ///
    /// @param written the new row, or the deleted one
    /// @param input the plan's row that caused the write
    @Nullable Object @Nullable [] evaluate(
            Query.Command command,
            @Nullable Object @Nullable [] written,
            @Nullable Object[] input) {
        @Nullable Object @Nullable [] before = old;
        old = null;
        if (written == null) {
            return null;
        }
        @Nullable Object[] whole = withSystemColumns.apply(written);
        if (isExtended) {
            int action = Plan.Modify.actionOffset(table);
            whole = Arrays.copyOf(whole, action + 1);
            put(before, whole, Plan.Modify.oldRowOffset(table));
            put(
                    command == Query.Command.DELETE ? null : written,
                    whole,
                    Plan.Modify.newRowOffset(table));
            whole[action] = command.name();
        }
        @Nullable Object[] output = new @Nullable Object[values.length];
        for (int i = 0; i < output.length; i++) {
            output[i] = values[i].value(whole, input);
        }
        return output;
    }

    /// Copies a row with its `tableoid`, which only the row of a parent table has already.
    private void put(@Nullable Object @Nullable [] row, @Nullable Object[] into, int offset) {
        if (row != null) {
            int width = table.columns().size();
            System.arraycopy(row, 0, into, offset, width);
            into[offset + width] =
                    row.length > width ? row[width] : (Object) Integer.toUnsignedLong(table.oid());
        }
    }
}
