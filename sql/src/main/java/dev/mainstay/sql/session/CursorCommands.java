package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.SessionStmt.ClosePortalStmt;
import dev.mainstay.sql.ast.SessionStmt.DeclareCursorStmt;
import dev.mainstay.sql.ast.SessionStmt.FetchDirection;
import dev.mainstay.sql.ast.SessionStmt.FetchStmt;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Executes DECLARE, FETCH, MOVE and CLOSE.
final class CursorCommands {

    private static final short[] TEXT = {};
    private static final short[] BINARY = {1};
    private static final long ALL = Long.MAX_VALUE;

    private final SessionContext context;

    CursorCommands(SessionContext context) {
        this.context = context;
    }

    RunningStatement declare(
            DeclareCursorStmt statement,
            CompiledStatement compiled,
            @Nullable Object[] arguments,
            StatementDispatcher dispatcher) {
        if (!statement.isHold()
                && !context.block.isOpen()
                && !context.isInMultiStatementQuery
                && !context.isInside()) {
            throw TransactionCommands.notInBlock("DECLARE CURSOR");
        }
        if (statement.isHold()) {
            context.state.checkNotRestricted("create a cursor WITH HOLD");
        }
        check(statement);
        if (!context.isInside() && hasWritingCte(statement.query())) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "DECLARE CURSOR must not contain data-modifying statements in WITH");
        }
        var isScroll = statement.isScroll() ? Boolean.TRUE : statement.isNoScroll() ? false : null;
        var query = query(statement, compiled);
        var portal =
                new Portal(
                        statement.portalname(),
                        compiled,
                        arguments,
                        statement.isBinary() ? BINARY : TEXT,
                        new Portal.Options(statement.isBinary(), statement.isHold(), isScroll),
                        context.portals.newNumber());
        portal.keyedTables = Objects.requireNonNull(compiled.prepared()).keyedTables();
        portal.declared = context.transaction().moves().now();
        context.portals.add(portal);
        portal.start(dispatcher.start(query, arguments));
        context.suspend(portal);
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
        return new CompiledStatement(
                new StatementSource(
                        source.text(),
                        new RawStmt(statement.query(), source.raw().from(), source.raw().to())),
                compiled.types(),
                prepared,
                compiled.parameterTypes(),
                prepared.columns(),
                compiled.path(),
                compiled.variables());
    }

    /// Whether the query has a data-modifying CTE. PL/pgSQL may open a cursor for such a query, but
    /// a client may not declare one.
    private static boolean hasWritingCte(SelectStmt query) {
        var with = query.withClause();
        return with != null
                && with.ctes().stream().anyMatch(cte -> !(cte.ctequery() instanceof SelectStmt));
    }

    private static void check(DeclareCursorStmt statement) {
        SelectStmt query = statement.query();
        if (query.lockingClause().isEmpty()) {
            return;
        }
        var tag = CommandTag.of(query).substring("SELECT ".length());
        if (statement.isHold()) {
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "DECLARE CURSOR WITH HOLD ... " + tag + " is not supported")
                    .withDetail("Holdable cursors must be READ ONLY.");
        }
        if (statement.isScroll()) {
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "DECLARE SCROLL CURSOR ... " + tag + " is not supported")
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
        if (name == null) {
            context.portals.removeAll();
        } else {
            context.portals.get(name, "cursor");
            context.portals.remove(name);
        }
        return RunningStatement.done(CommandTag.of(statement));
    }

    RunningStatement fetch(FetchStmt statement) {
        var portal = context.portals.get(statement.portalname(), "cursor");
        var columns = portal.columns();
        portal.checkUsable();
        if (columns == null) {
            throw new IllegalStateException("a cursor without columns");
        }
        context.resume(portal);
        long count = statement.howMany();
        if (!statement.ismove() && statement.direction() == FetchDirection.FORWARD && count > 0) {
            return new RunningStatement(
                    columns, new Forward(context, portal, count), "FETCH", true, portal.formats);
        }
        var rows = new ArrayList<@Nullable Object[]>();
        long found = new Walk(portal, statement.ismove() ? null : rows).go(statement);
        context.suspend(portal);
        var tag = CommandTag.of(statement) + ' ' + found;
        return statement.ismove()
                ? RunningStatement.done(tag)
                : RunningStatement.of(columns, rows.iterator(), tag, portal.formats);
    }

    /// The rows of a FETCH FORWARD, read from the portal while they are sent.
    private static final class Forward implements Rows {

        private final SessionContext context;
        private final Portal portal;
        private long left;

        private Forward(SessionContext context, Portal portal, long left) {
            this.context = context;
            this.portal = portal;
            this.left = left;
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            return left-- > 0 ? portal.next() : null;
        }

        @Override
        public void rewind() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            context.suspend(portal);
        }
    }

    /// One FETCH or MOVE: moves through a portal, and collects the rows unless `rows` is null.
    private record Walk(Portal portal, @Nullable List<@Nullable Object[]> rows) {

        long go(FetchStmt statement) {
            long count = statement.howMany();
            return switch (statement.direction()) {
                case FORWARD -> count < 0 ? backward(-count) : forward(count);
                case BACKWARD -> count < 0 ? forward(-count) : backwardOrStay(count);
                case ABSOLUTE -> absolute(count);
                case RELATIVE -> relative(count);
            };
        }

        private long forward(long count) {
            if (count == 0) {
                return stay();
            }
            long found = 0;
            while (found < count) {
                var row = portal.next();
                if (row == null) {
                    break;
                }
                found++;
                take(row);
            }
            return found;
        }

        private long backwardOrStay(long count) {
            return count == 0 ? stay() : backward(count);
        }

        private long backward(long count) {
            long found = 0;
            while (found < count) {
                var row = portal.previous();
                if (row == null) {
                    break;
                }
                found++;
                take(row);
            }
            return found;
        }

        /// Fetches the current row again.
        private long stay() {
            if (portal.isAtStart() || portal.isAtEnd()) {
                return 0;
            }
            if (rows == null) {
                return 1;
            }
            portal.previous();
            return forward(1);
        }

        private long absolute(long count) {
            if (count < 0) {
                skip(ALL);
                return lastOf(-count);
            }
            if (count > portal.position()) {
                skip(count - 1 - portal.position());
                return forward(1);
            }
            portal.rewind();
            skip(count - 1);
            return count == 0 ? 0 : forward(1);
        }

        private long relative(long count) {
            if (count > 0) {
                skip(count - 1);
                return forward(1);
            }
            return count == 0 ? stay() : lastOf(-count);
        }

        /// Fetches the row that lies `count` rows back.
        private long lastOf(long count) {
            for (long i = 1; i < count && portal.previous() != null; i++) {}
            return backward(1);
        }

        private void skip(long count) {
            for (long i = 0; i < count && portal.next() != null; i++) {}
        }

        private void take(@Nullable Object[] row) {
            if (rows != null) {
                rows.add(row.clone());
            }
        }
    }
}
