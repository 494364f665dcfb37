package dev.mainstay.sql.session.command;

import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.SessionStmt.ClosePortalStmt;
import dev.mainstay.sql.ast.SessionStmt.DeclareCursorStmt;
import dev.mainstay.sql.ast.SessionStmt.FetchStmt;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.MaterializedRows;
import dev.mainstay.sql.session.Portal;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.statement.CommandTag;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.StatementSource;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Executes DECLARE, FETCH, MOVE and CLOSE.
final class CursorCommands {

    private static final short[] TEXT = {};
    private static final short[] BINARY = {1};

    private final SessionContext context;

    CursorCommands(SessionContext context) {
        this.context = context;
    }

    RunningStatement declare(
            DeclareCursorStmt statement,
            CompiledStatement compiled,
            @Nullable Object[] arguments,
            StatementDispatcher dispatcher) {
        if (!statement.isHold() && !context.isInBlock()) {
            throw TransactionCommands.notInBlock("DECLARE CURSOR");
        }
        if (statement.isHold()) {
            context.identity.checkNotRestricted("create a cursor WITH HOLD");
        }
        check(statement);
        var query = query(statement, compiled);
        // PL/pgSQL may open a cursor for such a query, but a client may not declare one.
        if (!context.isInside() && !query.isQuery()) {
            throw SqlErrors.notSupported(
                    "DECLARE CURSOR must not contain data-modifying statements in WITH");
        }
        var isScroll = statement.isScroll() ? Boolean.TRUE : statement.isNoScroll() ? false : null;
        var portal =
                new Portal(
                        statement.portalname(),
                        compiled,
                        arguments,
                        TEXT,
                        new Portal.Options(statement.isBinary(), statement.isHold(), isScroll),
                        context.portals.newNumber());
        portal.keyedTables = Objects.requireNonNull(compiled.prepared()).keyedTables();
        portal.declared = context.transaction().moves().now();
        context.portals.add(portal);
        portal.start(dispatcher.start(query, arguments));
        return RunningStatement.done("DECLARE CURSOR");
    }

    /// Returns the cursor's query as a statement of its own.
    private static CompiledStatement query(
            DeclareCursorStmt statement, CompiledStatement compiled) {
        var prepared = compiled.prepared();
        if (prepared == null) {
            throw new IllegalArgumentException("not planned");
        }
        var source = compiled.source();
        return compiled.with()
                .source(
                        new StatementSource(
                                source.text(),
                                new RawStmt(
                                        statement.query(), source.raw().from(), source.raw().to())))
                .prepared(prepared)
                .columns(prepared.columns())
                .build();
    }

    private static void check(DeclareCursorStmt statement) {
        SelectStmt query = statement.query();
        if (query.lockingClause().isEmpty()) {
            return;
        }
        var tag = CommandTag.of(query).substring("SELECT ".length());
        if (statement.isHold()) {
            throw SqlErrors.notSupported(
                            "DECLARE CURSOR WITH HOLD ... " + tag + " is not supported")
                    .withDetail("Holdable cursors must be READ ONLY.");
        }
        if (statement.isScroll()) {
            throw SqlErrors.notSupported("DECLARE SCROLL CURSOR ... " + tag + " is not supported")
                    .withDetail("Scrollable cursors must be READ ONLY.");
        }
        if (statement.isInsensitive()) {
            throw new SqlException(
                            SqlState.INVALID_CURSOR_DEFINITION,
                            "DECLARE INSENSITIVE CURSOR ... " + tag + " is not valid")
                    .withDetail("Insensitive cursors must be READ ONLY.");
        }
    }

    RunningStatement close(ClosePortalStmt statement) {
        var name = statement.portalname();
        var portals =
                name == null
                        ? context.portals.list().stream().filter(one -> !one.isBusy).toList()
                        : List.of(context.portals.get(name, "cursor"));
        for (var portal : portals) {
            if (portal.isPinned || portal.isBusy) {
                throw new SqlException(
                        SqlState.INVALID_CURSOR_STATE,
                        "cannot drop %s portal \"%s\""
                                .formatted(portal.isPinned ? "pinned" : "active", portal.name));
            }
            if (portal.isHeld()) {
                context.attempt.forbid();
            }
            context.portals.remove(portal.name);
        }
        return RunningStatement.done(CommandTag.of(statement));
    }

    /// Executes FETCH or MOVE. The cursor has reached its new position before the first row is
    /// sent, so other statements may use the cursor while the result is read.
    RunningStatement fetch(FetchStmt statement) {
        var portal = context.portals.get(statement.portalname(), "cursor");
        var result = new MaterializedRows(context.settings.limits().workMemoryBytes());
        try {
            long count = portal.run(() -> move(portal, statement, result));
            var formats = portal.options.isBinary() ? BINARY : TEXT;
            return statement.ismove()
                    ? RunningStatement.counted("MOVE", count)
                    : new RunningStatement(portal.columns(), result, "FETCH", true, formats);
        } catch (RuntimeException | Error e) {
            result.close();
            throw e;
        }
    }

    private long move(Portal portal, FetchStmt statement, MaterializedRows result) {
        if (portal.columns() == null) {
            throw portal.cannotRun();
        }
        context.dispatcher.startOrResume(portal, false);
        if (portal.isHeld()) {
            context.attempt.save(portal, portal.rows()::mark);
        }
        return new CursorMove(portal.rows(), statement.ismove() ? null : result)
                .run(statement.direction(), statement.howMany());
    }
}
