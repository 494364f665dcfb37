package dev.mainstay.sql.table;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs INSERT, UPDATE or DELETE on a view with INSTEAD OF triggers.
final class ViewRows implements Rows {

    private final Plan.Modify plan;
    private final Execution execution;
    private final ForeignKeyChecks checks;
    private final Rows input;
    private final TableTriggers triggers;
    private final Evaluator[] values;
    private final ReturningList returning;
    private boolean hasBegun;
    private boolean isDone;

    ViewRows(Plan.Modify plan, ForeignKeyChecks checks, TableLayout layout, Execution execution) {
        this.plan = plan;
        this.execution = execution;
        this.checks = checks;
        triggers = Objects.requireNonNull(checks.triggers(layout));
        input = execution.open(plan.input());
        values = Evaluators.compile(plan.values(), execution);
        returning = new ReturningList(plan, row -> row, execution);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            hasBegun = true;
            triggers.begin(plan);
        }
        while (!isDone) {
            @Nullable Object @Nullable [] read = input.next();
            if (read == null) {
                isDone = true;
                triggers.end(plan);
                execution.whenWritten(checks::runQueued);
                return null;
            }
            @Nullable Object[] row = read.clone();
            @Nullable Object @Nullable [] written =
                    plan.command() == Query.Command.INSERT ? insert(row) : change(row);
            @Nullable Object @Nullable [] output = returning.evaluate(plan.command(), written, row);
            if (output != null) {
                return output;
            }
        }
        return null;
    }

    private @Nullable Object @Nullable [] insert(@Nullable Object[] row) {
        return triggers.fireBeforeRow(TriggerEvent.INSERT, null, row) ? row : null;
    }

    private @Nullable Object @Nullable [] change(@Nullable Object[] row) {
        @Nullable Object[] before = Arrays.copyOf(row, plan.table().columns().size());
        returning.keepOld(null, before);
        if (plan.command() == Query.Command.DELETE) {
            return triggers.fireBeforeRow(TriggerEvent.DELETE, before, null) ? before : null;
        }
        @Nullable Object[] now = before.clone();
        for (int i = 0; i < values.length; i++) {
            now[plan.updated()[i] - 1] = values[i].value(row, Evaluator.NO_ROW);
        }
        return triggers.fireBeforeRow(TriggerEvent.UPDATE, before, now) ? now : null;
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
