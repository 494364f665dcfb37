package dev.mainstay.sql.session;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.Prepared;
import dev.mainstay.sql.txn.StatementSnapshot;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A planned statement that has started, with the snapshot that it owns: the view of the store, and
/// the position in the transaction's own writes. Each row is computed under that snapshot, whoever
/// asks for the row and whatever has run since. That includes the scans and subplans that open
/// late, large values, and stable functions.
///
/// The role, the settings and the definitions of functions are those of the moment: see
/// [QueryCatalog].
public final class OpenQuery implements Rows.Once {

    private final SessionContext context;
    private final Prepared plan;
    private final Rows rows;
    private final StatementSnapshot snapshot;
    private final QueryCatalog catalog;

    /// The value of `ha.as_of` that has chosen the catalog.
    private final String point;

    private final Supplier<@Nullable Object @Nullable []> nextInSnapshot;
    private boolean isClosed;

    /// The value of [SessionEnv#events] after the last row.
    private int events;

    private OpenQuery(SessionContext context, Prepared plan, boolean isWriting, Rows rows) {
        this.context = context;
        this.plan = plan;
        this.rows = rows;
        catalog = new QueryCatalog(context, isWriting);
        events = context.env.events();
        point = context.asOf.point;
        var retained = context.transaction().snapshots().retain();
        snapshot = retained;
        Supplier<@Nullable Object @Nullable []> next = rows::next;
        nextInSnapshot = () -> retained.call(next);
    }

    /// Starts a plan under the current statement's snapshot. The query is listed in
    /// [SessionContext#queries] until it is closed.
    public static OpenQuery start(
            SessionContext context, CompiledStatement compiled, @Nullable Object[] arguments) {
        var plan = Objects.requireNonNull(compiled.prepared());
        var listener = context.log.plans.listener(compiled.source().text(), plan, arguments);
        var rows = context.engine().run(plan, arguments, context.work(), listener);
        context.tracking.notePlan(rows);
        // A cursor or a function may stop at any row.
        rows.expect(0);
        var query = new OpenQuery(context, plan, !plan.isReadOnly() && !compiled.isQuery(), rows);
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
        if (events != context.env.events()) {
            var _ =
                    snapshot.call(() -> {
                        catalog.resume();
                        return catalog;
                    });
        }
        int resumptions = catalog.resumptions();
        var row = context.env.call(catalog, point, nextInSnapshot);
        if (resumptions != catalog.resumptions()) {
            // The row may name an object that one of its functions has just created.
            context.env.overrideCatalog(catalog.current().get());
        }
        events = context.env.events();
        return row;
    }

    @Override
    public void expect(long count) {
        rows.expect(count);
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
