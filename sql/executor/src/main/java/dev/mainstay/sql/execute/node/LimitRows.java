package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.store.RowOrder;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.type.UnreadValue;
import org.jspecify.annotations.Nullable;

/// Applies OFFSET and LIMIT, and WITH TIES if requested.
final class LimitRows implements Rows {

    private final Execution execution;
    private final Rows input;
    private final Evaluator offset;
    private final Evaluator limit;
    private final @Nullable RowOrder ties;
    private boolean allowsUnread;
    private boolean hasBegun;
    private long left;

    /// See [#expect]. The step above a subquery with a limit usually takes all its rows.
    private long expected = Long.MAX_VALUE;

    private @Nullable Object @Nullable [] last;

    LimitRows(Plan.Limit plan, Execution execution) {
        this.execution = execution;
        input = execution.open(plan.input());
        offset = Evaluators.condition(plan.offset(), execution);
        limit = Evaluators.condition(plan.limit(), execution);
        ties = plan.ties().isEmpty() ? null : SortRows.order(plan.ties(), execution);
        if (ties == null) {
            // The large values of the rows before the offset are never read.
            input.allowUnread();
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            hasBegun = true;
            begin();
        }
        if (left <= 0) {
            return tied();
        }
        var row = input.next();
        if (--left == 0 && ties != null && row != null) {
            last = row.clone();
        }
        return row == null || allowsUnread ? row : UnreadValue.readAll(row);
    }

    private void begin() {
        long skipped =
                count(offset, 0, "OFFSET", SqlState.INVALID_ROW_COUNT_IN_RESULT_OFFSET_CLAUSE);
        left = count(limit, Long.MAX_VALUE, "LIMIT", SqlState.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE);
        last = null;
        // The skipped rows are locked too.
        input.expect(skipped + Math.min(Math.min(expected, left), Long.MAX_VALUE - skipped));
        for (long i = 0; i < skipped && left > 0; i++) {
            execution.checkCancelled();
            if (!input.skip()) {
                left = 0;
            }
        }
    }

    private static long count(Evaluator expression, long none, String clause, SqlState state) {
        if (!(expression.value(Evaluator.NO_ROW, Evaluator.NO_ROW) instanceof Number number)) {
            return none;
        }
        if (number.longValue() < 0) {
            throw new SqlException(state, clause + " must not be negative");
        }
        return number.longValue();
    }

    private @Nullable Object @Nullable [] tied() {
        if (last == null || ties == null) {
            return null;
        }
        var row = input.next();
        if (row == null || ties.compare(last, row) != 0) {
            last = null;
            return null;
        }
        return row;
    }

    @Override
    public void expect(long count) {
        expected = count;
        if (hasBegun) {
            input.expect(Math.min(count, left));
        }
    }

    @Override
    public void allowUnread() {
        allowsUnread = true;
    }

    @Override
    public void rewind() {
        hasBegun = false;
        input.rewind();
    }

    @Override
    public void close() {
        input.close();
    }
}
