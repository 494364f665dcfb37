package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import org.jspecify.annotations.Nullable;

/// FOR over the rows of a query.
final class QueryLoop extends Loop {

    private final IntoTargets into;
    private final RoutineQuery query;
    private final VariableSlot found;

    QueryLoop(
            @Nullable String label,
            IntoTargets into,
            RoutineQuery query,
            VariableSlot found,
            RoutineStep steps,
            int line) {
        super(label, steps, line);
        this.into = into;
        this.query = query;
        this.found = found;
    }

    @Override
    String title() {
        return query instanceof RoutineQuery.Dynamic
                ? "FOR over EXECUTE statement"
                : "FOR over SELECT rows";
    }

    @Override
    ControlFlow run(Frame frame) {
        var result = query.run(frame, true);
        ControlFlow flow = null;
        boolean hasRun = false;
        try (var rows = result.rows()) {
            var columns = result.columns();
            if (columns == null) {
                throw new SqlException(
                        SqlState.INVALID_CURSOR_DEFINITION,
                        "cannot open " + result.tag() + " query as cursor");
            }
            while (flow == null) {
                @Nullable Object @Nullable [] row;
                try {
                    row = rows.next();
                } catch (SqlException e) {
                    throw query.addContext(e);
                }
                if (row == null) {
                    break;
                }
                into.set(frame, columns, row);
                flow = iterate(frame);
                hasRun = true;
            }
            if (!hasRun) {
                into.set(frame, columns, null);
            }
        }
        if (flow != ControlFlow.RETURN) {
            frame.set(found, hasRun);
        }
        return flow == null ? ControlFlow.NEXT : flow;
    }
}
