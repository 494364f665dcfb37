package dev.mainstay.sql.session;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.txn.StatementSnapshot;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A planned statement that has started, with the snapshot that it owns: the view of the store, the
/// position in the transaction's own writes, and the catalog. Each row is computed under that
/// snapshot, whoever asks for the row and whatever has run since. That includes the scans and
/// subplans that open late, large values, and stable functions.
final class OpenQuery implements Rows {

    private final SessionContext context;
    private final Engine.Prepared plan;
    private final Rows rows;
    private final StatementSnapshot snapshot;
    private final StatementCatalog catalog;

    /// The value of `ha.as_of` that has chosen the catalog.
    private final String point;

    private final Supplier<@Nullable Object @Nullable []> nextInSnapshot;
    private boolean isClosed;

    private OpenQuery(SessionContext context, Engine.Prepared plan, Rows rows) {
        this.context = context;
        this.plan = plan;
        this.rows = rows;
        catalog = context.env.statementCatalog();
        point = context.asOf.point;
        var retained = context.transaction().snapshots().retain();
        snapshot = retained;
        Supplier<@Nullable Object @Nullable []> next = rows::next;
        nextInSnapshot = () -> retained.call(next);
    }

    /// Starts a plan under the current statement's snapshot. The query is listed in
    /// [SessionContext#queries] until it is closed.
    static OpenQuery start(
            SessionContext context, Engine.Prepared plan, @Nullable Object[] arguments) {
        var rows = context.engine().run(plan, arguments, context.work());
        var query = new OpenQuery(context, plan, rows);
        context.queries.add(query);
        return query;
    }

    /// Whether the query may still read a relation, which DDL must then leave alone.
    boolean reads(int relation) {
        return plan.isQueryOf(relation);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (isClosed) {
            return null;
        }
        return context.env.call(catalog, point, nextInSnapshot);
    }

    @Override
    public void rewind() {
        throw new IllegalStateException("rows are read once");
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        context.queries.remove(this);
        try {
            rows.close();
        } finally {
            snapshot.release();
        }
    }
}
