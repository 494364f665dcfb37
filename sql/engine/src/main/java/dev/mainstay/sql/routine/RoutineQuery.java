package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.routine.RoutineHost.Bindings;
import dev.mainstay.sql.routine.RoutineHost.StatementResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A SQL statement in a routine: static, or dynamic as in EXECUTE.
sealed interface RoutineQuery {

    /// Starts the statement. Of several statements in one string, all but the last run to their
    /// end.
    ///
    /// @param isLasting see [RoutineHost#run]
    StatementResult run(Frame frame, boolean isLasting);

    /// Adds the statement to the context of an error.
    SqlException addContext(SqlException error);

    /// A static statement.
    record Static(EmbeddedSql command, VariableScope names) implements RoutineQuery {

        static Static of(String text, VariableScope names) {
            return new Static(new EmbeddedSql(text, parse(text)), names);
        }

        private static RawStmt parse(String text) {
            try {
                var statements = Parser.parse(text);
                if (statements.size() == 1) {
                    return statements.getFirst();
                }
                throw SqlErrors.syntax("syntax error at end of input");
            } catch (SqlException e) {
                throw ErrorContext.ofStatement(e, text);
            }
        }

        @Override
        public StatementResult run(Frame frame, boolean isLasting) {
            var bindings =
                    new Bindings(
                            frame.code.parameterTypes(),
                            new RecordShapes(names, frame.values, false),
                            frame.values);
            frame.setCurrentSql(command.text());
            try {
                return frame.host.run(command, bindings, isLasting);
            } catch (SqlException e) {
                throw addContext(e);
            }
        }

        @Override
        public SqlException addContext(SqlException error) {
            return ErrorContext.ofStatement(error, command.text());
        }
    }

    /// A dynamic statement: an expression for its text, and the arguments of USING.
    final class Dynamic implements RoutineQuery {

        private final RoutineExpression text;
        private final List<RoutineExpression> arguments;
        private final @Nullable VariableScope tables;
        private String last = "";

        Dynamic(VariableScope names, RoutineExpression text, List<RoutineExpression> arguments) {
            this.tables = names.transitionTables(arguments.size());
            this.text = text;
            this.arguments = arguments;
        }

        String text(Frame frame) {
            if (text.value(frame) instanceof String sql) {
                last = sql;
                return sql;
            }
            throw SqlErrors.nullNotAllowed("query string argument of EXECUTE is null");
        }

        Bindings bindings(Frame frame) {
            var types = new ArrayList<Integer>(arguments.size());
            @Nullable Object[] values = new @Nullable Object[arguments.size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = arguments.get(i).value(frame);
                types.add(arguments.get(i).type());
            }
            if (tables == null) {
                return new Bindings(types, null, values);
            }
            // Dynamic SQL sees no variables but the transition tables, which follow its arguments.
            @Nullable Object[] all = Arrays.copyOf(values, values.length + frame.values.length);
            System.arraycopy(frame.values, 0, all, values.length, frame.values.length);
            return new Bindings(types, new RecordShapes(tables, all, false), all);
        }

        @Override
        public StatementResult run(Frame frame, boolean isLasting) {
            var sql = text(frame);
            frame.setCurrentSql(sql);
            try {
                return run(frame, sql, bindings(frame), isLasting);
            } catch (SqlException e) {
                throw addContext(e);
            }
        }

        private static StatementResult run(
                Frame frame, String sql, Bindings bindings, boolean isLasting) {
            StatementResult result = null;
            for (var statement : frame.host.parse(sql)) {
                if (result != null) {
                    RoutineCursors.finish(result);
                }
                result = frame.host.run(new EmbeddedSql(sql, statement), bindings, isLasting);
            }
            if (result == null) {
                throw SqlErrors.syntax("EXECUTE of an empty text");
            }
            return result;
        }

        @Override
        public SqlException addContext(SqlException error) {
            return ErrorContext.ofStatement(error, last);
        }
    }
}
