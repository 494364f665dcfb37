package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Hstore;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Nesting;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.ValueLimit;
import dev.mainstay.sql.type.json.JsonWriter;
import dev.mainstay.sql.type.time.IsoText;
import org.jspecify.annotations.Nullable;

/// Writes SQL values as json text. Each text needs a new instance.
final class ToJsonText {

    private final CallSite call;
    private final StringBuilder out = new StringBuilder();

    ToJsonText(CallSite call) {
        this.call = call;
    }

    StringBuilder out() {
        return out;
    }

    /// Appends a value as JSON.
    ///
    /// @param hasLines true to put each element of the outermost container on its own line
    void append(@Nullable Object value, PgType declared, boolean hasLines) {
        ValueLimit.check(out.length() + (value instanceof String text ? (long) text.length() : 0));
        var type = call.baseType(declared);
        switch (value) {
            case null -> out.append("null");
            case PgArray array -> array(array, 0, 0, hasLines);
            case PgRecord row -> row(row, hasLines);
            default -> scalar(value, type);
        }
    }

    /// Returns the text with `end` appended. Throws 54001 if it nests too deeply.
    String finish(String end) {
        var text = out.append(end).toString();
        // An aggregate in a window goes on after each result.
        out.setLength(out.length() - end.length());
        int depth = 0;
        boolean isInString = false;
        // A level takes two characters, so a short text needs no count.
        for (int i = text.length() > 2 * Nesting.JSON.limit() ? 0 : text.length();
                i < text.length();
                i++) {
            switch (text.charAt(i)) {
                case '\\' -> i++;
                case '"' -> isInString = !isInString;
                case '[', '{' -> depth = isInString ? depth : Nesting.JSON.check(depth + 1);
                case ']', '}' -> depth -= isInString ? 0 : 1;
                default -> {}
            }
        }
        return text;
    }

    private void scalar(Object value, PgType type) {
        switch (type.oid()) {
            case Oids.BOOL -> out.append((boolean) value);
            case Oids.INT2, Oids.INT4, Oids.INT8 -> out.append(((Number) value).longValue());
            case Oids.FLOAT4, Oids.FLOAT8, Oids.NUMERIC -> {
                var text = call.format(type, value);
                char last = text.charAt(text.length() - 1);
                if (last >= '0' && last <= '9') {
                    out.append(text);
                } else {
                    JsonWriter.quote(out, text);
                }
            }
            case Oids.JSON -> out.append((String) value);
            case Oids.HSTORE -> out.append(HstoreJson.text((Hstore) value, false));
            case Oids.JSONB -> JsonWriter.write(out, (Json) value);
            default -> {
                var cast = JsonCast.apply(value, type, call);
                if (cast == null) {
                    JsonWriter.quote(out, text(value, type, call));
                } else {
                    out.append(cast);
                }
            }
        }
    }

    /// Dates and timestamps in ISO 8601, everything else as output shows it.
    static String text(Object value, PgType type, CallSite call) {
        return switch (type.oid()) {
            case Oids.DATE -> IsoText.date((int) value);
            case Oids.TIMESTAMP -> IsoText.timestamp((long) value);
            case Oids.TIMESTAMPTZ ->
                    IsoText.timestampTz((long) value, call.env().formats().timeZone());
            default -> call.format(type, value);
        };
    }

    /// Writes one dimension, and returns the index of the next element.
    private int array(PgArray array, int dimension, int from, boolean hasLines) {
        int at = from;
        int length = array.dimensions() == 0 ? 0 : array.lengths()[dimension];
        out.append('[');
        for (int i = 0; i < length; i++) {
            if (i > 0) {
                out.append(hasLines ? ",\n " : ",");
            }
            if (dimension + 1 < array.dimensions()) {
                at = array(array, dimension + 1, at, false);
            } else {
                append(array.elements()[at++], array.elementType(), false);
            }
        }
        out.append(']');
        return at;
    }

    private void row(PgRecord row, boolean hasLines) {
        var names = RowNames.of(row, call);
        out.append('{');
        boolean isFirst = true;
        for (int i = 0; i < row.fields().length; i++) {
            if (row.isDropped(i)) {
                continue;
            }
            if (!isFirst) {
                out.append(hasLines ? ",\n " : ",");
            }
            isFirst = false;
            JsonWriter.quote(out, names.get(i));
            out.append(':');
            append(row.fields()[i], row.types().get(i), false);
        }
        out.append('}');
    }

    /// Returns the text of a scalar value for use as an object key.
    static String key(Object value, PgType declared, CallSite call) {
        var type = call.baseType(declared);
        boolean isScalar =
                !(value instanceof PgArray)
                        && !(value instanceof PgRecord)
                        && type.oid() != Oids.HSTORE
                        && type.oid() != Oids.JSON
                        && type.oid() != Oids.JSONB
                        && JsonCast.function(type, call) == 0;
        if (!isScalar) {
            throw SqlErrors.invalidParameter(
                    "key value must be scalar, not array, composite, or json");
        }
        return type.oid() == Oids.BOOL ? value.toString() : text(value, type, call);
    }
}
