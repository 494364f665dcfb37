package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.VariableResolver.Variable;
import dev.mainstay.sql.ast.BlockStep.VariableConflict;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.NamedTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// All that one analysis has asked a [VariableResolver], and the answers. With a resolver that
/// gives the same answers, the analysis has the same result.
public record VariableAnswers(
        List<Answer> answers, VariableConflict conflict, boolean isStoredSql) {
    /// One question and its answer.
    public sealed interface Answer {}

    private record Found(List<String> names, @Nullable Variable variable) implements Answer {}

    private record Fields(int number, @Nullable NamedTypes types) implements Answer {}

    private record Collation(int number, int oid) implements Answer {}

    /// The resolver has raised an error, which the analysis may have caught.
    private record Failure() implements Answer {}

    /// Asks the questions again, in their order, as far as the answers are the same.
    public boolean areThoseOf(VariableResolver other) {
        try {
            return conflict == other.conflict()
                    && isStoredSql == other.isStoredSql()
                    && answers.stream().allMatch(answer -> isGivenBy(other, answer));
        } catch (SqlException _) {
            // The analysis raises the error again, with its position.
            return false;
        }
    }

    private static boolean isGivenBy(VariableResolver other, Answer answer) {
        return switch (answer) {
            case Found(var names, var variable) -> Objects.equals(variable, other.find(names));
            case Fields(int number, var types) -> Objects.equals(types, other.fields(number));
            case Collation(int number, int oid) -> oid == other.collation(number);
            case Failure _ -> false;
        };
    }

    /// Passes questions on, and records them. Belongs to one thread.
    public static final class Recorder implements VariableResolver {
        private final VariableResolver variables;
        private final List<Answer> answers = new ArrayList<>();

        public Recorder(VariableResolver variables) {
            this.variables = variables;
        }

        public VariableAnswers answers() {
            return new VariableAnswers(List.copyOf(answers), conflict(), isStoredSql());
        }

        @Override
        public @Nullable Variable find(List<String> names) {
            try {
                var variable = variables.find(names);
                answers.add(new Found(List.copyOf(names), variable));
                return variable;
            } catch (SqlException e) {
                answers.add(new Failure());
                throw e;
            }
        }

        @Override
        public @Nullable NamedTypes fields(int number) {
            var types = variables.fields(number);
            answers.add(new Fields(number, types));
            return types;
        }

        @Override
        public int collation(int number) {
            int oid = variables.collation(number);
            answers.add(new Collation(number, oid));
            return oid;
        }

        @Override
        public VariableConflict conflict() {
            return variables.conflict();
        }

        @Override
        public boolean isStoredSql() {
            return variables.isStoredSql();
        }
    }
}
