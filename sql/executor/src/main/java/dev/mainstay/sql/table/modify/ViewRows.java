package dev.mainstay.sql.table.modify;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.write.ForeignKeyChecks;
import dev.mainstay.sql.table.write.TableTriggers;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs INSERT, UPDATE, DELETE or MERGE on a view with INSTEAD OF triggers.
public final class ViewRows implements Rows.Once {

    private final Plan.Modify plan;
    private final Execution execution;
    private final ForeignKeyChecks checks;
    private final Rows input;

    /// Null only for a MERGE whose clauses all do nothing.
    private final @Nullable TableTriggers triggers;

    private final List<MergedRows.Step> steps;
    private final Evaluator[] values;
    private final ReturningList returning;
    private boolean hasBegun;
    private boolean isDone;

    public ViewRows(
            Plan.Modify plan, ForeignKeyChecks checks, TableLayout layout, Execution execution) {
        this.plan = plan;
        this.execution = execution;
        this.checks = checks;
        triggers = checks.triggers(layout);
        steps = plan.steps().stream().map(step -> MergedRows.Step.of(step, execution)).toList();
        input = execution.open(plan.input());
        values = Evaluators.compile(plan.values(), execution);
        returning = new ReturningList(plan, row -> row, execution);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (triggers == null) {
            return null;
        }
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
            @Nullable Object @Nullable [] output =
                    plan.command() == Query.Command.MERGE
                            ? merge(row)
                            : write(plan.command(), plan.updated(), values, row);
            if (output != null) {
                return output;
            }
        }
        return null;
    }

    private @Nullable Object @Nullable [] merge(@Nullable Object[] row) {
        for (var step : steps) {
            if (step.accepts(row)) {
                var command = step.plan().command();
                return command == Query.Command.SELECT
                        ? null
                        : write(command, step.plan().columns(), step.values(), row);
            }
        }
        return null;
    }

    /// Fires the triggers for a row of the input, which begins with the view's columns. Returns the
    /// values of RETURNING, or null if a trigger has skipped the row.
    private @Nullable Object @Nullable [] write(
            Query.Command command, int[] columns, Evaluator[] assigned, @Nullable Object[] row) {
        @Nullable Object[] before = Arrays.copyOf(row, plan.table().columns().size());
        @Nullable Object[] now = before.clone();
        for (int i = 0; i < assigned.length; i++) {
            now[columns[i] - 1] = assigned[i].value(row, Evaluator.NO_ROW);
        }
        if (command != Query.Command.INSERT) {
            returning.keepOld(null, before);
        }
        var fired = Objects.requireNonNull(triggers);
        boolean isWritten =
                switch (command) {
                    case INSERT -> fired.fireBeforeRow(TriggerEvent.INSERT, null, now);
                    case UPDATE -> fired.fireBeforeRow(TriggerEvent.UPDATE, before, now);
                    case DELETE -> fired.fireBeforeRow(TriggerEvent.DELETE, before, null);
                    case SELECT, MERGE -> throw new AssertionError(command);
                };
        return returning.evaluate(command, isWritten ? now : null, row);
    }

    @Override
    public void close() {
        input.close();
    }
}
