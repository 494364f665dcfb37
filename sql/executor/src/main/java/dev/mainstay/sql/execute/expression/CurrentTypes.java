package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.RecordCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Brings the types and values of an open query up to date after ALTER TYPE. Arrays and rows carry
/// the types of their parts, and with them the enum labels and attributes of the query's start.
public record CurrentTypes(CatalogView catalog) {

    /// Whether DDL can change how a value of the type is printed.
    public static boolean canChange(PgType type) {
        return Integer.compareUnsigned(type.oid(), Oids.FIRST_USER_OID) >= 0
                || type.oid() == Oids.RECORD
                || type.element() == Oids.RECORD;
    }

    /// Returns the type's definition in the catalog, or the type itself if it was dropped.
    public PgType type(PgType old) {
        var now = canChange(old) ? catalog.type(old.oid()) : null;
        return now == null ? old : now;
    }

    public @Nullable Object value(@Nullable Object old) {
        if (old instanceof PgArray array && canChange(array.elementType())) {
            return new PgArray(
                    type(array.elementType()),
                    array.lengths(),
                    array.lowerBounds(),
                    values(array.elements()));
        }
        return old instanceof PgRecord row ? row(row) : old;
    }

    public @Nullable Object[] values(@Nullable Object[] old) {
        @Nullable Object[] values = new @Nullable Object[old.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = value(old[i]);
        }
        return values;
    }

    private PgRecord row(PgRecord old) {
        var fields = values(old.fields());
        List<PgType> types = new ArrayList<>(old.types());
        types.replaceAll(this::type);
        var composite = old.typeOid() == Oids.RECORD ? null : catalog.type(old.typeOid());
        if (composite == null || !(composite.codec() instanceof RecordCodec codec)) {
            var names = old.names();
            return new PgRecord(
                    old.typeOid(), names.isEmpty() ? types : NamedTypes.of(names, types), fields);
        }
        fields = Arrays.copyOf(fields, Math.max(fields.length, codec.fields().size()));
        for (int i = 0; i < codec.fields().size(); i++) {
            var attribute = codec.fields().get(i).type();
            if (i == types.size()) {
                types.add(attribute);
            } else if (attribute.oid() == Oids.VOID) {
                types.set(i, attribute);
                fields[i] = null;
            }
        }
        return new PgRecord(old.typeOid(), types, fields);
    }
}
