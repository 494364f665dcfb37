package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.SessionStmt.CopyStmt;
import dev.mainstay.sql.ast.SessionStmt.TransactionStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.client.AuditedChange;
import dev.mainstay.sql.session.client.SessionClient;
import dev.mainstay.sql.session.statement.BoundArguments;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.NamedStatements;
import dev.mainstay.sql.session.statement.StatementSource;
import org.jspecify.annotations.Nullable;

/// Runs portals and sends their results to the client, like PostgreSQL's `pquery.c`. A statement of
/// a simple Query runs as an unnamed portal.
///
/// A statement that is a whole transaction and fails with 40001 is retried, provided that none of
/// its output has been flushed, and that [StatementAttempt] can undo what the statement has done
/// outside the transaction. The simple protocol retries a failure of the statement or of its
/// commit; the extended protocol retries only a failure of the commit, at Sync.
final class PortalRunner {

    private static final int ATTEMPTS = 10;

    private final SessionContext context;
    private final SessionClient client;
    private final StatementCompiler compiler;
    private final Dispatcher dispatcher;

    /// How to retry the only Execute since the last Sync; null if there is nothing to retry.
    private @Nullable Retry retryAtSync;

    /// Where the output of that Execute ends in the client's buffer.
    private long endOfExecute;

    /// The number of Execute messages since the last Sync.
    private int executions;

    /// The statement of [#shareSnapshot], and the number of the statement that its Parse has begun.
    private NamedStatements.@Nullable Named justParsed;

    private long parsedAt;

    /// The portal of the last Bind since the last Sync, and the number of the statement that the
    /// Bind has begun.
    private @Nullable Portal justBound;

    private long boundAt;

    /// How to retry a transaction.
    ///
    /// @param position where the statement's output begins in the client's buffer
    /// @param replay repeats the work that came before the step that failed
    private record Retry(long position, Runnable replay) {}

    PortalRunner(SessionContext context) {
        this.context = context;
        this.client = context.client;
        this.compiler = context.compiler;
        this.dispatcher = context.dispatcher;
    }

    /// Runs one statement of a simple Query.
    void runSimple(StatementSource source, boolean isLast) {
        var statement = source.statement();
        context.tracking.begin(source);
        context.commits.statement = statement;
        context.failover.isMidQuery = !isLast;
        context.block.checkNotFailed(statement);
        boolean isAlone =
                !context.isInImplicitBlock
                        && context.block.state() == TransactionBlock.State.IDLE
                        && !(statement instanceof CopyStmt);
        runWithRetry(
                isAlone ? retryFromHere(() -> {}) : null,
                () -> {
                    var tag = runUnnamed(source);
                    if (isLast || statement instanceof TransactionStmt) {
                        commitImplicit(tag);
                    }
                    complete(tag, statement);
                });
    }

    /// Compiles a statement and runs it to its end. The portal keeps no rows, and is not entered in
    /// [Portals] because no later message can refer to it.
    private @Nullable String runUnnamed(StatementSource source) {
        context.block.start(context.env.statementMicros());
        var timeout = context.interrupts.startTimeout();
        try {
            var portal =
                    newPortal(
                            "",
                            context.postponed.compile(source.unnamed()),
                            Session.NO_ARGUMENTS,
                            RunningStatement.TEXT,
                            Portal.Options.NONE);
            context.portals.claim("");
            context.interrupts.hold(portal);
            try {
                return run(portal, 0, true, true);
            } finally {
                portal.close();
            }
        } finally {
            context.interrupts.endTimeout(timeout);
        }
    }

    /// Lets the next Bind go on with the snapshot and the locks of a statement's Parse, as a simple
    /// Query does. That saves a strict read.
    void shareSnapshot(NamedStatements.Named parsed) {
        justParsed = parsed.compiled.isPlanned() ? parsed : null;
        parsedAt = context.statement();
    }

    /// Handles Bind: creates a portal from a prepared statement.
    ///
    /// @param runsNext whether an Execute has arrived behind the Bind
    void bind(
            String name,
            NamedStatements.Named named,
            String statement,
            BoundArguments arguments,
            short[] formats,
            boolean runsNext) {
        PostponedProof.Arguments forDryRun =
                runsNext && arguments.isRepeatable() ? one -> read(context, one, arguments) : null;
        boolean isCurrent = finishParse(named, forDryRun);
        var compiled = named.compiled;
        int expected = compiled.parameterTypes().size();
        if (arguments.count() != expected) {
            throw SqlErrors.protocolViolation(
                    "bind message supplies "
                            + arguments.count()
                            + " parameters, but prepared statement \""
                            + statement
                            + "\" requires "
                            + expected);
        }
        context.block.checkNotFailed(compiled.source().statement());
        context.block.start(context.env.statementMicros());
        context.portals.claim(name);
        if (!compiled.isEmpty()) {
            if (!isCurrent) {
                compiled =
                        forDryRun == null
                                ? compiler.refresh(compiled)
                                : context.postponed.refresh(compiled, forDryRun);
            }
            named.compiled = compiled;
            named.countRun(context.settings);
        }
        var values = readAndCheck(name, compiled, arguments, formats);
        var portal = newPortal(name, compiled, values, formats, Portal.Options.NONE);
        portal.statementName = statement;
        context.log.statements.bound(portal);
        context.portals.add(portal);
        if (compiled.isQuery()) {
            // As in PostgreSQL, a query keeps the snapshot of its Bind.
            portal.start(dispatcher.start(compiled, values));
            context.tracking.passPlanTo(portal);
        }
        justBound = portal;
        boundAt = context.statement();
    }

    /// Returns the portal of the last Bind, until it is executed.
    @Nullable Portal justBound() {
        return justBound;
    }

    /// Proves the snapshot of the Parse before a Bind. Returns whether the Bind may go on with it.
    private boolean finishParse(
            NamedStatements.Named bound, PostponedProof.@Nullable Arguments arguments) {
        var parsed = parsedAt == context.statement() ? justParsed : null;
        justParsed = null;
        if (parsed == null) {
            return false;
        }
        boolean isBound = parsed.equals(bound);
        try {
            parsed.compiled =
                    context.postponed.finish(parsed.compiled, true, isBound ? arguments : null);
        } catch (SqlException e) {
            throw e.placedIn(parsed.compiled.source().text());
        }
        return isBound;
    }

    /// Returns the arguments of a Bind. As in PostgreSQL, an error leaves a failed portal.
    private @Nullable Object[] readAndCheck(
            String name, CompiledStatement compiled, BoundArguments arguments, short[] formats) {
        try {
            var values = read(context, compiled, arguments);
            if (compiled.prepared() != null) {
                compiled.prepared().check();
            }
            checkFormats(compiled, formats);
            return values;
        } catch (SqlException e) {
            context.portals.addFailed(
                    newPortal(
                            name,
                            CompiledStatement.EMPTY,
                            Session.NO_ARGUMENTS,
                            formats,
                            Portal.Options.NONE));
            throw e;
        }
    }

    private static void checkFormats(CompiledStatement compiled, short[] formats) {
        int columns = compiled.columns() == null ? 0 : compiled.columns().size();
        if (compiled.columns() != null && formats.length > 1 && formats.length != columns) {
            throw SqlErrors.protocolViolation(
                    "bind message has "
                            + formats.length
                            + " result formats but query has "
                            + columns
                            + " columns");
        }
    }

    static @Nullable Object[] read(
            SessionContext context, CompiledStatement compiled, BoundArguments arguments) {
        var types = compiled.parameterTypes();
        if (types.isEmpty()) {
            return Session.NO_ARGUMENTS;
        }
        @Nullable Object[] values = new @Nullable Object[types.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] =
                    arguments.read(
                            i, context.view().requireType(types.get(i)), context.env.formats());
        }
        return values;
    }

    /// Handles Execute.
    ///
    /// @param max the most rows to send; 0 for all
    void execute(Portal portal, long max) {
        var statement = portal.compiled.source().statement();
        context.tracking.begin(portal.compiled.source());
        context.commits.statement = statement;
        context.block.checkNotFailed(statement);
        context.block.start(context.env.statementMicros());
        executions++;
        context.isInImplicitBlock = executions > 1;
        boolean isAlone =
                executions == 1
                        && context.block.state() == TransactionBlock.State.IMPLICIT
                        && !portal.hasRun()
                        && !(statement instanceof CopyStmt);
        retryAtSync = isAlone ? retryFromHere(() -> executeAgain(portal, max)) : null;
        boolean isCurrent = portal.equals(justBound) && boundAt == context.statement();
        justBound = null;
        context.needsImmediateCommit = false;
        runBound(portal, max, isCurrent);
        endOfExecute = isAlone ? client.position() : 0;
        if (statement instanceof TransactionStmt || context.needsImmediateCommit) {
            runWithRetry(context.needsImmediateCommit ? retryAtSync : null, this::commitImplicit);
            if (context.block.state() == TransactionBlock.State.IDLE) {
                // The portal ends with its transaction, and the pipeline begins another one.
                context.portals.remove(portal.name);
                forgetAttempt();
            }
        }
    }

    /// Repeats Bind and Execute in a new transaction.
    private void executeAgain(Portal portal, long max) {
        context.block.start(context.env.statementMicros());
        var compiled = context.interrupts.timed(() -> compiler.refresh(portal.compiled));
        var again =
                newPortal(portal.name, compiled, portal.arguments, portal.formats, portal.options);
        context.portals.add(again);
        runBound(again, max, true);
    }

    private void runBound(Portal portal, long max, boolean isCurrent) {
        var timeout = context.interrupts.startTimeout();
        try {
            var tag = run(portal, max, isCurrent, false);
            // The client may pause without a Sync, and must not keep rows that it has not fetched.
            context.env.beforeEffect();
            complete(tag, portal.compiled.source().statement());
        } finally {
            context.interrupts.endTimeout(timeout);
        }
    }

    /// Handles Sync: commits the implicit transaction, if there is one.
    void sync() {
        // A retry would drop the replies to the messages that have followed the Execute.
        boolean isLast = retryAtSync != null && endOfExecute == client.position();
        runWithRetry(isLast ? retryAtSync : null, this::commitImplicit);
        var transaction = context.block.begun();
        if (transaction != null) {
            transaction.dryRun.end();
            transaction.locks().releasePrefetched();
        }
        forgetAttempt();
    }

    /// Returns whether an Execute has run in a transaction that no Sync has ended yet.
    boolean isInPipeline() {
        return executions > 0;
    }

    /// Forgets the Execute messages since the last Sync.
    void forgetAttempt() {
        context.postponed.abandon();
        context.attempt.end();
        context.failover.isMidQuery = false;
        retryAtSync = null;
        executions = 0;
        justBound = null;
        justParsed = null;
    }

    private Portal newPortal(
            String name,
            CompiledStatement compiled,
            @Nullable Object[] arguments,
            short[] formats,
            Portal.Options options) {
        return new Portal(name, compiled, arguments, formats, options, context.portals.newNumber());
    }

    /// Starts or resumes a portal and sends its rows. Returns the command tag, or null if the
    /// portal was suspended after `max` rows.
    ///
    /// @param isCurrent whether the portal was compiled for the current statement
    /// @param isSimple the simple protocol has neither Describe nor Bind, so the columns are
    ///   described here and the statement chooses their formats
    private @Nullable String run(Portal portal, long max, boolean isCurrent, boolean isSimple) {

        return portal.<@Nullable String>run(() -> {
            long begun = System.nanoTime();
            var running = dispatcher.startOrResume(portal, isCurrent);
            var formats = isSimple ? running.formats() : portal.formats;
            if (isSimple && running.columns() != null) {
                client.columns(running.columns(), formats);
            }
            var tag = send(portal, running, formats, max);
            long nanos = System.nanoTime() - begun;
            portal.spentNanos += nanos;
            context.tracking.passPlanTo(portal);
            if (tag != null && !portal.isCounted) {
                portal.isCounted = true;
                context.tracking.record(portal, running, nanos);
            }
            return tag;
        });
    }

    /// Sends up to `max` rows, and returns what [#run] returns. The rows of a statement without
    /// columns are only counted.
    private @Nullable String send(
            Portal portal, RunningStatement running, short[] formats, long max) {
        var columns = portal.columns();
        portal.rows().expect(columns == null || max == 0 ? Long.MAX_VALUE : max);
        for (long count = 0; columns == null || max == 0 || count < max; count++) {
            var row = portal.rows().next();
            if (row == null) {
                running.rows().close();
                return running.tag(count);
            }
            if (columns != null) {
                context.cancellation.check();
                client.row(columns, formats, row);
            }
            portal.sentRows++;
        }
        return null;
    }

    /// Sends CommandComplete, or PortalSuspended if there is no tag.
    private void complete(@Nullable String tag, Statement statement) {
        if (tag == null) {
            client.suspend();
            return;
        }
        client.complete(tag);
        var change = AuditedChange.of(statement);
        if (change != null) {
            client.audit(change);
        }
    }

    private void commitImplicit() {
        commitImplicit("");
    }

    /// @param tag the command tag that follows the commit; empty if it has been written
    private void commitImplicit(@Nullable String tag) {
        if (context.block.state() == TransactionBlock.State.IMPLICIT) {
            context.failover.expectCommit(tag);
            context.interrupts.commitImplicit();
        }
    }

    private Retry retryFromHere(Runnable replay) {
        context.attempt.begin();
        return new Retry(client.position(), replay);
    }

    /// Runs a step. After a serialization failure, takes the output back, rolls back and repeats
    /// the step.
    private void runWithRetry(@Nullable Retry retry, Runnable step) {
        for (int attempt = 1; ; attempt++) {
            try {
                step.run();
                context.attempt.end();
                return;
            } catch (SqlException e) {
                if (retry == null
                        || !context.attempt.canRetry()
                        || attempt == ATTEMPTS
                        || e.state() != SqlState.T_R_SERIALIZATION_FAILURE
                        || !client.rewind(retry.position)) {
                    throw e;
                }
                context.attempt.undo();
                context.tracking.retry();
                context.settings.forgetNewCustomSettings();
                context.discardAttempt();
                retry.replay.run();
            }
        }
    }
}
