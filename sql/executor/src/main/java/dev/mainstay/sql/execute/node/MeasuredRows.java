package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.spill.TempFileQuota;
import dev.mainstay.sql.txn.WriteCounts;
import org.jspecify.annotations.Nullable;

/// Wraps a node to measure it for EXPLAIN ANALYZE.
final class MeasuredRows implements Rows {

    private final Rows rows;
    private final StepStatistics actual;
    private final WriteCounts written;
    private final @Nullable TempFileQuota files = TempFileQuota.current();

    /// A write without RETURNING has rows only so that its caller can count them.
    private final boolean returnsRows;

    private boolean hasBegun;

    MeasuredRows(Plan plan, Rows rows, StepStatistics actual, WriteCounts written) {
        returnsRows = !(plan instanceof Plan.Modify) || plan.width() > 0;
        this.written = written;
        this.rows = rows;
        this.actual = actual;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        count(-1);
        long start = System.nanoTime();
        var row = rows.next();
        measure(start, row != null);
        return row;
    }

    @Override
    public boolean skip() {
        count(-1);
        long start = System.nanoTime();
        boolean hasRow = rows.skip();
        measure(start, hasRow);
        return hasRow;
    }

    private void measure(long start, boolean hasRow) {
        long nanos = System.nanoTime() - start;
        count(1);
        // Counted at once: EXPLAIN reads the figures while a subquery that stopped early is still
        // open.
        actual.totalNanos += nanos;
        if (!hasBegun) {
            hasBegun = true;
            actual.loops++;
            actual.startupNanos += nanos;
        }
        if (hasRow && returnsRows) {
            actual.rows++;
        }
    }

    @Override
    public void expect(long count) {
        rows.expect(count);
    }

    @Override
    public void allowUnread() {
        rows.allowUnread();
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

    /// Subtracts the session's counters before a call and adds them after it, which leaves the
    /// step's share.
    private void count(int sign) {
        actual.keysWritten += sign * written.keys;
        actual.bytesWritten += sign * written.bytes;
        if (files != null) {
            actual.tempRead += sign * files.bytesRead();
            actual.tempWritten += sign * files.bytesWritten();
        }
    }
}
