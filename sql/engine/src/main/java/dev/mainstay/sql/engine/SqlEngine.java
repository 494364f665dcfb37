package dev.mainstay.sql.engine;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.access.BuiltInFunctionGrants;
import dev.mainstay.sql.access.RestrictedOperators;
import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.analyze.BoundParameters;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ExpressionLocations;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.SessionStmt.ExplainStmt;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableStmt;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogChangedException;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.change.TableChanges;
import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.dispatch.CatalogRepair;
import dev.mainstay.sql.ddl.dispatch.ConcurrentIndexes;
import dev.mainstay.sql.ddl.dispatch.DdlExecutor;
import dev.mainstay.sql.ddl.table.ConcurrentDetach;
import dev.mainstay.sql.engine.cache.PlanCache;
import dev.mainstay.sql.engine.cache.RoutinePlans;
import dev.mainstay.sql.engine.cache.SharedPlans;
import dev.mainstay.sql.engine.cache.StatementTemplate;
import dev.mainstay.sql.engine.explain.AutoExplainedRows;
import dev.mainstay.sql.engine.explain.ExplainRun;
import dev.mainstay.sql.engine.prepare.DescriptorAnalyzer;
import dev.mainstay.sql.engine.prepare.PastTableLookup;
import dev.mainstay.sql.engine.prepare.PlannedStatement;
import dev.mainstay.sql.engine.prepare.RestrictedViews;
import dev.mainstay.sql.engine.prepare.SessionPlanContext;
import dev.mainstay.sql.engine.prepare.StatementLocks;
import dev.mainstay.sql.engine.prepare.StatementPlanner;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.node.Executor;
import dev.mainstay.sql.execute.node.RangeSteps;
import dev.mainstay.sql.execute.parallel.RangeServer;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.maintenance.AnalyzeTables;
import dev.mainstay.sql.maintenance.AutoAnalyze;
import dev.mainstay.sql.maintenance.ReindexAndCluster;
import dev.mainstay.sql.maintenance.VectorUpkeep;
import dev.mainstay.sql.memory.BoundedCache;
import dev.mainstay.sql.memory.HeapUser;
import dev.mainstay.sql.memory.ParallelWorkers;
import dev.mainstay.sql.parse.NormalizedStatement;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.plan.Planner;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.policy.PolicyRewrite;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.sequence.SequenceAllocator;
import dev.mainstay.sql.sequence.SessionSequences;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.EngineServices;
import dev.mainstay.sql.service.MemberRequest.AboutSessions;
import dev.mainstay.sql.service.Phases;
import dev.mainstay.sql.service.Publishers;
import dev.mainstay.sql.service.ScanHelpers;
import dev.mainstay.sql.service.SessionServices;
import dev.mainstay.sql.service.TableActivity;
import dev.mainstay.sql.session.Dispatcher;
import dev.mainstay.sql.session.Engine;
import dev.mainstay.sql.session.Engine.StatementContext;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.command.StatementDispatcher;
import dev.mainstay.sql.session.monitor.SessionViews;
import dev.mainstay.sql.session.service.SessionServiceFactory;
import dev.mainstay.sql.session.statement.Prepared;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.subscription.RemoteRelation;
import dev.mainstay.sql.subscription.TableApplier;
import dev.mainstay.sql.system.LargeObjectRows;
import dev.mainstay.sql.system.SystemCatalog;
import dev.mainstay.sql.table.StoredSizes;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.table.modify.EarlyEvaluation;
import dev.mainstay.sql.table.rewrite.SortedLoad;
import dev.mainstay.sql.table.rewrite.TableRewrite;
import dev.mainstay.sql.table.scan.RowChangeTexts;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.type.TypeNames;
import dev.mainstay.sql.undo.SessionUndo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The SQL engine of one node: it connects parser, analyzer, planner, executor and DDL. Parse trees
/// and plans are cached by statement text for all sessions. Thread-safe.
public final class SqlEngine implements Engine {

    private static final long TEXT_BYTES_KEPT = 32 << 20;
    private static final long FINGERPRINT_BYTES_KEPT = 8 << 20;

    /// The most bytes of syntax tree per character of text.
    private static final long TREE_BYTES = 64;

    /// Longer texts are rarely sent twice, and would fill the heap.
    private static final int KEPT_LENGTH_MAX = 10_000;

    private final TransactionManager transactions;
    private final Cluster cluster;
    private final Publishers publishers;
    private final ScanHelpers scanHelpers;
    private final StoredTables tables;
    private final SequenceAllocator sequences;
    private final TableChanges changes;

    private final BoundedCache<String, List<StatementSource>> texts =
            new BoundedCache<>(TEXT_BYTES_KEPT);
    private final BoundedCache<String, Fingerprint> fingerprints =
            new BoundedCache<>(FINGERPRINT_BYTES_KEPT);
    private final StatementPlanner planner;
    private final PlanCache plans = new PlanCache();
    private final SharedPlans sharedPlans;
    private final RoutinePlans routinePlans;
    private final ParallelWorkers workers = new ParallelWorkers();

    public SqlEngine(TransactionManager transactions, Cluster cluster) {
        this(transactions, cluster, Publishers.NONE, ScanHelpers.NONE);
    }

    public SqlEngine(
            TransactionManager transactions,
            Cluster cluster,
            Publishers publishers,
            ScanHelpers scanHelpers) {
        this.publishers = publishers;
        this.scanHelpers = scanHelpers;
        this.transactions = transactions;
        this.cluster = cluster;
        this.tables = new StoredTables(transactions);
        this.planner = new StatementPlanner(tables);
        this.sharedPlans = new SharedPlans(planner);
        this.routinePlans = new RoutinePlans(planner);
        this.sequences = new SequenceAllocator(transactions);
        this.changes = new TableChanges(transactions);
    }

    /// Creates the automatic ANALYZE of the node that has these sessions.
    public AutoAnalyze autoAnalyze(Sessions sessions, CatalogStore catalogs) {
        return new AutoAnalyze(transactions, tables, sessions, catalogs);
    }

    /// Creates the upkeep of the node's vector indexes.
    public VectorUpkeep vectorUpkeep(Sessions sessions, Path directory, long reserveBytes) {
        return new VectorUpkeep(transactions, tables.graphs, sessions, directory, reserveBytes);
    }

    /// See [CatalogRepair].
    public static List<String> repair(TransactionManager transactions, CatalogStore catalog) {
        return CatalogRepair.run(transactions, catalog);
    }

    /// Serves another node's sequence request; see [SequenceAllocator#serve].
    public byte[] serveSequenceRequest(byte[] question) {
        return sequences.serve(question);
    }

    /// Creates the server of other nodes' parallel scans.
    public RangeServer rangeServer(Sessions sessions) {
        return new RangeServer(
                transactions.store(), tables, workers, sessions::currentCatalog, RangeSteps::new);
    }

    @Override
    public EngineServices services(Env env, int databaseOid) {
        var analyzer = new DescriptorAnalyzer(env, tables);
        var display = new DescriptorTexts(env);
        return new EngineServices(
                cluster,
                publishers,
                scanHelpers,
                workers,
                analyzer,
                analyzer,
                display,
                display,
                new LargeObjectRows(env, new SystemCatalog(env)),
                tables.activity(databaseOid),
                new StoredSizes(transactions, tables, env),
                tables.indexChecks(env),
                changes.of(env),
                new RowChangeTexts(env),
                new SessionUndo(env, tables),
                new SessionSequences(sequences, env));
    }

    @Override
    public TableActivity activity(int databaseOid) {
        return tables.activity(databaseOid);
    }

    @Override
    public Dispatcher dispatcher(SessionContext session) {
        return new StatementDispatcher(session);
    }

    @Override
    public SessionServices sessionServices(SessionContext session) {
        return SessionServiceFactory.create(session, new SessionViews(session));
    }

    @Override
    public List<Map<String, @Nullable Object>> answer(Sessions sessions, AboutSessions request) {
        return SessionViews.rowsFor(sessions, request);
    }

    @Override
    public void retain(IntPredicate databaseExists, IntFunction<CatalogView> catalogs) {
        tables.retain(databaseExists, catalogs);
    }

    @Override
    public Fingerprint fingerprint(StatementSource source) {
        var key = source.statementText();
        var known = fingerprints.get(key);
        if (known == null) {
            var outline =
                    NormalizedStatement.of(source.text(), source.raw().from(), source.raw().to());
            known = new Fingerprint(outline.id(), outline.innerId(), outline.text());
            if (key.length() <= NormalizedStatement.LENGTH_MAX) {
                fingerprints.offer(key, known, 4L * key.length());
            }
        }
        return known;
    }

    @Override
    public List<StatementSource> parse(String text, Consumer<Notice> listener) {
        var known = texts.get(text);
        if (known == null) {
            known = new ArrayList<>();
            var notices = new ArrayList<Notice>(0);
            for (var raw : Parser.parse(text, notices::add)) {
                known.add(new StatementSource(text, raw));
            }
            notices.forEach(listener);
            if (text.length() <= KEPT_LENGTH_MAX && notices.isEmpty()) {
                texts.offer(text, known, TREE_BYTES * text.length());
            }
        }
        return known;
    }

    @Override
    public Prepared prepare(
            StatementSource source,
            List<Integer> types,
            @Nullable VariableResolver variables,
            StatementContext work) {
        if (variables != null) {
            return routinePlans.plan(source, types, variables, work);
        }
        // A shared plan has parameters in place of constants, which auto_explain would show.
        boolean mayShare =
                source.use() == StatementSource.Use.UNNAMED
                        && types.isEmpty()
                        && work.settings().logs().explainMinDuration < 0;
        var template = mayShare ? StatementTemplate.of(source) : null;
        if (template != null) {
            var shared = sharedPlans.find(template, work, () -> ownPlan(source, types, work));
            var bound =
                    shared == null
                            ? null
                            : shared.bind(
                                    template.literals(),
                                    work.env(),
                                    values -> execution(values, work));
            if (bound != null) {
                return bound;
            }
        }
        return ownPlan(source, types, work);
    }

    private PlannedStatement ownPlan(
            StatementSource source, List<Integer> types, StatementContext work) {
        var key = PlanCache.key(source, types, work);
        var known = key == null ? null : plans.find(key, work.env());
        if (known == null) {
            long before = HeapUser.allocatedByThread();
            known = planner.plan(source, types, null, work);
            if (key != null && known.past() == null && known.isReusable()) {
                plans.keep(key, known, HeapUser.allocatedByThread() - before, work.env());
            }
        }
        return known;
    }

    @Override
    public boolean lockTables(Prepared prepared, boolean mayReadOld, StatementContext work) {
        return ((PlannedStatement) prepared).locks().take(work.transaction(), mayReadOld);
    }

    @Override
    public boolean tryLockTables(Prepared prepared, StatementContext work) {
        return ((PlannedStatement) prepared).locks().takeIfFree(work.transaction());
    }

    @Override
    public PlannedRows run(
            Prepared prepared,
            @Nullable Object[] given,
            StatementContext work,
            @Nullable PlanListener listener) {
        var planned = (PlannedStatement) prepared;
        @Nullable Object[] arguments = planned.arguments(given);
        var plan = planner.planToRun(planned, arguments, work);
        var execution = execution(arguments, work);
        if (!plan.isReadOnly() && work.transaction().prefetch.isUseful()) {
            execution.prefetchLocks(
                    () -> EarlyEvaluation.allowsReadAhead(plan, execution.catalog()));
        }
        try {
            var rows =
                    plan.root() instanceof Plan.Modify update
                                    && update.table().namespace() == BuiltInObjects.PG_CATALOG
                            ? new CatalogUpdateRows(plan, update, execution, ddl(work))
                            : listener == null
                                    ? Executor.open(plan, execution)
                                    : new AutoExplainedRows(plan, execution, work, listener);
            return new ExecutionRows(rows, plan, execution);
        } catch (RuntimeException e) {
            execution.close();
            throw e;
        }
    }

    @Override
    public Execution execution(@Nullable Object[] arguments, StatementContext work) {
        var memory =
                new StatementMemory(
                        work.settings().limits().workMemoryBytes(), StatementMemory.USUAL_CEILING);
        return new Execution(work.env(), work.transaction(), tables, arguments, memory);
    }

    @Override
    public int type(TypeName name, StatementContext work) {
        return TypeResolver.resolve(name, work.env().catalog()).type();
    }

    @Override
    public @Nullable Object[] evaluate(
            StatementSource source,
            List<Expression> expressions,
            List<Integer> types,
            StatementContext work) {
        var analyzer = analyzer(work.env());
        @Nullable Object[] values = new @Nullable Object[types.size()];
        try (var execution = execution(values, work)) {
            for (int i = 0; i < values.length; i++) {
                var expression = argument(analyzer, expressions.get(i), i, types.get(i), work);
                values[i] =
                        Evaluators.compile(expression, execution)
                                .value(Evaluator.NO_ROW, Evaluator.NO_ROW);
            }
        }
        return values;
    }

    /// Creates an analyzer for a user's expressions outside a query, such as the arguments of
    /// EXECUTE.
    static Analyzer analyzer(Env env) {
        var catalog = env.catalog();
        return new Analyzer(
                new AnalyzerContext(catalog, env.formats())
                        .withSchemas(schema -> AccessControl.checkSchema(env, catalog, schema)));
    }

    private static Expr argument(
            Analyzer analyzer, Expression written, int index, int type, StatementContext work) {
        try {
            return analyzer.analyzeExpression(written, null, DdlExpressionKind.EXECUTE, type, -1);
        } catch (SqlException e) {
            if (e.state() != SqlState.CANNOT_COERCE) {
                throw e;
            }
            var catalog = work.env().catalog();
            var given = analyzer.analyzeExpression(written, null, DdlExpressionKind.EXECUTE, 0, -1);
            throw SqlErrors.typeMismatch(
                            "parameter $%d of type %s cannot be coerced to the expected type %s"
                                    .formatted(
                                            index + 1,
                                            TypeNames.format(catalog.requireType(given.type())),
                                            TypeNames.format(catalog.requireType(type))))
                    .withHint("You will need to rewrite or cast the expression.")
                    .at(ExpressionLocations.start(written) + 1);
        }
    }

    @Override
    public Relation relation(RangeVar name, StatementContext work) {
        var catalog = work.env().catalog();
        var schema = QualifiedName.of(name, catalog).schema();
        List<Integer> path = catalog.searchPath();
        if (schema != null) {
            var namespace = catalog.namespace(schema);
            path = namespace == null ? List.of() : List.of(namespace.oid());
        }
        for (int namespace : path) {
            AccessControl.checkSchema(work.env(), catalog, namespace);
            var found = catalog.relation(namespace, name.relname());
            if (found != null) {
                return found;
            }
        }
        throw ObjectErrors.noRelation(name.text());
    }

    @Override
    public long load(
            Relation table,
            List<Integer> columns,
            Rows rows,
            @Nullable Expression where,
            StatementContext work) {
        try (var execution = execution(new @Nullable Object[0], work)) {
            return BulkLoad.load(table, columns, rows, where, work, tables, execution);
        }
    }

    @Override
    public long loadSorted(
            Relation table, List<Integer> columns, Rows rows, StatementContext work) {
        try (var execution = execution(new @Nullable Object[0], work)) {
            var completed = BulkLoad.completed(table, columns, rows, work, execution);
            return SortedLoad.run(tables, rewrite(work), table, completed, execution);
        }
    }

    @Override
    public boolean allowsNewStorage(
            Relation table,
            List<Integer> columns,
            @Nullable Expression where,
            StatementContext work) {
        return LoadedStorage.canReplace(table, work.transaction())
                && !BulkLoad.callsVolatileRoutine(table, columns, where, work);
    }

    @Override
    public NewStorage newStorage(Relation table, StatementContext work) {
        return LoadedStorage.of(
                table, tables, ddl(work), () -> execution(new @Nullable Object[0], work));
    }

    @Override
    public TableApplier applier(Relation table, RemoteRelation remote, StatementContext work) {
        return new TableApplier(table, remote, tables, execution(new @Nullable Object[0], work));
    }

    @Override
    public void checkCondition(Relation table, Expression where, StatementContext work) {
        var _ = BulkLoad.analyze(table, where, work);
    }

    @Override
    public long executeDdl(
            StatementSource source, BoundParameters parameters, StatementContext work) {
        if (source.statement() instanceof SessionStmt.VacuumStmt analyze) {
            var _ = vacuum(analyze, work);
            return -1;
        }
        return DdlExecutor.run(source.statement(), parameters, ddl(work));
    }

    @Override
    public void executeInPhases(
            StatementSource source, Phases phases, Supplier<StatementContext> work) {
        var first = work.get();
        Supplier<DdlContext> ddl = () -> ddl(work.get());
        var maintenance = new ReindexAndCluster(first.env(), first.transaction());
        switch (source.statement()) {
            case SessionStmt.ReindexStmt reindex -> maintenance.reindex(reindex, phases, ddl);
            case SessionStmt.ClusterStmt cluster -> maintenance.cluster(cluster, phases, ddl);
            case SessionStmt.VacuumStmt vacuum -> {
                for (var table : vacuum(vacuum, first)) {
                    phases.run(() -> DdlExecutor.compact(table.oid(), null, ddl.get()));
                }
            }
            case TableStmt.AlterTableStmt detach -> ConcurrentDetach.run(detach, phases, ddl);
            default -> new ConcurrentIndexes(phases, ddl).run(source.statement());
        }
    }

    private TableRewrite rewrite(StatementContext work) {
        return new TableRewrite(tables, (query, execution) -> run(query, execution, work));
    }

    private DdlContext ddl(StatementContext work) {
        work.env().beforeEffect();
        return new DdlContext(
                transactions,
                work.transaction(),
                work.catalog(),
                work.env(),
                rewrite(work),
                new PastTableLookup(work, tables, new @Nullable Object[0]));
    }

    @Override
    public void runOnCommitActions(StatementContext work) {
        DdlExecutor.runOnCommitActions(ddl(work));
    }

    private Rows rows(Plan.Statement plan, StatementContext work) {
        var execution = execution(new @Nullable Object[0], work);
        return new ExecutionRows(Executor.open(plan, execution), plan, execution);
    }

    /// Runs the query inside a DDL statement. The statement restarts if it had to wait for a table.
    private Rows run(Query query, Execution execution, StatementContext work) {
        var catalog = work.env().catalog();
        var policies = new PolicyRewrite(work.env());
        policies.apply(query);
        RestrictedOperators.of(query, catalog)
                .forEach(function -> BuiltInFunctionGrants.check(function, work.env()));
        AccessControl.check(
                catalog, work.env().session().identity().currentRole(), policies.accesses());
        var accesses = new ArrayList<>(AccessControl.accesses(query, catalog));
        accesses.addAll(policies.accesses());
        RestrictedViews.check(accesses, work);
        var locks = StatementLocks.of(accesses, catalog);
        if (!locks.take(work.transaction(), true) || work.transaction().tables().renewView()) {
            throw new CatalogChangedException();
        }
        var plan = Planner.plan(query, new SessionPlanContext(work.env(), tables));

        return Executor.open(plan, execution);
    }

    /// Executes VACUUM or ANALYZE: see [AnalyzeTables#run].
    private List<Relation> vacuum(SessionStmt.VacuumStmt statement, StatementContext work) {
        return new AnalyzeTables(
                        transactions,
                        work,
                        plan -> rows(plan, work),
                        () -> execution(new @Nullable Object[0], work))
                .run(statement, table -> relation(table.relation(), work));
    }

    @Override
    public List<String> explain(
            ExplainStmt statement,
            long queryId,
            Prepared prepared,
            @Nullable Object[] arguments,
            StatementContext work) {
        var run = new ExplainRun(statement, queryId, work);
        return run.lines(
                (PlannedStatement) prepared,
                planned ->
                        run.isGeneric()
                                ? planner.genericPlan(planned, work)
                                : planner.planToRun(planned, arguments, work),
                () -> execution(arguments, work));
    }
}
