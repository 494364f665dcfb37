package dev.mainstay.sql.session;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.statemachine.tuning.Thresholds;
import org.jspecify.annotations.Nullable;

/// The rows of a query that a function reads while it runs other statements.
///
/// Rows are fetched in batches, which have the sizes of PostgreSQL's `exec_for_query`. A loop that
/// exits early shows these sizes by the rows that it has locked, and by the side effects and errors
/// of its query.
public final class SuspendedQuery implements Rows.Once {

    private static final int FIRST_BATCH = 10;
    private static final int BATCH = 50;

    /// Rows that were read ahead spill to a file beyond this size.
    private static final long HEAP_BYTES = Thresholds.of(1 << 20, 256);

    private final Rows source;
    private final SessionContext context;
    private final boolean readsAhead;

    /// The rows that were read ahead; null if there are none.
    private @Nullable MaterializedRows ahead;

    private boolean hasBegun;
    private boolean isOver;

    /// Registers the query in [SessionContext#loops] until it is closed.
    ///
    /// @param readsAhead false to fetch one row at a time
    public SuspendedQuery(Rows source, SessionContext context, boolean readsAhead) {
        this.source = source;
        this.context = context;
        this.readsAhead = readsAhead;
        context.loops.add(this);
    }

    /// Reads all remaining rows, because the procedure is about to end its transaction.
    public void readAll() {
        readAhead(Long.MAX_VALUE);
        source.close();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        var row = ahead == null ? null : ahead.next();
        if (row != null || isOver) {
            return row;
        }
        dropAhead();
        var batch = readAhead(!readsAhead ? 1 : hasBegun ? BATCH : FIRST_BATCH);
        hasBegun = true;
        return batch.next();
    }

    private MaterializedRows readAhead(long count) {
        var rows = ahead == null ? new MaterializedRows(HEAP_BYTES) : ahead;
        ahead = rows;
        for (long i = 0; i < count && !isOver; i++) {
            var row = source.next();
            if (row == null) {
                isOver = true;
            } else {
                rows.add(row);
            }
        }
        return rows;
    }

    private void dropAhead() {
        if (ahead != null) {
            ahead.close();
            ahead = null;
        }
    }

    @Override
    public void close() {
        isOver = true;
        context.loops.remove(this);
        dropAhead();
        source.close();
    }
}
