package dev.mainstay.sql.undo;

import static dev.mainstay.sql.type.IdentifierQuoting.quote;
import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.undo.UndoContext.Past;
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
    private @Nullable Column source(Column column) {
        return source(old, now, column);
    }

    static @Nullable Column source(Relation old, Relation now, Column column) {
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
        return " FROM " + only() + past.rowsOf(old);
    }

    private String only() {
        return old.isPartitioned() || now.isPartitioned() ? "" : "ONLY ";
    }

    /// Returns an error for each generated column that has got other values than it had, as after a
    /// change of its function. Call it when today's table has the rows.
    List<SqlException> changedGeneratedColumns() {
        var errors = new ArrayList<SqlException>();
        for (var column : now.columns()) {
            if (!column.isDropped() && column.isGenerated() && !hasOldValues(column)) {
                errors.add(
                        SqlErrors.wrongState(
                                        "generated column \"%s\" of table \"%s\" gets other values than it had"
                                                .formatted(column.name(), now.name()))
                                .withDetail(
                                        "Its expression, or a function that it calls, has changed"
                                                + " since the values were stored."));
            }
        }
        return errors;
    }

    private boolean hasOldValues(Column generated) {
        if (source(generated) == null) {
            return true;
        }
        // With its inputs, so that values which have only changed places are noticed too.
        var compared = new ArrayList<>(List.of(generated));
        for (var column : columns) {
            var use =
                    new Relation.Reference(
                            generated.number(),
                            BuiltInObjects.CLASS_RELATION,
                            now.oid(),
                            column.number());
            if (now.references().contains(use)) {
                compared.add(column);
            }
        }
        var sources = compared.stream().map(column -> requireNonNull(source(column))).toList();
        var today = only() + UndoContext.name(context.today(), now);
        return RowChecksum.of(context, sources, only() + past.rowsOf(old))
                .equals(RowChecksum.of(context, compared, today));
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
        var composite = withOtherFields(source.type(), column.type());
        if (composite != null) {
            context.statements()
                    .run(
                            "SELECT%s WHERE %s IS NOT NULL LIMIT 1".formatted(from(), text),
                            _ -> refuseFields(column, composite));
        }
        // The values of a type that was made again come as text, in another format than the cast's.
        if (read != null || !oldType.equals(type)) {
            var changed =
                    "SELECT %s%s WHERE %s COLLATE pg_catalog.\"C\" OPERATOR(pg_catalog.<>) %s LIMIT 1"
                            .formatted(text, from(), text, asText(converted));
            context.statements().run(changed, row -> refuse(column, oldType, type, row[0]));
        }
        return converted;
    }

    /// Returns today's composite type within a type whose fields are not those of the past, or
    /// null. The text of a row has only the positions of its fields.
    private @Nullable Relation withOtherFields(int oldType, int type) {
        var then = compositeIn(past.catalog(), oldType);
        var today = compositeIn(context.today(), type);
        if (then == null || today == null) {
            return null;
        }
        var before = UndoContext.columns(then);
        var after = UndoContext.columns(today);
        var other = before.size() == after.size() ? null : today;
        for (int i = 0; other == null && i < before.size(); i++) {
            var was = before.get(i);
            var is = after.get(i);
            boolean isSame =
                    was.name().equals(is.name())
                            || (then.oid() == today.oid() && was.number() == is.number());
            other = isSame ? withOtherFields(was.type(), is.type()) : today;
        }
        return other;
    }

    private static @Nullable Relation compositeIn(CatalogView catalog, int oid) {
        var type = catalog.requireBaseType(oid);
        return type.isArray() ? compositeIn(catalog, type.element()) : catalog.relationOfType(oid);
    }

    private void refuseFields(Column column, Relation composite) {
        throw SqlErrors.typeMismatch(
                        "column \"%s\" of table \"%s\" uses the type %s, which had other attributes at that time"
                                .formatted(
                                        column.name(),
                                        now.name(),
                                        UndoContext.name(context.today(), composite)))
                .withHint(
                        "Give the type its old attributes if no table uses it. Otherwise copy the"
                                + " rows with FOR SYSTEM_TIME AS OF, which returns the column as"
                                + " text.");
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
