package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.RoutineCalls;
import dev.mainstay.sql.function.TriggerCalls;
import dev.mainstay.sql.service.EngineServices;
import dev.mainstay.sql.service.SessionServices;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.Formats;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The session's implementation of [Env], through which SQL functions reach it.
final class SessionEnv implements Env {

    private final SessionContext context;
    private final SearchPath path;

    private RandomGenerator random = new SplittableRandom();
    private @Nullable Transaction transaction;

    /// The current statement's catalog; null until it is first needed.
    private @Nullable CatalogView view;

    private long statementMicros;
    private boolean isQuiet;

    private @Nullable Formats plainFormats;
    private @Nullable Formats formats;

    SessionEnv(SessionContext context) {
        this.context = context;
        this.path = new SearchPath(context);
    }

    void begin(Transaction present) {
        transaction = present;
        view = null;
        context.asOf.beginStatement();
    }

    /// Sets `statement_timestamp()` when a client's message arrives.
    void beginMessage(long nowMicros) {
        statementMicros = nowMicros;
    }

    /// Drops the cached catalog, because the catalog or the search path has changed.
    void forgetCatalog() {
        view = null;
    }

    @Override
    public Formats formats() {
        var plain = context.settings.formats(context.block.startMicros());
        var known = formats;
        if (known == null || !plain.equals(plainFormats)) {
            known = plain.withNames(new SessionNames(this));
            plainFormats = plain;
            formats = known;
        }
        return known;
    }

    @Override
    public long statementMicros() {
        return statementMicros;
    }

    @Override
    public CatalogView catalog() {
        var known = view;
        if (known == null) {
            if (transaction == null) {
                throw new IllegalStateException("no statement has begun");
            }
            var present = context.catalog.current(transaction, context.node.transactions());
            known = path.apply(context.asOf.apply(transaction, present));
            view = known;
        }
        return known;
    }

    /// Returns the current statement's catalog or, between transactions and under `ha.as_of`, the
    /// newest catalog.
    CatalogView latestCatalog() {
        var present = transaction;
        return present != null && present.equals(context.block.begun()) && !context.asOf.isPast()
                ? catalog()
                : context.node.currentCatalog(context.databaseOid);
    }

    @Override
    public void overrideCatalog(CatalogView changed) {
        view = changed;
    }

    @Override
    public double random() {
        return random.nextDouble();
    }

    @Override
    public void seed(double value) {
        random = new SeededRandom(value);
    }

    @Override
    public @Nullable String setting(String name) {
        return context.state.show(name);
    }

    @Override
    public String set(String name, @Nullable String value, boolean isLocal) {
        context.settings.set(name, value, isLocal);
        return String.valueOf(context.settings.show(name));
    }

    @Override
    public SessionServices session() {
        return context.sessionServices;
    }

    @Override
    public EngineServices engine() {
        return context.engineServices;
    }

    @Override
    public RoutineCalls routines() {
        return context.dispatcher.routines();
    }

    @Override
    public TriggerCalls triggers() {
        return context.dispatcher.routines();
    }

    @Override
    public void sendNotice(Notice notice) {
        if (!isQuiet) {
            var where = notice.body().fields().where() == null ? context.calls.ofStatement() : null;
            context.client.sendNotice(
                    where == null
                            ? notice
                            : new Notice(notice.severity(), notice.body().withWhere(where)));
        }
    }

    /// Suppresses notices while the session does work that its client did not ask for.
    void setQuiet(boolean isQuiet) {
        this.isQuiet = isQuiet;
    }

    @Override
    public void checkCancelled() {
        context.cancellation.check();
    }
}
