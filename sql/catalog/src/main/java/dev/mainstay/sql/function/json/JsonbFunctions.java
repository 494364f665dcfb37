package dev.mainstay.sql.function.json;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.json.JsonWriter;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Functions that extract parts of a jsonb value.
final class JsonbFunctions {

    private JsonbFunctions() {}

    static void register(Builtins builtins) {
        builtins.two("jsonb_object_field", (_, a, b) -> field(json(a), text(b)))
                .two("jsonb_object_field_text", (_, a, b) -> show(field(json(a), text(b))))
                .two("jsonb_array_element", (_, a, b) -> outermost(json(a), int4(b)))
                .two("jsonb_array_element_text", (_, a, b) -> show(outermost(json(a), int4(b))))
                .two("jsonb_extract_path", (_, a, b) -> path(json(a), array(b)))
                .two("jsonb_extract_path_text", (_, a, b) -> show(path(json(a), array(b))))
                .one("jsonb_typeof", (_, a) -> json(a).typeName())
                .one("jsonb_array_length", (_, a) -> length(json(a)))
                .one("jsonb_pretty", (_, a) -> JsonWriter.pretty(json(a)))
                .rows("jsonb_object_keys", (_, a) -> keys(json(a[0])))
                .rows("jsonb_array_elements", (_, a) -> elements(json(a[0]), false))
                .rows("jsonb_array_elements_text", (_, a) -> elements(json(a[0]), true))
                .rows("jsonb_each", (_, a) -> each(json(a[0]), false))
                .rows("jsonb_each_text", (_, a) -> each(json(a[0]), true));
    }

    static Json json(@Nullable Object value) {
        return (Json) Objects.requireNonNull(value);
    }

    /// Returns the text that `->>` shows: a string without its quotes, NULL for JSON null, and JSON
    /// text for any other value.
    static @Nullable String show(@Nullable Json value) {
        return switch (value) {
            case null -> null;
            case Json.Null _ -> null;
            case Json.Text t -> t.value();
            case Json other -> JsonWriter.write(other);
        };
    }

    static @Nullable Json field(Json value, String key) {
        return value instanceof Json.Members members ? members.get(key) : null;
    }

    static @Nullable Json element(Json value, int index) {
        if (!(value instanceof Json.Array array)) {
            return null;
        }
        int place = index < 0 ? array.size() + index : index;
        return place >= 0 && place < array.size() ? array.get(place) : null;
    }

    /// Returns the element at `index`, treating a top-level scalar as an array of one element.
    private static @Nullable Json outermost(Json value, int index) {
        return value.isScalar() && (index == 0 || index == -1) ? value : element(value, index);
    }

    private static @Nullable Json path(Json value, PgArray path) {
        Json found = value;
        for (var step : path.elements()) {
            if (step == null) {
                return null;
            }
            if (found instanceof Json.Array) {
                var index = JsonPathSteps.index((String) step);
                found = index == null ? null : element(found, index);
            } else if (found != null) {
                found = field(found, (String) step);
            }
        }
        return found;
    }

    private static int length(Json value) {
        if (value instanceof Json.Array array) {
            return array.size();
        }
        throw SqlErrors.invalidParameter(
                "cannot get array length of a " + (value.isScalar() ? "scalar" : "non-array"));
    }

    private static Iterator<@Nullable Object> keys(Json value) {
        if (value instanceof Json.Members members) {
            return List.<@Nullable Object>of((Object[]) members.keys()).iterator();
        }
        throw SqlErrors.invalidParameter(
                "cannot call jsonb_object_keys on " + (value.isScalar() ? "a scalar" : "an array"));
    }

    private static Iterator<@Nullable Object> elements(Json value, boolean isText) {
        if (value instanceof Json.Array array) {
            return IntStream.range(0, array.size())
                    .mapToObj(array::get)
                    .<@Nullable Object>map(element -> isText ? show(element) : element)
                    .iterator();
        }
        throw SqlErrors.invalidParameter(
                "cannot extract elements from " + (value.isScalar() ? "a scalar" : "an object"));
    }

    private static Iterator<@Nullable Object> each(Json value, boolean isText) {
        if (!(value instanceof Json.Members members)) {
            throw SqlErrors.invalidParameter(
                    "cannot call jsonb_each" + (isText ? "_text" : "") + " on a non-object");
        }
        var types = isText ? JsonPathSteps.KEY_AND_TEXT : JsonPathSteps.KEY_AND_JSONB;
        var keys = members.keys();
        var values = members.values();
        return IntStream.range(0, keys.length)
                .<@Nullable Object>mapToObj(i -> {
                    var found = values[i];
                    return JsonPathSteps.pair(types, keys[i], isText ? show(found) : found);
                })
                .iterator();
    }
}
