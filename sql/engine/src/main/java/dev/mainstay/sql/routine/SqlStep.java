package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.routine.RoutineHost.StatementResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A SQL statement in PL/pgSQL, including PERFORM and EXECUTE.
final class SqlStep extends RoutineStep {

    private final String title;
    private final RoutineQuery query;
    private final @Nullable IntoTargets into;

    /// Whether result rows without INTO are discarded, and not an error.
    private final boolean isLenient;

    private final VariableSlot found;

    SqlStep(
            String title,
            RoutineQuery query,
            @Nullable IntoTargets into,
            boolean isLenient,
            VariableSlot found,
            int line) {
        super(line);
        this.title = title;
        this.query = query;
        this.into = into;
        this.isLenient = isLenient;
        this.found = found;
    }

    @Override
    String title() {
        return title;
    }

    @Override
    ControlFlow run(Frame frame) {
        var result = query.run(frame, false);
        try (var rows = result.rows()) {
            var columns = result.columns();
            if (into != null) {
                if (columns == null) {
                    throw SqlErrors.syntax("INTO used with a command that cannot return data");
                }
                take(frame, into, columns, result);
                return ControlFlow.NEXT;
            }
            long count = 0;
            while (next(result) != null) {
                count++;
            }
            if (columns != null && !isLenient) {
                throw SqlErrors.syntax("query has no destination for result data")
                        .withHint(
                                "If you want to discard the results of a SELECT, use PERFORM"
                                        + " instead.");
            }
            frame.rowCount = count;
            if (result.isCounted() && !title.equals("EXECUTE")) {
                frame.set(found, count > 0);
            }
            assert rows != null;
        }
        return ControlFlow.NEXT;
    }

    private @Nullable Object @Nullable [] next(StatementResult result) {
        try {
            return result.rows().next();
        } catch (SqlException e) {
            throw query.addContext(e);
        }
    }

    private void take(
            Frame frame, IntoTargets into, List<RowColumn> columns, StatementResult result) {
        @Nullable Object @Nullable [] row = next(result);
        @Nullable Object @Nullable [] first = row == null ? null : row.clone();
        long count = row == null ? 0 : 1;
        boolean isDynamic = title.equals("EXECUTE");
        boolean isSingle = into.isStrict() || (result.isChange() && !isDynamic);
        if (row != null && isSingle && next(result) != null) {
            var error =
                    new SqlException(SqlState.TOO_MANY_ROWS, "query returned more than one row");
            throw isDynamic
                    ? error
                    : error.withHint("Make sure the query returns a single row, or use LIMIT 1.");
        }
        if (row == null && into.isStrict()) {
            throw new SqlException(SqlState.NO_DATA_FOUND, "query returned no rows");
        }
        // EXECUTE runs its query to the end, whereas SELECT INTO stops at the first row.
        while (isDynamic && next(result) != null) {
            count++;
        }
        into.set(frame, columns, first);
        frame.rowCount = count;
        if (!isDynamic) {
            frame.set(found, count > 0);
        }
    }
}
