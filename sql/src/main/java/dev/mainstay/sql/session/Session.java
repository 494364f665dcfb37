package dev.mainstay.sql.session;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.ast.SessionStmt.CopyStmt;
import dev.mainstay.sql.ast.SessionStmt.TransactionStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.service.Backends;
import dev.mainstay.sql.service.Progress;
import dev.mainstay.sql.session.notify.NotificationQueue;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.type.Formats;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One SQL session, with a method for each message of PostgreSQL's simple and extended query
/// protocols, like `postgres.c`. Failures are `SqlException`s, and the caller must pass each to
/// [#fail] before it calls anything else.
///
/// Used by one thread, except for [#cancel] and [#terminate].
public final class Session implements AutoCloseable {

    public static final @Nullable Object[] NO_ARGUMENTS = {};

    private final SessionContext context;
    private final SessionClient client;
    private final StatementCompiler compiler;
    private final PortalRunner portals;
    private final SessionActivity activity;

    /// Null unless the client has connected with `replication=database`. Volatile: written before
    /// the first message, and read by other sessions.
    private volatile @Nullable ReplicationCommands replication;

    Session(SessionContext context) {
        this.context = context;
        this.client = context.client;
        this.compiler = context.compiler;
        this.portals = new PortalRunner(context);
        this.activity = new SessionActivity(context);
    }

    public int processId() {
        return context.processId;
    }

    public int databaseOid() {
        return context.databaseOid;
    }

    public SessionContext context() {
        return context;
    }

    /// Marks the session as active, for work that is no message of a client.
    public void beginWork() {
        activity.run("");
    }

    public SessionSettings settings() {
        return context.settings;
    }

    /// Checks that the role may connect, and applies the session's initial settings.
    ///
    /// @param startupParameters the parameters of the client's startup message
    public void begin(Role role, Map<String, String> startupParameters) {
        var catalog = context.node.currentCatalog(context.databaseOid);
        checkAdmitted(catalog, role);
        InitialSettings.apply(context.settings, catalog, role, client);
        try {
            context.state.checkRole(catalog, context.settings.get("role"));
        } catch (SqlException e) {
            context.settings.setDefaultUnchecked("role", "none");
            context.warn(e.state(), String.valueOf(e.getMessage()));
        }
        startupParameters.forEach(context.settings::setDefault);
        context.state.checkRole(catalog, context.settings.get("role"));
        if (context.login.serverPort() != 0) {
            context.settings.setDefaultUnchecked(
                    "port", Integer.toString(context.login.serverPort()));
        }
    }

    /// Lets the session take the commands of the replication protocol. Throws 42501 unless the role
    /// may replicate.
    public void beginReplication(Role role) {
        if (!role.isSuperuser() && !role.replicates()) {
            throw new SqlException(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "must be superuser or replication role to start walsender");
        }
        replication = new ReplicationCommands(context);
    }

    /// Any thread.
    public @Nullable ReplicationCommands replication() {
        return replication;
    }

    /// Any thread.
    Set<String> activeSlots() {
        return context.slots.activeNames();
    }

    private void closeReplication() {
        var commands = replication;
        if (commands != null) {
            commands.closeSnapshot();
        }
        context.slots.dropTemporary();
    }

    /// The connection limits count only the sessions of this node.
    private void checkAdmitted(CatalogView catalog, Role role) {
        var database = catalog.currentDatabase();
        if (!database.allowsConnections()) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "database \"" + database.name() + "\" is not currently accepting connections");
        }
        if (role.isSuperuser()) {
            return;
        }
        if (exceeds(role.connectionLimit(), other -> other.context.loginRole == role.oid())) {
            throw new SqlException(
                    SqlState.TOO_MANY_CONNECTIONS,
                    "too many connections for role \"" + role.name() + "\"");
        }
        if (!new RolePrivileges(catalog, role)
                .has(RolePrivileges.database(database), AclPrivilege.CONNECT, false)) {
            throw new SqlException(
                            SqlState.INSUFFICIENT_PRIVILEGE,
                            "permission denied for database \"" + context.login.database() + "\"")
                    .withDetail("User does not have CONNECT privilege.");
        }
        if (exceeds(database.connectionLimit(), other -> other.databaseOid() == database.oid())) {
            throw new SqlException(
                    SqlState.TOO_MANY_CONNECTIONS,
                    "too many connections for database \"" + database.name() + "\"");
        }
    }

    private boolean exceeds(int limit, Predicate<Session> counts) {
        return limit == 0
                || (limit > 0 && !client.isConsole() && context.node.countClients(counts) > limit);
    }

    /// Returns the current settings for converting values to and from text.
    public Formats formats() {
        return context.env.formats();
    }

    public NotificationQueue inbox() {
        return context.inbox;
    }

    /// Returns the transaction status for ReadyForQuery: I, T or E.
    public char state() {
        return context.block.state().letter();
    }

    /// Handles a simple Query. Its statements form one transaction unless they contain transaction
    /// control.
    public void query(String text) {
        try {
            context.interrupts.run(() -> run(text));
            activity.logIfSlow("statement");
        } catch (SqlException e) {
            throw e.placedIn(text);
        }
    }

    private void run(String text) {
        activity.run(text);
        context.lostCommits.report();
        context.portals.remove("");
        context.statements.remove("");
        var commands = replication;
        if (commands != null && commands.run(text)) {
            return;
        }
        var sources =
                context.interrupts.timed(() -> context.engine().parse(text, client::sendNotice));
        if (sources.isEmpty()) {
            client.completeEmpty();
        }
        context.isInMultiStatementQuery = sources.size() > 1;
        context.isInImplicitBlock = context.isInMultiStatementQuery;
        for (int i = 0; i < sources.size(); i++) {
            portals.runSimple(sources.get(i), i == sources.size() - 1);
        }
    }

    /// Handles Parse.
    ///
    /// @param types the oids of the parameter types; 0 or missing where unspecified
    public void parse(String name, String text, List<Integer> types) {
        try {
            context.interrupts.runTimed(() -> prepare(name, text, types));
            activity.logIfSlow("parse");
        } catch (SqlException e) {
            throw e.placedIn(text);
        }
    }

    private void prepare(String name, String text, List<Integer> types) {
        if (replication != null) {
            throw new SqlException(
                    SqlState.PROTOCOL_VIOLATION,
                    "extended query protocol not supported in a replication connection");
        }
        activity.run(text);
        if (name.isEmpty()) {
            context.statements.remove("");
        } else {
            context.statements.checkFree(name);
        }
        var sources = context.engine().parse(text, client::sendNotice);
        if (sources.size() > 1) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "cannot insert multiple commands into a prepared statement");
        }
        if (sources.isEmpty()) {
            context.statements.add(name, CompiledStatement.EMPTY, false);
            return;
        }
        var source = sources.getFirst();
        checkNotFailed(context, source.statement());
        context.block.start(context.env.statementMicros());
        context.statements.add(name, compiler.compile(source, types), false);
    }

    /// Reports that the next message is a Bind, which had arrived before `statement` was parsed.
    public void expectBind(String statement) {
        portals.shareSnapshot(context.statements.get(statement).compiled);
    }

    /// Handles Bind.
    ///
    /// @param formats the formats of the result columns; see [SessionClient#columns]
    public void bind(String portal, String statement, BoundArguments arguments, short[] formats) {
        activity.run(null);
        var named = context.statements.get(statement);
        // The check of an argument's domain may call current_query().
        context.queryText = named.compiled.isEmpty() ? null : named.compiled.source().text();
        context.interrupts.runTimed(
                () -> portals.bind(portal, named, statement, arguments, formats));
        activity.logIfSlow("bind");
    }

    public StatementDescription describeStatement(String name) {
        var compiled = context.statements.get(name).compiled;
        if (compiled.columns() != null) {
            checkNotFailed(context, compiled.source().statement());
        }
        return new StatementDescription(
                compiled.parameterTypes(), compiled.columns(), RunningStatement.TEXT);
    }

    public StatementDescription describePortal(String name) {
        var portal = context.portals.get(name, "portal");
        return new StatementDescription(List.of(), portal.columns(), portal.formats);
    }

    /// Handles Execute.
    ///
    /// @param max the most rows to send; 0 for all
    public void execute(String name, long max) {
        if (context.portals.hasFailed(name)) {
            checkNotFailed(context, null);
        }
        var portal = context.portals.get(name, "portal");
        if (portal.compiled.isEmpty()) {
            client.completeEmpty();
            return;
        }
        activity.run(portal.compiled.source().text());
        context.lostCommits.report();
        context.interrupts.run(() -> portals.execute(portal, max));
        activity.logIfSlow("execute");
    }

    /// Handles FunctionCall.
    ///
    /// @param format the format of the result: 0 for text, 1 for binary
    public void call(int function, BoundArguments arguments, short format) {
        activity.run(null);
        context.lostCommits.report();
        context.interrupts.runTimed(
                () -> new FunctionCallMessage(context).run(function, arguments, format));
    }

    public void closeStatement(String name) {
        context.statements.remove(name);
    }

    public void closePortal(String name) {
        context.portals.remove(name);
    }

    /// Commits the implicit transaction, at Sync or at the end of a simple Query.
    public void sync() {
        boolean isWriting = !context.block.isOpen() && context.block.hasWritten();
        long began = isWriting ? SessionClock.micros() : 0;
        context.interrupts.run(portals::sync);
        if (isWriting) {
            activity.logIfSlow("commit", began);
        }
    }

    /// Handles an error: rolls back an implicit transaction, or marks the block as failed. Returns
    /// the error to send to the client.
    public SqlException fail(SqlException error) {
        var explained = context.verifyError(context.interrupts.explain(error));
        context.counters.failed(explained);
        context.statistics.countError(explained.state());
        portals.forgetAttempt();
        try {
            context.fail();
            closeReplication();
        } finally {
            context.interrupts.end();
        }
        if (context.locks.mustEndSession()) {
            terminate();
            return new SqlException(
                            SqlState.ADMIN_SHUTDOWN,
                            "terminating connection because it has lost an advisory lock")
                    .withDetail(
                            "The leader was out of reach, and another session may have had the"
                                    + " lock.");
        }
        return explained;
    }

    /// Returns the error with which the node has terminated this session for lack of memory, or
    /// null.
    public @Nullable SqlException eviction() {
        return context.interrupts.eviction();
    }

    /// Marks the session as waiting for its client.
    public void idle() {
        context.isInImplicitBlock = false;
        context.isInMultiStatementQuery = false;
        activity.idle(replication == null && context.login.address() != null);
        NodeHeap.OF_PROCESS.done();
    }

    /// Returns the idle timeout that applies now, in milliseconds; 0 for no limit.
    public long idleTimeoutMillis() {
        var limits = context.settings.limits();
        return context.block.state() == TransactionBlock.State.IDLE
                ? limits.idleSessionMillis()
                : limits.idleInTransactionMillis();
    }

    /// Cancels the running statement, if there is one. Any thread.
    public void cancel() {
        context.cancellation.request(Cancellation.BY_USER);
    }

    /// Terminates the session as soon as possible. Any thread.
    public void terminate() {
        // In the other order, the client could be told that its statement was only cancelled.
        client.terminate();
        context.cancellation.request(Cancellation.BY_USER);
    }

    /// Applies `ha.on_demote` after a change of leader. Called by one background thread.
    void followRole(boolean leads) {
        if (context.role.follow(leads) && context.login.address() != null) {
            terminate();
        }
    }

    /// Runs the checks of [SessionWatchdog].
    void runWatchdog(CatalogView catalog) {
        var watchdog = new SessionWatchdog(context);
        if (watchdog.mustEnd(catalog)) {
            terminate();
        } else {
            watchdog.checkSnapshotAge();
            watchdog.checkExportedSnapshot(replication);
        }
    }

    /// Terminates the session if it has lost an advisory lock. Any thread.
    void checkLocks() {
        if (context.locks.mustEndSession()) {
            terminate();
        }
    }

    void addTo(SessionActivity.Times times) {
        activity.addTo(times);
    }

    /// Any thread.
    boolean isWaitingForLock() {
        return context.waitsFor() != null;
    }

    /// Any thread.
    public boolean hasTransaction() {
        return context.block.begun() != null;
    }

    /// Any thread.
    public Progress progress() {
        return context.progress;
    }

    public Backends.Activity activity() {
        return activity.now();
    }

    static void checkNotFailed(SessionContext context, @Nullable Statement statement) {
        if (context.block.state() == TransactionBlock.State.FAILED && !isExit(statement)) {
            throw new SqlException(
                    SqlState.IN_FAILED_SQL_TRANSACTION,
                    "current transaction is aborted, commands ignored until end of transaction"
                            + " block");
        }
    }

    private static boolean isExit(@Nullable Statement statement) {
        return statement instanceof TransactionStmt transaction
                && switch (transaction.kind()) {
                    case COMMIT, ROLLBACK, ROLLBACK_TO, PREPARE -> true;
                    default -> false;
                };
    }

    static boolean isTransactional(Statement statement) {
        return statement instanceof TransactionStmt;
    }

    static boolean isRepeatable(Statement statement) {
        return !(statement instanceof CopyStmt);
    }

    /// Drops the session's temporary objects. If that fails they stay, harmlessly, until they are
    /// dropped later.
    private void dropTemporary() {
        boolean isFirst = !client.isConsole() && !context.node.swept.contains(context.databaseOid);
        if (context.catalog.temporaryNamespace() == 0 && !isFirst) {
            return;
        }
        try {
            context.block.start(SessionClock.micros());
            TemporarySchema.drop(context);
            if (isFirst) {
                TemporarySchema.dropLeftovers(context);
            }
            context.commit();
            context.node.swept.add(context.databaseOid);
        } catch (SqlException _) {
            context.rollback();
        }
    }

    @Override
    public void close() {
        // Every step runs even if an earlier one fails. They run from last to first.
        try (AutoCloseable _ = () -> context.node.forget(context.processId);
                AutoCloseable _ = context.interrupts::close;
                AutoCloseable _ = () -> context.counters.closed(activity);
                AutoCloseable _ = context.listening::close;
                AutoCloseable _ = context.sessionLocks::close;
                AutoCloseable _ = this::closeReplication;
                AutoCloseable _ = this::dropTemporary;
                AutoCloseable _ = context::rollback) {
            context.portals.removeAll();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError("none of them throws such", e);
        }
    }
}
