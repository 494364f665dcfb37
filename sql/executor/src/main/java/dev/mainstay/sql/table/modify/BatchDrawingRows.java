package dev.mainstay.sql.table.modify;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.service.Sequences;
import org.jspecify.annotations.Nullable;

/// The input of an INSERT whose sequence values come from a remote leader. It draws them in a
/// batch.
final class BatchDrawingRows implements Rows.Once {

    private final Rows input;
    private final Sequences.Batch draws;

    BatchDrawingRows(Rows input, Plan.Modify insert, Execution execution) {
        this.input = input;
        draws =
                execution
                        .env()
                        .engine()
                        .sequences()
                        .newBatch(() -> EarlyEvaluation.allowsEarlyDraws(insert, execution));
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        return draws.<@Nullable Object @Nullable []>run(input::next);
    }

    @Override
    public void close() {
        input.close();
        draws.close();
    }
}
