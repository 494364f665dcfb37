package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import org.jspecify.annotations.Nullable;

/// Wraps a node to measure it for EXPLAIN ANALYZE.
final class MeasuredRows implements Rows {

    private final Rows rows;
    private final StepStatistics actual;
    private boolean hasBegun;

    MeasuredRows(Rows rows, StepStatistics actual) {
        this.rows = rows;
        this.actual = actual;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        long start = System.nanoTime();
        var row = rows.next();
        long nanos = System.nanoTime() - start;
        // Counted at once: EXPLAIN reads the figures while a subquery that stopped early is still
        // open.
        actual.totalNanos += nanos;
        if (!hasBegun) {
            hasBegun = true;
            actual.loops++;
            actual.startupNanos += nanos;
        }
        if (row != null) {
            actual.rows++;
        }
        return row;
    }

    @Override
    public void rewind() {
        hasBegun = false;
        rows.rewind();
    }

    @Override
    public void close() {
        rows.close();
    }
}
