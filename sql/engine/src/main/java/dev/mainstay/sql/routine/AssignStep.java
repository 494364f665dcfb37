package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// `target := expression`.
final class AssignStep extends RoutineStep {

    private final Assignment assignment;
    private final String text;

    /// @param text the whole assignment as written
    AssignStep(Assignment assignment, String text, int line) {
        super(line);
        this.assignment = assignment;
        this.text = text;
    }

    @Override
    String title() {
        return "assignment";
    }

    @Override
    ControlFlow run(Frame frame) {
        try {
            assignment.run(frame);
        } catch (SqlException e) {
            throw addContext(e);
        }
        return ControlFlow.NEXT;
    }

    /// Rewrites an error's position or context to refer to the assignment, not only its expression.
    private SqlException addContext(SqlException error) {
        int position = error.fields().position();
        var value = assignment.expression().text();
        if (position > 0 && value.equals(error.fields().query())) {
            return error.placedAt(position + text.length() - value.length(), text);
        }
        var line = "PL/pgSQL assignment \"" + text + "\"";
        var where = error.fields().where();
        if (where == null) {
            boolean isOfTarget =
                    error.state() == SqlState.UNDEFINED_COLUMN
                            || error.state() == SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE;
            return isOfTarget ? error.withWhere(line) : error;
        }
        var of = "SQL expression \"" + value + "\"";
        return where.endsWith(of)
                ? error.withWhere(where.substring(0, where.length() - of.length()) + line)
                : error;
    }
}
