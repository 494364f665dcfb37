package dev.mainstay.sql.undo;

import static dev.mainstay.sql.type.IdentifierQuoting.quote;

import dev.mainstay.sql.catalog.Column;
import java.util.List;
import java.util.stream.Collectors;

/// Compares the rows of two tables, or of two states of a table, by their texts. It needs no sort,
/// and no equality of any type.
final class RowChecksum {

    private RowChecksum() {}

    /// Returns a text that depends on the rows but not on their order.
    ///
    /// @param from the FROM clause without its keyword
    static String of(UndoContext context, List<Column> columns, String from) {
        var names = columns.stream().map(column -> quote(column.name()));
        var row = names.collect(Collectors.joining(", ", "CAST(ROW(", ") AS pg_catalog.text)"));
        var sum = new StringBuilder();
        var query =
                "SELECT pg_catalog.sum(pg_catalog.hashtextextended(%s COLLATE pg_catalog.\"C\", 0)) FROM %s"
                        .formatted(row, from);
        context.statements().run(query, values -> sum.append(values[0]));
        return sum.toString();
    }
}
