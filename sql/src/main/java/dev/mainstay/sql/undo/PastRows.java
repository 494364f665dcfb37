package dev.mainstay.sql.undo;

import static dev.mainstay.sql.type.IdentifierQuoting.quote;
import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.undo.UndoContext.Past;
import dev.mainstay.support.LsnText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The query that returns the past rows of a table with the columns of today's table.
final class PastRows {

    private final UndoContext context;
    private final Past past;
    private final Relation old;
    private final Relation now;

    /// Today's columns that the query returns: those that existed then, and are not generated.
    final List<Column> columns = new ArrayList<>();

    PastRows(UndoContext context, Past past, Relation old, Relation now) {
        this.context = context;
        this.past = past;
        this.old = old;
        this.now = now;
        for (var column : now.columns()) {
            if (!column.isDropped() && !column.isGenerated() && source(column) != null) {
                columns.add(column);
            }
        }
    }

    /// Returns the past version of today's column, or else a dropped column of its name, or null.
    @Nullable Column source(Column column) {
        boolean isSameTable = old.oid() == now.oid();
        if (isSameTable && column.number() <= old.columns().size()) {
            return old.column(column.number());
        }
        var named = old.column(column.name());
        return named != null && (!isSameTable || now.column(named.number()).isDropped())
                ? named
                : null;
    }

    /// Returns the query. Throws if a value would not survive the change of its column's type.
    String query() {
        var values = new ArrayList<String>();
        for (var column : columns) {
            values.add(value(requireNonNull(source(column)), column));
        }
        return "SELECT " + String.join(", ", values) + from();
    }

    private String from() {
        boolean isWhole = old.isPartitioned() || now.isPartitioned();
        return " FROM %s%s FOR SYSTEM_TIME AS OF '%s'"
                .formatted(
                        isWhole ? "" : "ONLY ",
                        UndoContext.name(past.catalog(), old),
                        LsnText.of(past.lsn()));
    }

    private String value(Column source, Column column) {
        var today = context.today();
        var read = PastTable.substitute(source.type(), past.catalog(), today);
        boolean isSameType = source.type() == column.type() && source.typmod() == column.typmod();
        if (isSameType && read != null && read.oid() == column.type()) {
            return quote(source.name());
        }
        // Nobody knows the USING clause that has converted the other rows, so only a conversion
        // that keeps the text is certain.
        var type = context.typeName(today, column.type(), column.typmod());
        var text = asText(quote(source.name()));
        var converted = "CAST(%s AS %s)".formatted(text, type);
        var oldType = context.typeName(past.catalog(), source.type(), source.typmod());
        // The values of a type that was made again come as text, in another format than the cast's.
        if (read != null || !oldType.equals(type)) {
            var changed =
                    "SELECT %s%s WHERE %s COLLATE pg_catalog.\"C\" OPERATOR(pg_catalog.<>) %s LIMIT 1"
                            .formatted(text, from(), text, asText(converted));
            context.statements().run(changed, row -> refuse(column, oldType, type, row[0]));
        }
        return converted;
    }

    private static String asText(String value) {
        return "CAST(" + value + " AS pg_catalog.text)";
    }

    private void refuse(Column column, String oldType, String type, @Nullable Object value) {
        throw SqlErrors.typeMismatch(
                        "column \"%s\" of table \"%s\" had the type %s, and has %s now"
                                .formatted(column.name(), now.name(), oldType, type))
                .withDetail("The value \"%.100s\" would not stay the same.".formatted(value))
                .withHint("Give the column its old type first.");
    }
}
