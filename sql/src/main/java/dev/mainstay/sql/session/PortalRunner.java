package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.PgType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs statements and sends what they give. A statement that is a transaction of its own and fails
/// only because others were faster is run again, as long as nothing of its answer has left.
final class PortalRunner {

    private static final int ATTEMPTS = 10;

    private final SessionContext context;
    private final SessionClient client;
    private final StatementCompiler compiler;
    private final StatementDispatcher runner;

    /// What ran since the last Sync, if it was one portal only; else null.
    private @Nullable Attempt attempt;

    private int executions;

    /// @param endings see [SessionContext#endings]
    private record Attempt(Portal portal, long max, long position, int endings) {}

    PortalRunner(SessionContext context) {
        this.context = context;
        this.client = context.client;
        this.compiler = context.compiler;
        this.runner = context.dispatcher;
    }

    /// Runs a statement of a simple Query.
    void runNow(StatementSource source, boolean isLast) {
        var statement = source.statement();
        Session.checkNotFailed(context, statement);
        boolean isAlone =
                !context.isOneOfMany
                        && context.block.state() == TransactionBlock.State.IDLE
                        && Session.isRepeatable(statement);
        for (int i = 1; ; i++) {
            long position = client.position();
            int endings = context.endings();
            try {
                complete(runOnce(source, isLast || Session.isTransactional(statement)), statement);
                return;
            } catch (SqlException e) {
                boolean isWhole = isAlone && endings == context.endings();
                if (!isWhole || i == ATTEMPTS || !isRace(e) || !client.rewind(position)) {
                    throw e;
                }
                context.rollback();
            }
        }
    }

    private void complete(String tag, Statement statement) {
        client.complete(tag);
        var change = AuditedChange.of(statement);
        if (change != null) {
            client.note(change);
        }
    }

    private static boolean isRace(SqlException error) {
        return error.state() == SqlState.T_R_SERIALIZATION_FAILURE;
    }

    private String runOnce(StatementSource source, boolean isEnd) {
        context.block.start(context.env.statementMicros());
        var timeout = context.supervision.startTimeout();
        String tag;
        try {
            var compiled = compiler.compile(source, List.of());
            long begun = System.nanoTime();
            var running = runner.start(compiled, Session.NO_ARGUMENTS);
            context.supervision.hold(running);
            try {
                long rows = send(running);
                count(source, System.nanoTime() - begun, rows);
                tag = running.tag(rows);
            } finally {
                running.rows().close();
            }
        } finally {
            context.supervision.endTimeout(timeout);
        }
        if (isEnd) {
            endImplicit();
        }
        return tag;
    }

    /// For `pg_stat_statements`, of a statement that has come to its end.
    private void count(StatementSource source, long nanos, long rows) {
        if (context.node.catalog().hasExtension(BuiltInObjects.STATEMENT_STATISTICS)) {
            var kind = context.engine().kindOf(source);
            context.node.counters().statements.add(context.state.currentRole(), kind, nanos, rows);
        }
    }

    private long send(RunningStatement running) {
        var columns = running.columns();
        var rows = running.rows();
        long count = 0;
        if (columns == null) {
            while (rows.next() != null) {
                count++;
            }
            return count;
        }
        client.columns(columns, running.formats());
        for (var row = rows.next(); row != null; row = rows.next()) {
            context.cancellation.check();
            client.row(columns, running.formats(), row);
            count++;
        }
        return count;
    }

    /// The end of a statement that nothing holds together with the next one.
    private void endImplicit() {
        if (context.block.state() == TransactionBlock.State.IMPLICIT) {
            context.commit();
        }
    }

    void bind(
            String name,
            NamedStatements.Named named,
            String statement,
            BoundArguments arguments,
            short[] formats) {
        var compiled = named.compiled;
        if (!compiled.isEmpty()) {
            Session.checkNotFailed(context, compiled.source().statement());
            context.block.start(context.env.statementMicros());
        }
        int expected = compiled.parameterTypes().size();
        if (arguments.count() != expected) {
            throw violation(
                    "bind message supplies "
                            + arguments.count()
                            + " parameters, but prepared statement \""
                            + statement
                            + "\" requires "
                            + expected);
        }
        if (!compiled.isEmpty()) {
            compiled = compiler.refresh(compiled);
            named.compiled = compiled;
            named.runs++;
        }
        if (compiled.prepared() != null) {
            compiled.prepared().check();
        }
        checkFormats(compiled, formats);
        var portal =
                new Portal(
                        name,
                        compiled,
                        read(compiled, arguments),
                        formats,
                        Portal.Options.NONE,
                        context.portals.newNumber());
        portal.statement = context.statement();
        context.portals.add(portal);
    }

    private static void checkFormats(CompiledStatement compiled, short[] formats) {
        int columns = compiled.columns() == null ? 0 : compiled.columns().size();
        if (formats.length > 1 && formats.length != columns) {
            throw violation(
                    "bind message has "
                            + formats.length
                            + " result formats but query has "
                            + columns
                            + " columns");
        }
    }

    private static SqlException violation(String message) {
        return new SqlException(SqlState.PROTOCOL_VIOLATION, message);
    }

    private @Nullable Object[] read(CompiledStatement compiled, BoundArguments arguments) {
        var types = compiled.parameterTypes();
        if (types.isEmpty()) {
            return Session.NO_ARGUMENTS;
        }
        @Nullable Object[] values = new @Nullable Object[types.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = arguments.read(i, type(types.get(i)), context.env.formats());
        }
        return values;
    }

    private PgType type(int oid) {
        var type = context.view().type(oid);
        if (type == null) {
            throw new SqlException(
                    SqlState.UNDEFINED_OBJECT, "type with OID " + oid + " does not exist");
        }
        return type;
    }

    void execute(Portal portal, long max) {
        var statement = portal.compiled.source().statement();
        Session.checkNotFailed(context, statement);
        context.block.start(context.env.statementMicros());
        executions++;
        context.isOneOfMany = executions > 1;
        attempt =
                executions == 1
                                && context.block.state() == TransactionBlock.State.IMPLICIT
                                && portal.running() == null
                                && Session.isRepeatable(statement)
                        ? new Attempt(portal, max, client.position(), context.endings())
                        : null;
        run(portal, max);
        if (Session.isTransactional(statement)) {
            endImplicit();
        }
    }

    private void run(Portal portal, long max) {
        var timeout = context.supervision.startTimeout();
        portal.isBusy = true;
        long begun = System.nanoTime();
        try {
            if (portal.running() == null) {
                start(portal);
            } else {
                portal.checkUsable();
                context.resume(portal);
            }
            boolean isOver = send(portal, max);
            portal.spentNanos += System.nanoTime() - begun;
            if (isOver && !portal.isCounted) {
                portal.isCounted = true;
                count(portal.compiled.source(), portal.spentNanos, portal.sentRows);
            }
        } finally {
            portal.isBusy = false;
            context.supervision.endTimeout(timeout);
        }
    }

    private void start(Portal portal) {
        var compiled = portal.compiled;
        var plan = compiled.prepared();
        if (plan != null && portal.statement != context.statement()) {
            context.beginStatement(compiled.proof());
        }
        portal.start(runner.start(compiled, portal.arguments));
    }

    /// False if there may be more.
    private boolean send(Portal portal, long max) {
        var running = portal.running();
        if (running == null) {
            throw new IllegalStateException("not running");
        }
        var columns = running.columns();
        long count = 0;
        if (columns == null) {
            while (running.rows().next() != null) {
                count++;
            }
            running.rows().close();
            portal.sentRows += count;
            complete(running.tag(count), portal.compiled.source().statement());
            return true;
        }
        while (max == 0 || count < max) {
            var row = portal.next();
            if (row == null) {
                running.rows().close();
                complete(running.tag(count), portal.compiled.source().statement());
                return true;
            }
            context.cancellation.check();
            client.row(columns, portal.formats, row);
            portal.sentRows++;
            count++;
        }
        context.suspend(portal);
        client.suspend();
        return false;
    }

    void sync() {
        for (int i = 1; ; i++) {
            var sole = attempt;
            try {
                if (context.block.state() == TransactionBlock.State.IMPLICIT) {
                    context.commit();
                }
                forgetAttempt();
                return;
            } catch (SqlException e) {
                boolean isWhole = sole != null && sole.endings == context.endings();
                if (sole == null || !isWhole || i == ATTEMPTS || !isRace(e)) {
                    throw e;
                }
                repeat(sole, e);
            }
        }
    }

    private void repeat(Attempt sole, SqlException error) {
        if (!client.rewind(sole.position())) {
            throw error;
        }
        var portal = sole.portal();
        context.rollback();
        context.block.start(context.env.statementMicros());
        var again =
                new Portal(
                        portal.name,
                        compiler.refresh(portal.compiled),
                        portal.arguments,
                        portal.formats,
                        portal.options,
                        context.portals.newNumber());
        again.statement = context.statement();
        context.portals.add(again);
        run(again, sole.max());
    }

    void forgetAttempt() {
        attempt = null;
        executions = 0;
    }
}
