package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.routine.RoutineHost.Answer;
import dev.mainstay.sql.routine.RoutineHost.Given;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A SQL statement in a routine: static, or dynamic as in EXECUTE.
sealed interface RoutineQuery {

    /// Starts the statement. Of several statements in one string, all but the last run to their
    /// end.
    ///
    /// @param isLasting see [RoutineHost#run]
    Answer run(Frame frame, boolean isLasting);

    /// Adds the statement to the context of an error.
    SqlException explain(SqlException error);

    /// A static statement.
    record Written(EmbeddedSql command, VariableScope names) implements RoutineQuery {

        static Written of(String text, VariableScope names) {
            return new Written(new EmbeddedSql(text, parse(text)), names);
        }

        private static RawStmt parse(String text) {
            try {
                var statements = Parser.parse(text);
                if (statements.size() == 1) {
                    return statements.getFirst();
                }
                throw new SqlException(SqlState.SYNTAX_ERROR, "syntax error at end of input");
            } catch (SqlException e) {
                throw ErrorContext.ofStatement(e, text);
            }
        }

        @Override
        public Answer run(Frame frame, boolean isLasting) {
            var given =
                    new Given(
                            frame.code.parameterTypes(),
                            new RecordShapes(names, frame.values, false),
                            frame.values);
            frame.ask(command.text());
            try {
                return frame.host.run(command, given, isLasting);
            } catch (SqlException e) {
                throw explain(e);
            }
        }

        @Override
        public SqlException explain(SqlException error) {
            return ErrorContext.ofStatement(error, command.text());
        }
    }

    /// A dynamic statement: an expression for its text, and the arguments of USING.
    final class Computed implements RoutineQuery {

        private final RoutineExpression text;
        private final List<RoutineExpression> arguments;
        private String last = "";

        Computed(RoutineExpression text, List<RoutineExpression> arguments) {
            this.text = text;
            this.arguments = arguments;
        }

        String text(Frame frame) {
            if (text.value(frame) instanceof String sql) {
                last = sql;
                return sql;
            }
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED, "query string argument of EXECUTE is null");
        }

        Given given(Frame frame) {
            var types = new ArrayList<Integer>(arguments.size());
            @Nullable Object[] values = new @Nullable Object[arguments.size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = arguments.get(i).value(frame);
                types.add(arguments.get(i).type());
            }
            return new Given(types, null, values);
        }

        @Override
        public Answer run(Frame frame, boolean isLasting) {
            var sql = text(frame);
            frame.ask(sql);
            try {
                return run(frame, sql, given(frame), isLasting);
            } catch (SqlException e) {
                throw explain(e);
            }
        }

        private static Answer run(Frame frame, String sql, Given given, boolean isLasting) {
            Answer answer = null;
            for (var statement : frame.host.parse(sql)) {
                if (answer != null) {
                    finish(answer);
                }
                answer = frame.host.run(new EmbeddedSql(sql, statement), given, isLasting);
            }
            if (answer == null) {
                throw new SqlException(SqlState.SYNTAX_ERROR, "EXECUTE of an empty text");
            }
            return answer;
        }

        private static void finish(Answer answer) {
            try (var rows = answer.rows()) {
                while (rows.next() != null) {}
            }
        }

        @Override
        public SqlException explain(SqlException error) {
            return ErrorContext.ofStatement(error, last);
        }
    }
}
