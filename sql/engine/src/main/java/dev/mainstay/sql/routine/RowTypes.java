package dev.mainstay.sql.routine;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Looks up the fields of row types.
final class RowTypes {

    private RowTypes() {}

    static PgType type(CatalogView catalog, int oid) {
        var type = catalog.type(oid);
        return type == null ? Types.get(oid) : type;
    }

    /// Returns the fields of a composite type or of a domain over one, or null for any other type.
    static @Nullable NamedTypes of(CatalogView catalog, int oid) {
        var type = catalog.baseType(oid);
        var relation =
                type == null || type.kind() != TypeKind.COMPOSITE
                        ? null
                        : catalog.relation(type.relation());
        if (relation == null) {
            return null;
        }
        var names = new ArrayList<String>();
        var types = new ArrayList<PgType>();
        for (var column : relation.columns()) {
            names.add(column.isDropped() ? "" : column.name());
            types.add(type(catalog, column.isDropped() ? Oids.VOID : column.type()));
        }
        return NamedTypes.of(
                names, types, relation.columns().stream().map(Column::typmod).toList());
    }

    static NamedTypes of(List<RowColumn> columns) {
        return NamedTypes.of(
                        columns.stream().map(RowColumn::name).toList(),
                        columns.stream().map(RowColumn::type).toList(),
                        columns.stream().map(RowColumn::typmod).toList())
                .withCollations(columns.stream().map(RowColumn::collation).toList());
    }

    /// Arranges a row by its fields' names if `type` is the row type of a system relation, and the
    /// row has that relation's columns in the other shape. Returns any other row as it is.
    static PgRecord inShapeOf(CatalogView catalog, PgRecord row, NamedTypes wanted, int type) {
        var other = Shape18.inOtherShape(type);
        var own =
                other == null
                        ? null
                        : row.types() instanceof NamedTypes named
                                ? named
                                : of(catalog, row.typeOid());
        if (other == null
                || own == null
                || !own.names().equals(other.columns().stream().map(Column::name).toList())) {
            return row;
        }
        var types = new ArrayList<PgType>();
        @Nullable Object[] fields = new @Nullable Object[wanted.size()];
        for (int i = 0; i < fields.length; i++) {
            int at = own.names().indexOf(wanted.names().get(i));
            types.add(at < 0 ? wanted.get(i) : own.get(at));
            fields[i] = at < 0 ? null : row.fields()[at];
        }
        return record(NamedTypes.of(wanted.names(), types), fields);
    }

    /// Returns the number of fields, without dropped columns.
    static int count(List<PgType> types) {
        int count = 0;
        for (var type : types) {
            count += type.oid() == Oids.VOID ? 0 : 1;
        }
        return count;
    }

    /// Returns the base type, through nested domains.
    static int base(CatalogView catalog, int oid) {
        var type = catalog.type(oid);
        return type != null && type.kind() == TypeKind.DOMAIN ? base(catalog, type.base()) : oid;
    }

    /// Returns the declared typmod of a field of the row, or -1.
    static int typmod(CatalogView catalog, PgRecord row, int place) {
        var type = catalog.type(row.typeOid());
        var relation =
                type == null || type.kind() != TypeKind.COMPOSITE
                        ? null
                        : catalog.relation(type.relation());
        return relation != null ? relation.column(place + 1).typmod() : knownTypmod(row, place);
    }

    /// Returns the typmod that the field's value is known to obey, or -1.
    static int knownTypmod(PgRecord row, int place) {
        return row.types() instanceof NamedTypes types ? types.typmod(place) : -1;
    }

    static PgRecord record(NamedTypes types, @Nullable Object[] fields) {
        return new PgRecord(Oids.RECORD, types, fields);
    }
}
