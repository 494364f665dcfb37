package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import org.jspecify.annotations.Nullable;

/// RETURN, RETURN NEXT and RETURN QUERY.
final class ReturnStep extends RoutineStep {

    private final @Nullable RoutineExpression value;
    private final @Nullable RoutineQuery query;
    private final boolean isNext;
    private final VariableSlot found;

    /// @param isNext whether execution continues afterwards, as for RETURN NEXT and RETURN QUERY
    ReturnStep(
            @Nullable RoutineExpression value,
            @Nullable RoutineQuery query,
            boolean isNext,
            VariableSlot found,
            int line) {
        super(line);
        this.value = value;
        this.query = query;
        this.isNext = isNext;
        this.found = found;
    }

    @Override
    String title() {
        return query != null ? "RETURN QUERY" : isNext ? "RETURN NEXT" : "RETURN";
    }

    @Override
    ControlFlow run(Frame frame) {
        var results = frame.results;
        if (query != null) {
            rows(frame, query);
            return ControlFlow.NEXT;
        }
        if (isNext) {
            results.add(value == null ? results.ofOutputs(frame) : fitted(frame, value));
            return ControlFlow.NEXT;
        }
        if (value != null) {
            var result = value.value(frame);
            int type = value.type();
            frame.at(0, " while casting return value to function's return type");
            results.set(results.coerceStrictly(frame, result, type));
        } else if (!results.isSet) {
            results.set(results.ofOutputs(frame));
        }
        return ControlFlow.RETURN;
    }

    private static @Nullable Object fitted(Frame frame, RoutineExpression value) {
        var given = value.value(frame);
        return frame.results.coerceStrictly(frame, given, value.type());
    }

    private void rows(Frame frame, RoutineQuery query) {
        var result = query.run(frame, false);
        long count = 0;
        try (var rows = result.rows()) {
            var columns = result.columns();
            if (columns == null) {
                throw SqlErrors.syntax(result.tag() + " query does not return tuples");
            }
            frame.results.check(columns);
            var types = RowTypes.of(columns);
            for (var row = rows.next(); row != null; row = rows.next()) {
                frame.results.add(frame.results.element(frame, types, row));
                count++;
            }
        } catch (SqlException e) {
            throw e.fields().where() == null && e.fields().query() == null
                    ? query.addContext(e)
                    : e;
        }
        frame.rowCount = count;
        frame.set(found, count > 0);
    }
}
