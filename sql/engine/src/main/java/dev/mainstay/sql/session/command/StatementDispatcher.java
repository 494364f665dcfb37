package dev.mainstay.sql.session.command;

import dev.mainstay.sql.analyze.BoundParameters;
import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.RoleStmt;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableStmt;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.routine.RoutineExecutor;
import dev.mainstay.sql.session.Dispatcher;
import dev.mainstay.sql.session.Engine;
import dev.mainstay.sql.session.OpenQuery;
import dev.mainstay.sql.session.Portal;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.TemporarySchema;
import dev.mainstay.sql.session.statement.CommandTag;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.Prepared;
import dev.mainstay.sql.session.statement.TableFromQuery;
import dev.mainstay.sql.txn.ReadProof;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts compiled statements: sends planned statements and DDL to the [Engine], and each utility
/// statement to its command class, like PostgreSQL's `ProcessUtility`.
public final class StatementDispatcher implements Dispatcher {

    private final SessionContext context;
    private final SettingCommands settings;
    private final TransactionCommands transactions;
    private final CursorCommands cursors;

    private final PreparedCommands prepared;
    private final ExplainCommand explain;
    private final MaintenanceCommands maintenance;
    private final CopyCommand copy;
    private final RoutineExecutor functions;

    public StatementDispatcher(SessionContext context) {
        this.context = context;
        this.settings = new SettingCommands(context);
        this.transactions = new TransactionCommands(context);
        this.cursors = new CursorCommands(context);
        this.prepared = new PreparedCommands(context, context.compiler, this);
        this.explain = new ExplainCommand(context);
        this.maintenance = new MaintenanceCommands(context);
        this.copy = new CopyCommand(context);
        this.functions =
                new RoutineExecutor(
                        new SessionRoutineHost(context, context.compiler, this),
                        new RoutineSessionState(context));
    }

    @Override
    public RoutineExecutor routines() {
        return functions;
    }

    @Override
    public RunningStatement start(CompiledStatement compiled, @Nullable Object[] arguments) {
        if (!compiled.isPlanned() || !(compiled.source().statement() instanceof PreparableStmt)) {
            context.env.beforeEffect();
        }
        if (writes(compiled)) {
            context.cancellation.noteWriting();
        }
        return switch (compiled.source().statement()) {
            case PreparableStmt statement when compiled.isPlanned() ->
                    query(compiled, statement, arguments);
            case SessionStmt statement -> session(compiled, statement, arguments);
            case ObjectStmt.DoStmt block ->
                    placed(
                            compiled,
                            block.args(),
                            () -> new DoCommand(context, functions).run(block));
            case ObjectStmt.CreateFunctionStmt function ->
                    placed(compiled, function.options(), () -> define(compiled));
            case TableStmt.CreateTableAsStmt create
                    when create.query() instanceof SessionStmt.ExecuteStmt execute ->
                    prepared.bind(
                            execute,
                            compiled.source(),
                            (named, values) -> define(TableFromQuery.of(create, named), values));
            case PreparableStmt _, TableStmt.CreateTableAsStmt _ -> define(compiled, arguments);
            case TableStmt _, ObjectStmt _, RoleStmt _ -> define(compiled);
            case Statement.UnsupportedStmt(String what) -> throw SqlException.unsupported(what);
        };
    }

    /// Whether a statement writes by itself. What it calls or executes is started separately.
    private static boolean writes(CompiledStatement compiled) {
        return switch (compiled.source().statement()) {
            case PreparableStmt.SelectStmt _, PreparableStmt.CallStmt _ ->
                    !compiled.isPlanned() || !planOf(compiled).isReadOnly();
            case SessionStmt.CopyStmt copying ->
                    copying.isFrom()
                            || !(copying.query() == null
                                    || copying.query() instanceof PreparableStmt.SelectStmt);
            case SessionStmt.TransactionStmt _,
                    SessionStmt.VacuumStmt _,
                    SessionStmt.ReindexStmt _,
                    SessionStmt.ClusterStmt _ ->
                    true;
            case SessionStmt _, ObjectStmt.DoStmt _ -> false;
            default -> true;
        };
    }

    @Override
    public RunningStatement startOrResume(Portal portal, boolean isCurrent) {
        if (!isCurrent) {
            context.expireProof();
            context.env.beforeEffect();
        }
        var running = portal.running();
        if (running == null) {
            var compiled = portal.compiled;
            boolean isStale = !isCurrent && compiled.isPlanned();
            running =
                    start(
                            isStale ? context.compiler.refresh(compiled) : compiled,
                            portal.arguments);
            portal.start(running);
            return running;
        }
        if (writes(portal.compiled)) {
            context.cancellation.noteWriting();
        }
        portal.followTypes(() -> newerCatalog(portal));
        return running;
    }

    /// Returns the newest catalog if it matters to a portal: after DDL of the own transaction, or
    /// after the end of the portal's transaction.
    private @Nullable CatalogView newerCatalog(Portal portal) {
        var transaction = context.block.begun();
        if (transaction != null && context.catalog.lastChange(transaction) != 0) {
            return context.catalog.latest(transaction, context.node.transactions());
        }
        return portal.isHeld() ? context.node.currentCatalog(context.databaseOid) : null;
    }

    private static RunningStatement placed(
            CompiledStatement compiled, List<DefElem> options, Supplier<RunningStatement> code) {
        try {
            return code.get();
        } catch (SqlException e) {
            throw BodyLocations.placed(e, options, compiled.source());
        }
    }

    private RunningStatement query(
            CompiledStatement compiled, PreparableStmt statement, @Nullable Object[] arguments) {
        context.modes.markUsed();
        var plan = planOf(compiled);
        if (!plan.isReadOnly()) {
            context.modes.checkWritable(CommandTag.of(statement));
        }
        if (!plan.isSpeculative() && context.block.awaitPredecessors()) {
            // The statement must see all that the predecessors have committed.
            return query(context.compiler.refresh(compiled), statement, arguments);
        }
        if (statement instanceof PreparableStmt.InsertStmt insert
                && context.dumps.isRestoring()
                && !context.isInside()) {
            context.dumps.checkRestoredStems(
                    context.engine().relation(insert.relation(), context.work()));
        }
        var tag =
                switch (statement) {
                    case PreparableStmt.SelectStmt _ -> "SELECT";
                    case PreparableStmt.InsertStmt _ -> "INSERT 0";
                    default -> CommandTag.of(statement);
                };
        boolean isUnproven = plan.proof() == ReadProof.AT_COMMIT_IF_FOUND && context.isUnproven();
        if (isUnproven || (plan.isSpeculative() && !context.isInside())) {
            long count = write(compiled, arguments, isUnproven);
            return count < 0
                    ? query(context.compiler.refresh(compiled), statement, arguments)
                    : RunningStatement.counted(tag, count);
        }
        var rows = OpenQuery.start(context, compiled, arguments);
        boolean isCounted = !(statement instanceof PreparableStmt.CallStmt);
        return new RunningStatement(
                compiled.columns(), rows, tag, isCounted, RunningStatement.TEXT);
    }

    /// Runs a statement without RETURNING whose snapshot may be too old: it is unproven, or lacks
    /// the commits of the transaction's predecessors. Returns the row count, or -1 if the statement
    /// has found no row in such a snapshot. It has then done nothing, and must run again.
    private long write(
            CompiledStatement compiled, @Nullable Object[] arguments, boolean isUnproven) {
        var transaction = context.transaction();
        var predecessors = transaction.predecessors();
        boolean isBehind = predecessors.arePending() && !transaction.dryRun.isRunning();
        long count =
                planOf(compiled).isSpeculative()
                        ? predecessors.speculate(() -> countRows(compiled, arguments))
                        : countRows(compiled, arguments);
        if (count == 0 && isBehind) {
            var _ = predecessors.await();
            return -1;
        }
        var snapshots = context.node.transactions().leaderSnapshots();
        return count == 0 && isUnproven && !snapshots.wasFresh(transaction) ? -1 : count;
    }

    private long countRows(CompiledStatement compiled, @Nullable Object[] arguments) {
        long count = 0;
        try (var rows = OpenQuery.start(context, compiled, arguments)) {
            while (rows.next() != null) {
                count++;
            }
        }
        return count;
    }

    private static Prepared planOf(CompiledStatement compiled) {
        var plan = compiled.prepared();
        if (plan == null) {
            throw new IllegalArgumentException("not planned");
        }
        return plan;
    }

    /// These commands read nothing, but PostgreSQL takes the transaction's snapshot for them.
    private void fixSnapshot(SessionStmt statement) {
        boolean takesSnapshot =
                statement instanceof SessionStmt.DeallocateStmt
                        || statement instanceof SessionStmt.ClosePortalStmt
                        || statement instanceof SessionStmt.DiscardStmt
                        || statement instanceof SessionStmt.LoadStmt
                        || statement instanceof SessionStmt.PrepareStmt;
        if (takesSnapshot && context.block.isOpen()) {
            if (context.modes.isSnapshotKept() && !context.modes.isSnapshotFixed()) {
                context.beginStatement(true);
            }
            context.modes.markUsed();
        }
    }

    private RunningStatement session(
            CompiledStatement compiled, SessionStmt statement, @Nullable Object[] arguments) {
        fixSnapshot(statement);
        return switch (statement) {
            case SessionStmt.TransactionStmt transaction -> transactions.run(transaction);
            case SessionStmt.VariableSetStmt set -> settings.set(set);
            case SessionStmt.VariableShowStmt show -> settings.show(show);
            case SessionStmt.PrepareStmt prepare -> prepared.prepare(prepare, compiled.source());
            case SessionStmt.ExecuteStmt execute -> prepared.execute(execute, compiled.source());
            case SessionStmt.DeallocateStmt deallocate -> prepared.deallocate(deallocate);
            case SessionStmt.DeclareCursorStmt declare ->
                    cursors.declare(declare, compiled, arguments, this);
            case SessionStmt.FetchStmt fetch -> cursors.fetch(fetch);
            case SessionStmt.ClosePortalStmt close -> cursors.close(close);
            case SessionStmt.ExplainStmt plan -> explain(plan, compiled, arguments);
            case SessionStmt.ListenStmt listen -> {
                context.listening.listen(listen.conditionname());
                yield RunningStatement.done("LISTEN");
            }
            case SessionStmt.UnlistenStmt unlisten -> {
                context.listening.unlisten(unlisten.conditionname());
                yield RunningStatement.done("UNLISTEN");
            }
            case SessionStmt.NotifyStmt notify -> {
                context.modes.checkNotStandby("NOTIFY");
                var payload = notify.payload();
                context.listening.send(notify.conditionname(), payload == null ? "" : payload);
                yield RunningStatement.done("NOTIFY");
            }
            case SessionStmt.DiscardStmt discard -> maintenance.discard(discard);
            case SessionStmt.LockStmt lock -> new LockCommand(context).run(lock);
            case SessionStmt.ConstraintsSetStmt set -> maintenance.setConstraints(set);
            case SessionStmt.WaitStmt wait -> new WaitCommand(context).run(wait);
            case SessionStmt.CheckPointStmt _ -> maintenance.checkpoint();
            case SessionStmt.LoadStmt load -> maintenance.load(load.filename());
            case SessionStmt.CopyStmt copying -> copy.run(copying, compiled);
            case SessionStmt.VacuumStmt vacuum -> {
                if (vacuum.isVacuumcmd()) {
                    context.checkAlone("VACUUM");
                }
                yield define(compiled);
            }
            case SessionStmt.ReindexStmt _, SessionStmt.ClusterStmt _ -> define(compiled);
            case SessionStmt.AlterSystemStmt _ -> {
                context.checkAlone("ALTER SYSTEM");
                context.hasAlteredSystem = true;
                yield define(compiled);
            }
        };
    }

    private RunningStatement explain(
            SessionStmt.ExplainStmt statement,
            CompiledStatement compiled,
            @Nullable Object[] arguments) {
        if (!(statement.query() instanceof SessionStmt.ExecuteStmt execute)) {
            return explain.run(statement, compiled, arguments);
        }
        context.beginStatement(true);
        return prepared.bind(
                execute,
                compiled.source(),
                (named, values) -> explain.run(statement, named, values));
    }

    private RunningStatement define(CompiledStatement compiled) {
        return define(compiled, Session.NO_ARGUMENTS);
    }

    /// Executes a DDL or maintenance statement, after which the cached catalog is outdated.
    private RunningStatement define(CompiledStatement compiled, @Nullable Object[] arguments) {
        var statement = compiled.source().statement();
        var tag = CommandTag.of(statement);
        boolean isConcurrent = isConcurrent(statement);
        if (isConcurrent) {
            context.checkAlone(
                    tag
                            + (statement instanceof TableStmt.AlterTableStmt ? " ... DETACH" : "")
                            + " CONCURRENTLY");
        } else if (statement instanceof ObjectStmt.CreatedbStmt
                || statement instanceof ObjectStmt.DropdbStmt) {
            context.checkAlone(tag);
        }
        context.asOf.checkPresent(tag);
        if (!context.role.isStandby()
                || !TemporarySchema.changesOnlyTemporary(context, statement)) {
            checkMayDefine(statement, tag);
        }
        context.beginStatement(true);
        context.modes.markUsed();
        long rows = -1;
        var outer = context.progress.task();
        try {
            if (isConcurrent || mayHavePhases(statement)) {
                try (var phases = new SessionPhases(context)) {
                    context.engine().executeInPhases(compiled.source(), phases, context::work);
                }
            } else {
                var parameters =
                        new BoundParameters(
                                compiled.parameterTypes(), compiled.variables(), arguments);
                rows =
                        context.engine()
                                .executeDdl(
                                        TableFromQuery.definition(compiled.source()),
                                        parameters,
                                        context.work());
            }
        } finally {
            if (outer == null) {
                context.progress.end();
            }
            context.env.forgetCatalog();
        }
        var counted = statement instanceof PreparableStmt.UpdateStmt ? "UPDATE " : "SELECT ";
        return RunningStatement.done(rows < 0 ? tag : counted + rows);
    }

    private void checkMayDefine(Statement statement, String tag) {
        if (statement instanceof SessionStmt) {
            context.modes.checkNotStandby(tag);
        } else {
            context.modes.checkWritable(tag);
        }
    }

    private static boolean mayHavePhases(Statement statement) {
        return statement instanceof SessionStmt.ReindexStmt
                || statement instanceof SessionStmt.ClusterStmt
                || (statement instanceof SessionStmt.VacuumStmt vacuum && vacuum.isVacuumcmd());
    }

    private static boolean isConcurrent(Statement statement) {
        return switch (statement) {
            case SessionStmt.ReindexStmt reindex -> reindex.isConcurrent();
            case TableStmt.IndexStmt index -> index.concurrent();
            case TableStmt.AlterTableStmt alter ->
                    alter.cmds().getFirst() instanceof AlterTableCmd.DetachPartition detach
                            && detach.concurrent();
            case ObjectStmt.DropStmt drop -> drop.concurrent();
            default -> false;
        };
    }
}
