package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import org.jspecify.annotations.Nullable;

/// Wraps a node to measure it for EXPLAIN ANALYZE.
final class MeasuredRows implements Rows {

    private final Rows rows;
    private final StepStatistics actual;
    private boolean hasBegun;
    private long nanos;
    private long startupNanos;
    private long count;

    MeasuredRows(Rows rows, StepStatistics actual) {
        this.rows = rows;
        this.actual = actual;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        long start = System.nanoTime();
        var row = rows.next();
        nanos += System.nanoTime() - start;
        if (!hasBegun) {
            hasBegun = true;
            startupNanos = nanos;
        }
        if (row != null) {
            count++;
        }
        return row;
    }

    private void endLoop() {
        if (hasBegun) {
            actual.loops++;
            actual.rows += count;
            actual.startupNanos += startupNanos;
            actual.totalNanos += nanos;
            hasBegun = false;
            count = 0;
            nanos = 0;
        }
    }

    @Override
    public void rewind() {
        endLoop();
        rows.rewind();
    }

    @Override
    public void close() {
        endLoop();
        rows.close();
    }
}
