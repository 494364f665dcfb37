package dev.mainstay.sql.session.command;

import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.routine.CallStack;
import dev.mainstay.sql.routine.EmbeddedSql;
import dev.mainstay.sql.routine.RoutineHost;
import dev.mainstay.sql.session.Portal;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.Savepoint;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.StatementCompiler;
import dev.mainstay.sql.session.SuspendedQuery;
import dev.mainstay.sql.session.TransactionBlock;
import dev.mainstay.sql.session.statement.CommandTag;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.StatementSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the SQL statements inside functions and DO blocks, as part of the client's statement. The
/// counterpart of PostgreSQL's SPI.
final class SessionRoutineHost implements RoutineHost {

    private final SessionContext context;
    private final StatementCompiler compiler;
    private final StatementDispatcher dispatcher;
    private int savepoints;
    private long numbers;

    SessionRoutineHost(
            SessionContext context, StatementCompiler compiler, StatementDispatcher dispatcher) {
        this.context = context;
        this.compiler = compiler;
        this.dispatcher = dispatcher;
    }

    /// The compiled form that an embedded statement caches.
    private record Ready(CompiledStatement compiled, @Nullable List<RowColumn> columns) {}

    @Override
    public Env env() {
        return context.env;
    }

    @Override
    public CallStack calls() {
        return context.calls;
    }

    @Override
    public Execution execution(@Nullable Object[] values) {
        return context.engine().execution(values, context.work());
    }

    @Override
    public List<RawStmt> parse(String text) {
        return context.engine().parse(text, context::sendNotice).stream()
                .map(StatementSource::raw)
                .toList();
    }

    @Override
    public StatementResult run(EmbeddedSql command, Bindings bindings, boolean isLasting) {
        var ready = ready(command, bindings);
        var compiled = ready.compiled.withVariables(bindings.variables());
        checkMayWrite(compiled);
        // Rows that are read later must not see later changes of the variables.
        @Nullable Object[] values = isLasting ? bindings.values().clone() : bindings.values();
        var running = dispatcher.start(compiled, values);
        boolean isQuery = command.statement().stmt() instanceof SelectStmt;
        boolean isChange = running.isCounted() && !isQuery;
        if (running.columns() == null) {
            return new StatementResult(
                    CommandTag.of(command.statement().stmt()),
                    null,
                    running.rows(),
                    running.isCounted(),
                    isChange);
        }
        var rows = running.rows();
        if (isLasting) {
            rows = new SuspendedQuery(rows, context, !canEndTransaction());
        }
        return new StatementResult(
                CommandTag.of(command.statement().stmt()),
                ready.columns,
                rows,
                running.isCounted(),
                isChange);
    }

    @Override
    public void refreshSnapshot() {
        context.beginStatement(false);
    }

    private boolean canEndTransaction() {
        return !context.isInFunction()
                && !context.isInMultiStatementQuery
                && context.block.state() == TransactionBlock.State.IMPLICIT;
    }

    private Ready ready(EmbeddedSql command, Bindings bindings) {
        var known = (Ready) command.prepared(bindings.values());
        if (known != null) {
            var compiled = compiler.current(known.compiled);
            if (compiled != null) {
                return known;
            }
        }
        var statement = command.statement();
        check(statement);
        var source = new StatementSource(command.text(), statement);
        var compiled = compiler.compile(source, bindings.types(), bindings.variables());
        var ready = new Ready(compiled.withVariables(null), columns(compiled));
        var plan = compiled.prepared();
        if (plan != null) {
            command.cache(ready, bindings.variables(), plan.isReusable());
        }
        return ready;
    }

    private static void check(RawStmt statement) {
        switch (statement.stmt()) {
            case SessionStmt.TransactionStmt _ ->
                    throw SqlErrors.notSupported("unsupported transaction command in PL/pgSQL");
            case SessionStmt.CopyStmt _ ->
                    throw SqlErrors.notSupported("cannot COPY to/from client in PL/pgSQL");
            default -> {}
        }
    }

    private static @Nullable List<RowColumn> columns(CompiledStatement compiled) {
        var columns = compiled.columns();
        return columns == null
                ? null
                : columns.stream()
                        .map(column ->
                                new RowColumn(
                                        column.name(),
                                        column.type(),
                                        column.typmod(),
                                        column.collation()))
                        .toList();
    }

    @Override
    public boolean hasCursor(String name) {
        return context.portals.find(name) != null;
    }

    @Override
    public Runnable pinCursor(String name) {
        context.env.beforeEffect();
        context.portals.get(name, "cursor").isPinned = true;
        return () -> context.portals.remove(name);
    }

    @Override
    public long nextCursorNumber() {
        context.env.beforeEffect();
        return ++numbers;
    }

    @Override
    public Savepoint savepoint() {
        // No client can write such a name.
        var name = "\0" + ++savepoints;
        context.block.savepoint(name);
        return new Savepoint() {
            @Override
            public void release() {
                savepoints--;
                context.block.release(name);
            }

            @Override
            public void rollback() {
                context.log.lockWaits.forget();
                context.block.rollbackTo(name);
                if (context.isViewFixed()) {
                    context.env.renewSearchPath();
                } else {
                    context.env.forgetCatalog();
                }
                release();
            }
        };
    }

    @Override
    public void endTransaction(boolean isCommit, boolean isChained) {
        context.env.beforeEffect();
        if (savepoints > 0) {
            throw new SqlException(
                    SqlState.INVALID_TRANSACTION_TERMINATION,
                    "cannot "
                            + (isCommit ? "commit" : "roll back")
                            + " while a subtransaction is active");
        }
        if (!canEndTransaction()) {
            throw new SqlException(
                    SqlState.INVALID_TRANSACTION_TERMINATION, "invalid transaction termination");
        }
        List.copyOf(context.loops).forEach(SuspendedQuery::readAll);
        context.portals.holdPinned();
        var modes = context.modes.current();
        context.endInside(isCommit);
        if (isChained) {
            context.modes.restore(modes);
        }
        context.beginStatement(true);
    }

    @Override
    public void openCursor(
            String name, EmbeddedSql command, Bindings bindings, @Nullable Boolean isScroll) {
        context.env.beforeEffect();
        var compiled = ready(command, bindings).compiled.withVariables(bindings.variables());
        if (compiled.columns() == null) {
            throw new SqlException(
                    SqlState.INVALID_CURSOR_DEFINITION,
                    "cannot open "
                            + CommandTag.of(command.statement().stmt())
                            + " query as cursor");
        }
        checkMayWrite(compiled);
        var options = new Portal.Options(false, false, isScroll);
        var portal =
                new Portal(
                        name,
                        compiled,
                        bindings.values(),
                        RunningStatement.TEXT,
                        options,
                        context.portals.newNumber());
        context.portals.add(portal);
        portal.start(dispatcher.start(compiled, bindings.values()));
    }

    private void checkMayWrite(CompiledStatement compiled) {
        var plan = compiled.prepared();
        if (plan != null && context.isViewFixed() && !plan.isReadOnly()) {
            throw SqlErrors.notSupported(
                    CommandTag.of(compiled.source().statement())
                            + " is not allowed in a non-volatile function");
        }
    }
}
