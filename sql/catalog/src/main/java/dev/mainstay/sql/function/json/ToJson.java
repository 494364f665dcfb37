package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Hstore;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// Converts SQL values to jsonb.
final class ToJson {

    private ToJson() {}

    static Json of(@Nullable Object value, PgType declared, CallSite call) {
        var type = call.baseType(declared);
        if (value == null) {
            return Json.Null.VALUE;
        }
        if (value instanceof PgArray array) {
            return array(array, 0, new int[1], call);
        }
        if (value instanceof PgRecord row) {
            var names = RowNames.of(row, call);
            var present = new CheckedList<String>(names.size());
            var values = new CheckedList<Json>(names.size());
            for (int i = 0; i < row.fields().length; i++) {
                if (!row.isDropped(i)) {
                    present.add(names.get(i));
                    values.add(of(row.fields()[i], row.types().get(i), call));
                }
            }
            return JsonReader.members(present, values);
        }
        return scalar(value, type, call);
    }

    private static Json scalar(Object value, PgType type, CallSite call) {
        return switch (type.oid()) {
            case Oids.BOOL -> Json.of((boolean) value);
            case Oids.INT2, Oids.INT4, Oids.INT8 -> Json.of(((Number) value).longValue());
            case Oids.NUMERIC -> number((Numeric) value);
            case Oids.FLOAT4, Oids.FLOAT8 -> {
                var text = type.codec().format(value, Formats.DEFAULT);
                var numeric = Types.get(Oids.NUMERIC).codec().parse(text, -1, Formats.DEFAULT);
                yield number((Numeric) numeric);
            }
            case Oids.JSON -> JsonReader.read((String) value);
            case Oids.HSTORE -> HstoreJson.jsonb((Hstore) value, false);
            case Oids.JSONB -> (Json) value;
            default -> {
                var cast = JsonCast.apply(value, type, call);
                yield cast == null
                        ? new Json.Text(ToJsonText.text(value, type, call))
                        : JsonReader.read(cast);
            }
        };
    }

    /// Converts a numeric. NaN and the infinities become strings, because JSON has no such numbers.
    private static Json number(Numeric value) {
        return value.isFinite() ? new Json.Numeral(value) : new Json.Text(value.toString());
    }

    /// Converts one dimension of an array.
    ///
    /// @param next holds the index of the next element, which the call advances
    private static Json array(PgArray array, int dimension, int[] next, CallSite call) {
        if (array.dimensions() == 0) {
            return Json.Array.EMPTY;
        }
        var values = new Json[array.lengths()[dimension]];
        for (int i = 0; i < values.length; i++) {
            values[i] =
                    dimension + 1 < array.dimensions()
                            ? array(array, dimension + 1, next, call)
                            : of(array.elements()[next[0]++], array.elementType(), call);
        }
        return new Json.Array(values);
    }
}
