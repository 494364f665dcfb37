package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import org.jspecify.annotations.Nullable;

/// Produces the rows of a VALUES list. Each row is compiled only when it is needed, since most are
/// used once.
final class ValuesRows implements Rows {

    private final Plan.ValuesScan scan;
    private final Execution execution;
    private final @Nullable Object[] output;
    private int at;

    ValuesRows(Plan.ValuesScan scan, Execution execution) {
        this.scan = scan;
        this.execution = execution;
        output = new @Nullable Object[scan.width()];
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (at == scan.rows().size()) {
            return null;
        }
        execution.checkCancelled();
        var row = Evaluators.compile(scan.rows().get(at++), execution);
        return ProjectRows.fill(output, row, Evaluator.NO_ROW);
    }

    @Override
    public void rewind() {
        at = 0;
    }

    @Override
    public void close() {}
}
