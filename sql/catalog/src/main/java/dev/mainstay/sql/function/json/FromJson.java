package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.json.JsonNode.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts JSON to the SQL values of a row's columns, as `json_populate_record` does. There is one
/// instance per call in a statement.
final class FromJson {

    private final CallSite call;

    FromJson(CallSite call) {
        this.call = call;
    }

    /// Returns the columns of a composite type.
    List<RowColumn> columns(PgType composite) {
        var relation = call.env().catalog().relation(composite.relation());
        var columns = new CheckedList<RowColumn>();
        if (relation != null) {
            for (var column : relation.columns()) {
                // A dropped column stays a field.
                var name = column.isDropped() ? "" : column.name();
                int oid = column.isDropped() ? Oids.VOID : column.type();
                var type = call.env().catalog().type(oid);
                if (type != null) {
                    columns.add(new RowColumn(name, type, column.typmod()));
                }
            }
        }
        return columns;
    }

    /// Converts a JSON object to a row.
    ///
    /// @param base supplies the fields that the object lacks
    PgRecord row(JsonSource object, int type, List<RowColumn> columns, @Nullable PgRecord base) {
        var types =
                NamedTypes.of(
                        columns.stream().map(RowColumn::name).toList(),
                        columns.stream().map(RowColumn::type).toList());
        @Nullable Object[] fields =
                base == null
                        ? new @Nullable Object[columns.size()]
                        : Arrays.copyOf(base.fields(), columns.size());
        for (int i = 0; i < fields.length; i++) {
            var column = columns.get(i);
            boolean isDropped = column.type().oid() == Oids.VOID;
            var source = isDropped ? null : object.get(column.name());
            if (isDropped) {
                fields[i] = null;
            } else if (source != null) {
                var place = "See the value of key \"" + column.name() + "\".";
                fields[i] = value(source, column.type(), column.typmod(), place, fields[i]);
            } else {
                call.checked(column.type(), fields[i]);
            }
        }
        return new PgRecord(type, types, fields);
    }

    /// Converts the JSON for one field to the field's type.
    ///
    /// @param present the field's previous value: a nested row keeps the fields that the JSON lacks
    @Nullable Object value(
            JsonSource source,
            PgType declared,
            int typmod,
            @Nullable String place,
            @Nullable Object present) {
        if (declared.kind() != TypeKind.DOMAIN) {
            return plain(source, declared, typmod, place, present);
        }
        var base = Objects.requireNonNull(call.env().catalog().type(declared.base()));
        return call.checked(declared, value(source, base, declared.baseTypmod(), place, present));
    }

    private @Nullable Object plain(
            JsonSource source,
            PgType type,
            int typmod,
            @Nullable String place,
            @Nullable Object present) {
        Interrupts.check();
        if (source.kind() == Kind.NULL) {
            return null;
        }
        if (source.kind() != Kind.STRING) {
            if (type.isArray()) {
                return array(source, type, typmod, place);
            }
            if (type.kind() == TypeKind.COMPOSITE) {
                if (source.kind() != Kind.OBJECT) {
                    throw JsonRecords.notAnObject("populate_composite", source);
                }
                return row(source, type.oid(), columns(type), (PgRecord) present);
            }
        }
        return switch (type.oid()) {
            case Oids.JSONB -> source.value();
            case Oids.JSON -> source.json();
            default -> type.codec().parse(source.text(), typmod, call.env().formats());
        };
    }

    private Object array(JsonSource source, PgType type, int typmod, @Nullable String place) {
        if (source.kind() != Kind.ARRAY) {
            throw SqlErrors.invalidText("expected JSON array").withHint(place);
        }
        var element = call.env().catalog().type(type.element());
        if (element == null) {
            throw SqlException.unsupported("an array of this type");
        }
        var lengths = lengths(source);
        var values = new CheckedList<@Nullable Object>();
        collect(source, lengths, 0, element, typmod, values, place);
        if (values.isEmpty()) {
            return PgArray.of(element);
        }
        var lowerBounds = new int[lengths.length];
        Arrays.fill(lowerBounds, 1);
        return new PgArray(element, lengths, lowerBounds, values.toArray());
    }

    /// Returns the length of each dimension, found by descending into the first element of each
    /// level.
    private static int[] lengths(JsonSource array) {
        var lengths = new CheckedList<Integer>();
        JsonSource source = array;
        while (source.kind() == Kind.ARRAY) {
            var elements = source.elements();
            lengths.add(elements.size());
            if (elements.isEmpty()) {
                break;
            }
            source = elements.getFirst();
        }
        return lengths.stream().mapToInt(Integer::intValue).toArray();
    }

    private void collect(
            JsonSource array,
            int[] lengths,
            int dimension,
            PgType type,
            int typmod,
            List<@Nullable Object> values,
            @Nullable String place) {
        var elements = array.elements();
        if (elements.size() != lengths[dimension]) {
            throw SqlErrors.invalidText("malformed JSON array")
                    .withDetail(
                            "Multidimensional arrays must have sub-arrays with matching"
                                    + " dimensions.");
        }
        for (var element : elements) {
            if (dimension + 1 == lengths.length) {
                values.add(value(element, type, typmod, place, null));
            } else if (element.kind() == Kind.ARRAY) {
                collect(element, lengths, dimension + 1, type, typmod, values, place);
            } else {
                throw SqlErrors.invalidText("expected JSON array").withHint(place);
            }
        }
    }
}
