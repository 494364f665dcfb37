package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.session.statement.BoundArguments;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.StatementDescription;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.setting.LogLevel;
import dev.mainstay.sql.setting.SessionSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One SQL session, with a method for each message of PostgreSQL's simple and extended query
/// protocols, like `postgres.c`. Failures are `SqlException`s, and the caller must pass each to
/// [#fail] before it calls anything else.
///
/// Used by one thread at a time, except for [#cancel] and [#terminate]. The thread may change
/// between two messages.
public final class Session implements AutoCloseable {

    public static final @Nullable Object[] NO_ARGUMENTS = {};

    private final SessionContext context;
    private final PortalRunner portals;
    private final StatementLog log;
    public final SessionActivity activity;

    Session(SessionContext context) {
        this.context = context;
        this.portals = new PortalRunner(context);
        this.log = context.log.statements;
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

    public SessionSettings settings() {
        return context.settings;
    }

    private void closeReplication() {
        var commands = context.replication;
        if (commands != null) {
            commands.closeSnapshot();
        }
        context.slots.dropTemporary();
    }

    /// Returns the transaction status for ReadyForQuery: I, T or E.
    public char state() {
        return context.block.state().letter();
    }

    /// Returns whether a commit of the open transaction may write to the log.
    public boolean hasChanges() {
        return context.block.hasWritten()
                || context.portals.hasAnyToHold()
                || context.listening.hasNotifications()
                || context.commits.keys() != null;
    }

    /// Gives the open transaction an idempotency key that is meant for this one attempt. The commit
    /// fails if `ha.outcome` has been asked about the key before.
    public void nameCommit(String key) {
        context.commits.nameCommit(key);
    }

    /// Handles a simple Query. Its statements form one transaction unless they contain transaction
    /// control.
    public void query(String text) {
        try {
            context.interrupts.run(() -> run(text));
            log.finish("statement", null, null, activity.messageMicros());
        } catch (SqlException e) {
            throw e.placedIn(text);
        }
    }

    private void run(String text) {
        activity.run(text);
        context.lostCommits.report();
        context.statements.remove("");
        var commands = context.replication;
        if (commands != null && commands.run(text)) {
            return;
        }
        context.dumps.check(text);
        var sources = context.interrupts.timed(() -> parseClientText(text));
        log.query(text, sources);
        if (sources.isEmpty()) {
            context.client.completeEmpty();
        }
        context.isInMultiStatementQuery = sources.size() > 1;
        context.isInImplicitBlock = context.isInMultiStatementQuery || portals.isInPipeline();
        for (int i = 0; i < sources.size(); i++) {
            context.log.source = sources.get(i);
            portals.runSimple(sources.get(i), i == sources.size() - 1);
        }
    }

    private List<StatementSource> parseClientText(String text) {
        if (context.settings.forbidsBackslashQuote()) {
            Parser.refuseBackslashQuote(text);
        }
        return context.engine().parse(text, context.client::sendNotice);
    }

    /// Handles Parse.
    ///
    /// @param types the oids of the parameter types; 0 or missing where unspecified
    public void parse(String name, String text, List<Integer> types) {
        try {
            context.interrupts.runTimed(() -> prepare(name, text, types));
            log.finish("parse", name, null, activity.messageMicros());
        } catch (SqlException e) {
            throw e.placedIn(text);
        }
    }

    private void prepare(String name, String text, List<Integer> types) {
        if (context.replication != null) {
            throw SqlErrors.protocolViolation(
                    "extended query protocol not supported in a replication connection");
        }
        activity.run(text);
        if (name.isEmpty()) {
            context.statements.remove("");
        }
        var sources = parseClientText(text);
        if (sources.size() > 1) {
            throw SqlErrors.syntax("cannot insert multiple commands into a prepared statement");
        }
        if (sources.isEmpty()) {
            context.statements.add(name, CompiledStatement.EMPTY, false);
            return;
        }
        var source = name.isEmpty() ? sources.getFirst().unnamed() : sources.getFirst();
        context.log.source = source;
        context.block.checkNotFailed(source.statement());
        context.block.start(context.env.statementMicros());
        context.statements.add(name, context.compiler.compile(source, types), false);
    }

    /// Handles a Parse that has arrived together with the Bind that follows it.
    public void parseBeforeBind(String name, String text, List<Integer> types) {
        var _ =
                context.postponed.allow(() -> {
                    parse(name, text, types);
                    return context.statements.get(name).compiled;
                });
        portals.shareSnapshot(context.statements.get(name));
    }

    /// Handles Bind.
    ///
    /// @param formats the formats of the result columns; see `SessionClient.columns`
    public void bind(String portal, String statement, BoundArguments arguments, short[] formats) {
        bind(portal, statement, arguments, formats, false);
    }

    /// @param runsNext whether an Execute has arrived behind the Bind
    public void bind(
            String portal,
            String statement,
            BoundArguments arguments,
            short[] formats,
            boolean runsNext) {
        activity.run(null);
        context.queryText = null;
        var named = context.statements.get(statement);
        // The check of an argument's domain may call current_query().
        context.queryText = null;
        if (!named.compiled.isEmpty()) {
            activity.show(named.compiled.source().text());
            context.tracking.begin(named.compiled.source());
        }
        context.interrupts.runTimed(
                () -> portals.bind(portal, named, statement, arguments, formats, runsNext));
        log.finish("bind", null, portals.justBound(), activity.messageMicros());
    }

    public StatementDescription describeStatement(String name) {
        var compiled = context.statements.get(name).compiled;
        if (compiled.columns() != null) {
            context.block.checkNotFailed(compiled.source().statement());
        }
        return new StatementDescription(
                compiled.parameterTypes(), compiled.columns(), RunningStatement.TEXT);
    }

    public StatementDescription describePortal(String name) {
        var portal = context.portals.getEvenIfFailed(name);
        if (portal.columns() != null) {
            context.block.checkNotFailed(null);
        }
        return new StatementDescription(List.of(), portal.columns(), portal.formats);
    }

    /// Handles Execute.
    ///
    /// @param max the most rows to send; 0 for all
    public void execute(String name, long max) {
        var portal = context.portals.getEvenIfFailed(name);
        if (portal.compiled.isEmpty()) {
            context.client.completeEmpty();
            return;
        }
        if (context.portals.hasFailed(name)) {
            context.block.checkNotFailed(null);
            throw portal.cannotRun();
        }
        activity.run(portal.compiled.source().text());
        context.lostCommits.report();
        var step = portal.hasRun() ? "execute fetch from" : "execute";
        log.execute(portal, step);
        try {
            context.interrupts.run(() -> portals.execute(portal, max));
        } catch (SqlException e) {
            throw log.withParameters(e, portal);
        }
        log.finish(step, null, portal, activity.messageMicros());
    }

    /// Handles FunctionCall.
    ///
    /// @param format the format of the result: 0 for text, 1 for binary
    public void call(int function, BoundArguments arguments, short format) {
        activity.run(null);
        context.lostCommits.report();
        context.interrupts.runTimed(
                () -> new FunctionCallMessage(context).run(function, arguments, format));
        log.finishFunctionCall(activity.messageMicros());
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
        boolean isTimed = isWriting && context.log.settings().watchesStatements;
        long began = isTimed ? SessionClock.micros() : 0;
        context.interrupts.run(portals::sync);
        if (isTimed) {
            log.finish("commit", null, null, began);
        } else if (isWriting) {
            context.log.lockWaits.finish();
        }
        if (context.hasAlteredSystem) {
            context.hasAlteredSystem = false;
            loadSystemValues();
        }
    }

    /// Makes the values of ALTER SYSTEM known at once, because the next statement is logged before
    /// it reads the catalog.
    private void loadSystemValues() {
        try {
            var _ = context.node.currentCatalog();
        } catch (SqlException _) {
            // The commit has succeeded, and the next statement loads the values.
        }
    }

    /// Handles an error: rolls back an implicit transaction, or marks the block as failed. Returns
    /// the error to send to the client.
    public SqlException fail(SqlException error) {
        var verified =
                context.verifyError(context.failover.explain(context.interrupts.explain(error)));
        var explained = context.commits.explain(verified);
        context.log.error(LogLevel.ERROR, explained);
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
            return HeldAdvisoryLocks.lost();
        }
        return explained;
    }

    /// Counts and logs that the client has left without a Terminate message.
    public void countAbandoned() {
        context.log.abandoned();
        context.counters.abandonedSessions.increment();
    }

    /// Counts that an error has ended the session. A termination is counted where it is requested.
    public void countFatal(SqlException error) {
        if (error.state() != SqlState.ADMIN_SHUTDOWN) {
            context.counters.fatalSessions.increment();
        }
    }

    /// Keeps cancel requests from now until the session waits for its client again.
    public void beginMessage() {
        context.cancellation.beginWork();
        // After a pause of the process, a message may be faster than the timer.
        context.sessionLocks.awaitCertainty();
        if (context.locks.mustEndSession()) {
            terminate();
        }
    }

    /// Marks the session as waiting for its client.
    public void idle() {
        context.commits.noteReady();
        context.cancellation.endWork(true);
        context.admission.endRequest();
        context.isInImplicitBlock = false;
        context.isInMultiStatementQuery = false;
        activity.idle(context.replication == null && context.login.address() != null);
        NodeHeap.OF_PROCESS.done();
    }

    /// Notes that the session's thread is about to wait for the client's next message.
    public void awaitClient() {
        context.commits.noteAnswered();
        context.cancellation.endWork(false);
        context.admission.leave();
        NodeHeap.OF_PROCESS.done();
    }

    /// Notes that the calling thread leaves the idle session, and that another may continue it.
    public void leaveThread() {
        context.interrupts.leaveThread();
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
        context.client.terminate();
        context.cancellation.request(Cancellation.BY_USER);
    }

    /// Applies `ha.on_demote` after a change of leader. Called by one background thread.
    void followRole(boolean leads) {
        if (context.role.follow(leads) && context.login.address() != null) {
            terminate();
        }
    }

    @Override
    public void close() {
        context.admission.leave();
        context.failover.disable();
        // Every step runs even if an earlier one fails. They run from last to first.
        try (AutoCloseable _ = () -> context.node.forget(context.processId);
                AutoCloseable _ = context.log::disconnected;
                AutoCloseable _ = context.interrupts::close;
                AutoCloseable _ = () -> context.counters.closed(activity::addTo);
                AutoCloseable _ = context.listening::close;
                AutoCloseable _ = context.sessionLocks::close;
                AutoCloseable _ = this::closeReplication;
                AutoCloseable _ = () -> TemporarySchema.dropAtExit(context);
                AutoCloseable _ = context::rollback) {
            context.portals.removeAll();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError("none of them throws such", e);
        }
    }
}
