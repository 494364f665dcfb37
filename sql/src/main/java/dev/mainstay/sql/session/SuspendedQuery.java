package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.txn.StatementSnapshot;
import dev.mainstay.sql.txn.TransactionSnapshots;
import dev.mainstay.sql.type.ValueSize;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The rows of a query that a function reads while it runs other statements. Rows are fetched in
/// batches, each under the query's original snapshot and catalog.
///
/// The batches have the sizes of PostgreSQL's `exec_for_query`. A loop that exits early shows them
/// by the rows that it has locked, and by the side effects and errors of its query.
final class SuspendedQuery implements Rows {

    private static final int FIRST_BATCH = 10;
    private static final int BATCH = 50;
    private static final long BATCH_BYTES = 1 << 20;

    private final Rows source;
    private final SessionContext context;
    private final Engine.@Nullable Prepared plan;
    private final TransactionSnapshots snapshots;
    private final StatementSnapshot snapshot;
    private final CatalogView catalog;
    private final ArrayDeque<@Nullable Object[]> batch = new ArrayDeque<>();
    private final boolean readsAhead;
    private boolean hasBegun;
    private boolean isOver;

    /// Registers the query in [SessionContext#loops] until it is closed.
    ///
    /// @param plan null for a utility statement
    /// @param readsAhead false to fetch one row at a time
    SuspendedQuery(
            Rows source,
            SessionContext context,
            Engine.@Nullable Prepared plan,
            boolean readsAhead) {
        this.source = source;
        this.context = context;
        this.plan = plan;
        this.readsAhead = readsAhead;
        catalog = context.view();
        snapshots = context.transaction().snapshots();
        snapshot = snapshots.lend();
        context.loops.add(this);
    }

    boolean reads(int relation) {
        return plan != null && plan.isQueryOf(relation);
    }

    /// Reads all remaining rows, because the procedure is about to end its transaction.
    void readAll() {
        fetch(Integer.MAX_VALUE, Long.MAX_VALUE);
        close();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (batch.isEmpty()) {
            fetch(!readsAhead ? 1 : hasBegun ? BATCH : FIRST_BATCH, BATCH_BYTES);
        }
        return batch.poll();
    }

    private void fetch(int count, long bytesMax) {
        if (isOver) {
            return;
        }
        if (!hasBegun) {
            // The query is still the current statement, and may write.
            hasBegun = true;
            fill(count, bytesMax);
            return;
        }
        var presentCatalog = context.view();
        var present = snapshots.enter();
        try {
            snapshots.resume(snapshot);
            context.env.overrideCatalog(catalog);
            fill(count, bytesMax);
        } finally {
            snapshots.leave(present);
            context.env.overrideCatalog(presentCatalog);
        }
    }

    private void fill(int count, long bytesMax) {
        long bytes = 0;
        while (batch.size() < count && bytes < bytesMax) {
            var row = source.next();
            if (row == null) {
                isOver = true;
                source.close();
                return;
            }
            batch.add(row.clone());
            bytes += ValueSize.of(row);
        }
    }

    @Override
    public void rewind() {
        throw new IllegalStateException("rows are read once");
    }

    /// Ends the query. The rows that were fetched stay readable.
    @Override
    public void close() {
        isOver = true;
        context.loops.remove(this);
        source.close();
        snapshots.giveBack(snapshot);
    }
}
