package dev.mainstay.sql.routine;

import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.kind.RoutineKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CALL in PL/pgSQL. The variables passed for OUT parameters receive the procedure's results.
final class CallStep extends RoutineStep {

    private final RoutineQuery query;
    private final String procedure;

    private final List<Argument> arguments;

    /// @param name empty for a positional argument
    /// @param variable the variable that is passed, or null for any other expression
    record Argument(String name, @Nullable AssignmentTarget variable) {}

    CallStep(RoutineQuery query, String procedure, List<Argument> arguments, int line) {
        super(line);
        this.query = query;
        this.procedure = procedure;
        this.arguments = arguments;
    }

    @Override
    String title() {
        return "CALL";
    }

    @Override
    ControlFlow run(Frame frame) {
        var result = query.run(frame, false);
        try (var rows = result.rows()) {
            var row = rows.next();
            var columns = result.columns();
            if (columns == null || row == null) {
                return ControlFlow.NEXT;
            }
            var targets = targets(frame, columns.size());
            for (int i = 0; i < targets.size(); i++) {
                targets.get(i).set(frame, row[i], columns.get(i).type().oid());
            }
        } catch (SqlException e) {
            throw query.addContext(e);
        }
        return ControlFlow.NEXT;
    }

    private List<AssignmentTarget> targets(Frame frame, int outputs) {
        for (var routine : frame.catalog().routines(procedure)) {
            var targets = routine.kind() == RoutineKind.PROCEDURE ? targets(routine) : null;
            if (targets != null && targets.size() == outputs) {
                return targets;
            }
        }
        throw SqlException.unsupported("CALL of such a procedure in PL/pgSQL");
    }

    /// Returns the targets of the OUT parameters, or null if the procedure does not take these
    /// arguments.
    private @Nullable List<AssignmentTarget> targets(Routine routine) {
        var parameters = routine.parameters();
        int found = 0;
        for (int i = 0; i < parameters.size(); i++) {
            found += argument(i, parameters.get(i).name()) == null ? 0 : 1;
        }
        if (found != arguments.size()) {
            return null;
        }
        var targets = new ArrayList<AssignmentTarget>();
        for (int i = 0; i < parameters.size(); i++) {
            var parameter = parameters.get(i);
            var argument = argument(i, parameter.name());
            if (parameter.mode() == ParameterMode.OUT || parameter.mode() == ParameterMode.INOUT) {
                if (argument == null || argument.variable == null) {
                    throw SqlErrors.syntax(
                            "procedure parameter \"%s\" is an output parameter but corresponding"
                                            .formatted(parameter.name())
                                    + " argument is not writable");
                }
                targets.add(argument.variable);
            }
        }
        return targets;
    }

    private @Nullable Argument argument(int place, String name) {
        if (place < arguments.size() && arguments.get(place).name.isEmpty()) {
            return arguments.get(place);
        }
        for (var argument : arguments) {
            if (!name.isEmpty() && argument.name.equals(name)) {
                return argument;
            }
        }
        return null;
    }
}
