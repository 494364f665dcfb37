package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.Hstore;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts between rows and `hstore`, by the names and the text forms of the fields.
final class HstoreRecords {

    private HstoreRecords() {}

    static void register(Builtins builtins) {
        builtins.one("hstore_from_record", (call, a) -> ofRow(call, (PgRecord) a))
                .two("hstore_populate_record", HstoreRecords::populate);
    }

    private static Hstore ofRow(CallSite call, @Nullable PgRecord row) {
        var columns = columns(call, row);
        var pairs = new Hstore.Builder();
        for (int i = 0; i < columns.size(); i++) {
            var column = columns.get(i);
            var value = row == null || i >= row.fields().length ? null : row.fields()[i];
            if (column.type().oid() != Oids.VOID) {
                pairs.add(column.name(), value == null ? null : call.format(column.type(), value));
            }
        }
        return pairs.build();
    }

    private static @Nullable Object populate(
            CallSite call, @Nullable Object base, @Nullable Object given) {
        var type = baseType(call);
        if (type.kind() != TypeKind.COMPOSITE && type.oid() != Oids.RECORD) {
            throw SqlErrors.typeMismatch("first argument must be a rowtype");
        }
        if (!(given instanceof Hstore pairs)) {
            return base;
        }
        var row = (PgRecord) base;
        var columns = columns(call, row);
        var formats = call.env().formats();
        @Nullable Object[] fields =
                row == null
                        ? new @Nullable Object[columns.size()]
                        : Arrays.copyOf(row.fields(), columns.size());
        for (int i = 0; i < fields.length; i++) {
            var column = columns.get(i);
            if (column.type().oid() != Oids.VOID
                    && (row == null || pairs.indexOf(column.name()) >= 0)) {
                var text = pairs.get(column.name());
                fields[i] =
                        text == null
                                ? call.checked(column.type(), null)
                                : column.type().codec().parse(text, column.typmod(), formats);
            }
        }
        var types =
                NamedTypes.of(
                        columns.stream().map(RowColumn::name).toList(),
                        columns.stream().map(RowColumn::type).toList());
        return call.checked(
                call.argumentType(0),
                new PgRecord(row == null ? type.oid() : row.typeOid(), types, fields));
    }

    private static PgType baseType(CallSite call) {
        return call.baseType(call.argumentType(0));
    }

    /// Returns the fields of the first argument. A dropped column has the type void.
    private static List<RowColumn> columns(CallSite call, @Nullable PgRecord row) {
        var catalog = call.env().catalog();
        var relation =
                catalog.relationOfType(
                        row == null || row.typeOid() == Oids.RECORD
                                ? baseType(call).oid()
                                : row.typeOid());
        var columns = new CheckedList<RowColumn>();
        if (relation != null) {
            for (var column : relation.columns()) {
                var type = catalog.type(column.isDropped() ? Oids.VOID : column.type());
                columns.add(
                        new RowColumn(
                                column.name(), Objects.requireNonNull(type), column.typmod()));
            }
        } else if (row == null) {
            throw SqlErrors.wrongObjectType("record type has not been registered");
        } else {
            for (int i = 0; i < row.fields().length; i++) {
                columns.add(
                        new RowColumn(
                                row.names().isEmpty() ? "f" + (i + 1) : row.names().get(i),
                                row.types().get(i),
                                -1));
            }
        }
        return columns;
    }
}
