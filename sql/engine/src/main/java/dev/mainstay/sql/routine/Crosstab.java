package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One call of `crosstab`, which makes a row of each run of source rows with the same first column.
final class Crosstab {

    private final TablefuncCall call;
    private final @Nullable String[] current;

    /// The number of source rows in the current run.
    private long count;

    Crosstab(TablefuncCall call) {
        if (call.width() < 2) {
            throw SqlErrors.syntax(
                    "query-specified return tuple and crosstab function are not compatible");
        }
        this.call = call;
        current = new @Nullable String[call.width()];
    }

    /// Fills the columns from left to right, whatever the categories are.
    void byPosition(String source) {
        call.read(
                source,
                (types, row) -> {
                    if (count == 0) {
                        checkTypes(types);
                    }
                    enter(row, 1);
                    if (count < current.length) {
                        current[(int) count] = row[2];
                    }
                });
        finishRun();
    }

    private void checkTypes(List<Integer> types) {
        if (types.size() != 3) {
            throw invalidSource();
        }
        if (types.getFirst() != call.type(0)) {
            throw SqlErrors.typeMismatch("invalid return type")
                    .withDetail("SQL rowid datatype does not match return rowid datatype.");
        }
        if (IntStream.range(1, current.length).anyMatch(i -> call.type(i) != types.getLast())) {
            throw SqlErrors.syntax("return and sql tuple descriptions are incompatible");
        }
    }

    /// Puts each value into the column of its category. The last two source columns are the
    /// category and the value.
    void byCategory(String source, String categoryQuery) {
        var categories = categories(categoryQuery);
        call.read(
                source,
                (_, row) -> {
                    int leading = row.length - 2;
                    checkWidth(leading, categories.size());
                    enter(row, leading);
                    var column = categories.get(row[leading]);
                    if (column != null) {
                        current[leading + column] = row[leading + 1];
                    }
                });
        finishRun();
    }

    private void checkWidth(int leading, int categories) {
        if (categories == 0) {
            throw invalidCategories();
        }
        if (leading < 1) {
            throw invalidSource();
        }
        if (leading + categories != current.length) {
            throw SqlErrors.syntax("invalid return type")
                    .withDetail(
                            "Query-specified return tuple has %d columns but crosstab returns %d."
                                    .formatted(current.length, leading + categories));
        }
    }

    private Map<String, Integer> categories(String query) {
        var columns = new HashMap<String, Integer>();
        call.read(
                query,
                (_, row) -> {
                    if (row.length != 1) {
                        throw invalidCategories();
                    }
                    var name = row[0];
                    if (name == null) {
                        throw SqlErrors.syntax(
                                "provided \"categories\" SQL must not return NULL values");
                    }
                    if (columns.put(name, columns.size()) != null) {
                        throw SqlErrors.duplicateObject("duplicate category name");
                    }
                });
        return columns;
    }

    /// Counts a source row. The first row of a run supplies the leading columns.
    private void enter(@Nullable String[] row, int leading) {
        if (count == 0 || !Objects.equals(row[0], current[0])) {
            finishRun();
            for (int i = 0; i < current.length; i++) {
                current[i] = i < leading ? row[i] : null;
            }
        }
        count++;
    }

    private void finishRun() {
        if (count > 0) {
            call.add(current);
        }
        count = 0;
    }

    private static SqlException invalidSource() {
        return SqlErrors.invalidParameter("invalid source data SQL statement")
                .withDetail("The provided SQL must return 3 columns: rowid, category, and values.");
    }

    private static SqlException invalidCategories() {
        return SqlErrors.syntax(
                "provided \"categories\" SQL must return 1 column of at least one row");
    }
}
