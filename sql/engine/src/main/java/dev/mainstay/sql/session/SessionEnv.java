package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.RoutineCalls;
import dev.mainstay.sql.function.TriggerCalls;
import dev.mainstay.sql.service.EngineServices;
import dev.mainstay.sql.service.SessionServices;
import dev.mainstay.sql.setting.PlanSettings;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.Formats;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The session's implementation of [Env], through which SQL functions reach it.
public final class SessionEnv implements Env {

    private final SessionContext context;
    private final SearchPath path;

    private RandomGenerator random = new SplittableRandom();
    private @Nullable Transaction transaction;

    /// The current statement's catalog; null until it is first needed.
    private @Nullable StatementCatalog view;

    /// The catalogs of the query that is computing a row; null within the functions that it calls.
    private @Nullable QueryCatalog query;

    /// Counts what may change the session's state: messages, statements, rollbacks, and calls of
    /// functions that have their own role or settings.
    private int events;

    /// Counts SET commands and calls of `set_config`.
    private int assignments;

    private long statementMicros;
    private boolean isQuiet;

    private @Nullable Formats plainFormats;
    private @Nullable Formats formats;

    SessionEnv(SessionContext context) {
        this.context = context;
        this.path = new SearchPath(context);
    }

    void begin(Transaction present) {
        events++;
        transaction = present;
        view = null;
        context.asOf.beginStatement();
    }

    /// Forgets the transaction that has ended, and its catalog.
    void endTransaction() {
        transaction = null;
        view = null;
    }

    /// Runs `work` under a catalog, and under the value of `ha.as_of` that belongs to the catalog.
    <T extends @Nullable Object> T call(StatementCatalog catalog, String point, Supplier<T> work) {
        return call(null, catalog, point, work);
    }

    /// Runs `work` for an open query.
    <T extends @Nullable Object> T call(QueryCatalog catalogs, String point, Supplier<T> work) {
        return call(catalogs, catalogs.current(), point, work);
    }

    private <T extends @Nullable Object> T call(
            @Nullable QueryCatalog inner,
            StatementCatalog catalog,
            String point,
            Supplier<T> work) {
        var outerQuery = query;
        var outerView = view;
        var outerPoint = context.asOf.point;
        query = inner;
        view = catalog;
        context.asOf.point = point;
        try {
            return work.get();
        } finally {
            query = outerQuery;
            view = outerView;
            context.asOf.point = outerPoint;
        }
    }

    public @Nullable QueryCatalog query() {
        return query;
    }

    /// Shows the DDL of a function that has returned to the rest of the statement that called it.
    ///
    /// @param change the transaction's last change of the catalog before the call
    public void followCall(long change) {
        if (query == null) {
            // CREATE TABLE AS, COPY and the expressions of a routine run without an open query.
            if (context.isInFunction()
                    && context.catalog.lastChange(context.transaction()) != change) {
                overrideCatalog(newestCatalog());
            }
            return;
        }
        if (!query.isBehind()) {
            return;
        }
        boolean hasAdoptedCatalog = !query.current().equals(view);
        query.resume();
        if (hasAdoptedCatalog) {
            overrideCatalog(newestCatalog());
        } else {
            view = query.current();
        }
    }

    int events() {
        return events;
    }

    public void noteAssignment() {
        events++;
        assignments++;
    }

    @Override
    public int stateVersion() {
        return query == null ? assignments : assignments + query.resumptions();
    }

    @Override
    public CatalogView planCatalog() {
        // A write may have adopted a newer catalog.
        return query != null && query.isRedefined() && query.current().equals(view)
                ? query.planned()
                : catalog();
    }

    @Override
    public void runWithPlanCatalog(Runnable work) {
        var planned = planCatalog();
        if (planned.epoch() == catalog().epoch()) {
            work.run();
            return;
        }
        var outer = view;
        overrideCatalog(planned);
        try {
            work.run();
        } finally {
            view = outer;
        }
    }

    /// Sets `statement_timestamp()` when a client's message arrives.
    void beginMessage(long nowMicros) {
        events++;
        statementMicros = nowMicros;
    }

    /// Drops the cached catalog, because the catalog or the search path has changed.
    public void forgetCatalog() {
        events++;
        view = null;
    }

    /// Keeps the catalog's definitions, and resolves its search path for the role and the settings
    /// of the moment. A function thus stays with the catalog of an open query that has called it.
    public void renewSearchPath() {
        var known = view;
        forgetCatalog();
        if (known != null && known.definitions() instanceof CatalogSnapshot snapshot) {
            overrideCatalog(path.apply(snapshot));
        }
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

    /// Until a statement has begun in the transaction, returns this node's newest catalog. So a
    /// command that takes no snapshot, such as SET or FETCH, can resolve names at any time.
    @Override
    public CatalogView catalog() {
        return statementCatalog().get();
    }

    StatementCatalog statementCatalog() {
        var known = view;
        if (known == null) {
            var catalog =
                    path.apply(
                            transaction == null
                                    ? context.node.currentCatalog(context.databaseOid)
                                    : catalogOf(transaction));
            known = new StatementCatalog(context, catalog);
            view = known;
        }
        return known;
    }

    private CatalogSnapshot catalogOf(Transaction present) {
        var current = context.catalog.current(present, context.node.transactions());
        return context.asOf.apply(present, current);
    }

    /// Returns a catalog with everything that was committed before now, for a new value of a
    /// setting. A query that has called `set_config` keeps its snapshot.
    CatalogView freshCatalog() {
        if (transaction == null) {
            context.beginStatement(true);
            return catalog();
        }
        context.expireProof();
        return context.callNested(
                context.isViewFixed(),
                () -> {
                    context.beginStatement(true);
                    return catalog();
                });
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
    public CatalogView newestCatalog() {
        var present = catalog();
        return context.catalog
                .latest(context.transaction(), context.node.transactions())
                .withSearchPath(present.searchPath(), present.creationNamespace());
    }

    @Override
    public void overrideCatalog(CatalogView changed) {
        // The catalog of a DDL statement has the search path with which the statement began.
        var catalog =
                context.identity.isPathReplaced() && changed instanceof CatalogSnapshot snapshot
                        ? path.apply(snapshot)
                        : changed;
        view = new StatementCatalog(context, catalog);
    }

    @Override
    public double random() {
        if (random instanceof SeededRandom) {
            context.attempt.save(this, this::saveRandom);
            return random.nextDouble();
        }
        return (double) generate("random", random::nextDouble);
    }

    @Override
    public void beforeEffect() {
        var begun = context.block.begun();
        if (begun != null) {
            begun.dryRun.beforeEffect();
        }
    }

    @Override
    public Object generate(String generator, Supplier<Object> next) {
        var begun = context.block.begun();
        return begun == null ? next.get() : begun.dryRun.generate(generator, next);
    }

    @Override
    public void seed(double value) {
        context.attempt.save(this, this::saveRandom);
        random = new SeededRandom(value);
    }

    boolean isSeeded() {
        return random instanceof SeededRandom;
    }

    private Runnable saveRandom() {
        var before = random instanceof SeededRandom seeded ? new SeededRandom(seeded) : random;
        return () -> random = before;
    }

    @Override
    public @Nullable String setting(String name) {
        if (!PlanSettings.isTracked(name)) {
            CatalogReads.noteUnrepeatable();
        }
        return context.settingHooks.show(name);
    }

    @Override
    public boolean isMirrorSession() {
        return context.client.isMirror();
    }

    @Override
    public String set(String name, @Nullable String value, boolean isLocal) {
        noteAssignment();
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
        CatalogReads.noteUnrepeatable();
        if (!isQuiet) {
            var where = notice.body().fields().where() == null ? context.calls.ofStatement() : null;
            context.sendNotice(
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
    public void reportWait(@Nullable WaitEvent event) {
        context.waitEvent = event;
    }

    @Override
    public void checkCancelled() {
        context.cancellation.check();
        var begun = context.block.begun();
        if (begun != null) {
            begun.dryRun.step();
        }
    }
}
