package dev.mainstay.sql.session;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.txn.StatementSnapshot;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a query that a function reads while it runs other statements. Rows are fetched in
/// batches, each under the query's original snapshot.
final class SuspendedQuery implements Rows {

    private static final int BATCH = 1000;
    private static final long BATCH_BYTES = 1 << 20;

    private final Rows source;
    private final Transaction transaction;
    private final List<@Nullable Object[]> batch = new ArrayList<>();
    private int next;
    private @Nullable StatementSnapshot view;
    private boolean isOver;

    private SuspendedQuery(Rows source, Transaction transaction) {
        this.source = source;
        this.transaction = transaction;
    }

    static SuspendedQuery of(Rows source, Transaction transaction) {
        var kept = new SuspendedQuery(source, transaction);
        kept.fill(BATCH);
        if (!kept.isOver) {
            kept.view = transaction.snapshots().keep();
        }
        return kept;
    }

    boolean isOver() {
        return isOver;
    }

    /// Reads all remaining rows, because the procedure is about to end its transaction.
    void readAll() {
        while (!isOver && view != null) {
            var present = transaction.snapshots().enter();
            try {
                transaction.snapshots().resume(view);
                fill(Integer.MAX_VALUE);
            } finally {
                transaction.snapshots().leave(present);
            }
        }
    }

    /// Appends rows to the unread ones, up to `count` in all.
    private void fill(int count) {
        batch.subList(0, next).clear();
        next = 0;
        long bytes = 0;
        while (batch.size() < count && (bytes < BATCH_BYTES || count > BATCH)) {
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
    public @Nullable Object @Nullable [] next() {
        if (next == batch.size() && !isOver && view != null) {
            var present = transaction.snapshots().enter();
            try {
                transaction.snapshots().resume(view);
                fill(BATCH);
            } finally {
                transaction.snapshots().leave(present);
            }
        }
        return next < batch.size() ? batch.get(next++) : null;
    }

    @Override
    public void rewind() {
        throw new IllegalStateException("rows are read once");
    }

    @Override
    public void close() {
        isOver = true;
        source.close();
    }
}
