package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import org.jspecify.annotations.Nullable;

/// RETURN, RETURN NEXT and RETURN QUERY.
final class Return extends Step {

    private final @Nullable Formula value;
    private final @Nullable Query query;
    private final boolean isNext;
    private final Slot found;

    /// @param isNext whether the function goes on behind it
    Return(@Nullable Formula value, @Nullable Query query, boolean isNext, Slot found, int line) {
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
    Flow run(Frame frame) {
        var results = frame.results;
        if (query != null) {
            rows(frame, query);
            return Flow.NEXT;
        }
        if (isNext) {
            results.add(value == null ? results.ofOutputs(frame) : fitted(frame, value));
            return Flow.NEXT;
        }
        if (value != null) {
            var result = value.value(frame);
            int type = value.type();
            frame.at(0, " while casting return value to function's return type");
            results.set(results.fitExactly(frame, result, type));
        } else if (!results.isSet) {
            results.set(results.ofOutputs(frame));
        }
        return Flow.RETURN;
    }

    private static @Nullable Object fitted(Frame frame, Formula value) {
        var given = value.value(frame);
        return frame.results.fitExactly(frame, given, value.type());
    }

    private void rows(Frame frame, Query query) {
        var answer = query.run(frame, false);
        long count = 0;
        try (var rows = answer.rows()) {
            var columns = answer.columns();
            if (columns == null) {
                throw new SqlException(
                        SqlState.SYNTAX_ERROR,
                        "cannot open INSERT query as cursor: it gives no rows");
            }
            frame.results.check(columns);
            var types = RowTypes.of(columns);
            for (var row = rows.next(); row != null; row = rows.next()) {
                frame.results.add(frame.results.element(frame, types, row));
                count++;
            }
        } catch (SqlException e) {
            throw e.fields().where() == null && e.fields().query() == null ? query.explain(e) : e;
        }
        frame.rowCount = count;
        frame.set(found, count > 0);
    }
}
