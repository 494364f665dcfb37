package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.SessionStmt.DeclareCursorStmt;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.routine.RoutineHost.Bindings;
import dev.mainstay.sql.routine.RoutineHost.StatementResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Opens, fetches from and closes the session's cursors for PL/pgSQL. A `refcursor` variable holds
/// a cursor's name.
final class RoutineCursors {

    private RoutineCursors() {}

    /// The query of a bound cursor.
    ///
    /// @param parameters the variables that receive the cursor's arguments
    /// @param names the variables that the query can refer to
    record Bound(
            List<VariableSlot> parameters,
            String query,
            VariableScope names,
            @Nullable Boolean isScroll) {}

    /// Opens a cursor for a query, and stores the cursor's name in the variable.
    static void open(
            Frame frame,
            VariableSlot variable,
            String query,
            Bindings bindings,
            @Nullable Boolean isScroll) {
        var known = frame.get(variable) instanceof String given1 ? given1 : null;
        var name = known == null ? "<unnamed portal " + frame.host.nextCursorNumber() + ">" : known;
        var statements = Parser.parse(query);
        if (statements.size() != 1) {
            throw new SqlException(
                    SqlState.INVALID_CURSOR_DEFINITION, "cannot open multi-query plan as cursor");
        }
        if (frame.host.hasCursor(name)) {
            throw new SqlException(
                    SqlState.DUPLICATE_CURSOR, "cursor \"" + name + "\" already in use");
        }
        var own = new Bindings(bindings.types(), bindings.variables(), bindings.values().clone());
        try {
            if (statements.getFirst().stmt() instanceof SelectStmt select) {
                var declare =
                        new DeclareCursorStmt(
                                name,
                                false,
                                Boolean.TRUE.equals(isScroll),
                                Boolean.FALSE.equals(isScroll),
                                false,
                                false,
                                select);
                var raw = new RawStmt(declare, 0, query.length());
                finish(frame.host.run(new EmbeddedSql(query, raw), own, false));
            } else {
                frame.host.openCursor(
                        name, new EmbeddedSql(query, statements.getFirst()), own, isScroll);
            }
        } catch (SqlException e) {
            // PostgreSQL refuses a statement without rows before the statement is in the context.
            throw e.state() == SqlState.INVALID_CURSOR_DEFINITION
                    ? e
                    : ErrorContext.ofStatement(e, query);
        }
        frame.set(variable, name);
    }

    static void finish(StatementResult result) {
        try (var rows = result.rows()) {
            while (rows.next() != null) {}
        }
    }

    static String name(Frame frame, VariableSlot variable) {
        if (frame.get(variable) instanceof String name) {
            if (!frame.host.hasCursor(name)) {
                throw new SqlException(
                        SqlState.INVALID_CURSOR_NAME, "cursor \"" + name + "\" does not exist");
            }
            return name;
        }
        throw SqlErrors.nullNotAllowed("cursor variable \"" + variable.name() + "\" is null");
    }

    static StatementResult fetch(
            Frame frame,
            String cursor,
            SessionStmt.FetchDirection direction,
            long count,
            boolean isMove) {
        return run(frame, new SessionStmt.FetchStmt(direction, count, cursor, isMove));
    }

    static void close(Frame frame, String cursor) {
        finish(run(frame, new SessionStmt.ClosePortalStmt(cursor)));
    }

    private static StatementResult run(Frame frame, SessionStmt statement) {
        var command = new EmbeddedSql("", new RawStmt(statement, 0, 0));
        var bindings = new Bindings(List.of(), null, new @Nullable Object[0]);
        return frame.host.run(command, bindings, false);
    }

    /// The arguments of a bound cursor.
    record Arguments(List<Assignment> assignments) {

        void set(Frame frame) {
            // Compute all values before assigning any, since they may refer to the same variables.
            var values = new ArrayList<@Nullable Object>();
            assignments.forEach(one -> values.add(one.expression().value(frame)));
            for (int i = 0; i < values.size(); i++) {
                frame.set(assignments.get(i).target().slot(), values.get(i));
            }
        }
    }
}
