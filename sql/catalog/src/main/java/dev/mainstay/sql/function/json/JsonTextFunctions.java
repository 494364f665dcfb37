package dev.mainstay.sql.function.json;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.json.JsonNode;
import dev.mainstay.sql.type.json.JsonNode.Kind;
import dev.mainstay.sql.type.json.JsonWriter;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Functions that extract parts of a json value. The parts keep their original text.
final class JsonTextFunctions {

    private JsonTextFunctions() {}

    static void register(Builtins builtins) {
        builtins.two("json_object_field", (_, a, b) -> field(text(a), text(b), false))
                .two("json_object_field_text", (_, a, b) -> field(text(a), text(b), true))
                .two("json_array_element", (_, a, b) -> element(text(a), int4(b), false))
                .two("json_array_element_text", (_, a, b) -> element(text(a), int4(b), true))
                .two("json_extract_path", (_, a, b) -> path(text(a), array(b), false))
                .two("json_extract_path_text", (_, a, b) -> path(text(a), array(b), true))
                .one("json_typeof", (_, a) -> JsonNode.parse(text(a)).kind().toString())
                .one("json_array_length", (_, a) -> length(JsonNode.parse(text(a))))
                .one("json_strip_nulls", (_, a) -> stripNulls(text(a), false))
                .two(
                        "json_strip_nulls_in_arrays",
                        (_, a, b) -> stripNulls(text(a), Boolean.TRUE.equals(b)))
                .rows("json_object_keys", (_, a) -> keys(JsonNode.parse(text(a[0]))))
                .rows("json_array_elements", (_, a) -> elements(text(a[0]), false))
                .rows("json_array_elements_text", (_, a) -> elements(text(a[0]), true))
                .rows("json_each", (_, a) -> each(text(a[0]), false))
                .rows("json_each_text", (_, a) -> each(text(a[0]), true));
    }

    /// Returns the node's original text.
    ///
    /// @param isText true to unquote a string and to return NULL for JSON null, as `->>` does
    private static @Nullable String show(@Nullable JsonNode node, String input, boolean isText) {
        if (node == null || (isText && node.kind() == Kind.NULL)) {
            return null;
        }
        return isText && node.kind() == Kind.STRING
                ? node.text()
                : input.substring(node.start(), node.end());
    }

    private static @Nullable String field(String input, String key, boolean isText) {
        return show(find(JsonNode.parse(input), key), input, isText);
    }

    private static @Nullable JsonNode find(JsonNode object, String key) {
        int index = object.keys().lastIndexOf(key);
        return index < 0 ? null : object.values().get(index);
    }

    private static @Nullable String element(String input, int index, boolean isText) {
        return show(at(JsonNode.parse(input), index), input, isText);
    }

    private static @Nullable JsonNode at(JsonNode array, int index) {
        if (array.kind() != Kind.ARRAY) {
            return null;
        }
        int size = array.values().size();
        int place = index < 0 ? size + index : index;
        return place >= 0 && place < size ? array.values().get(place) : null;
    }

    private static @Nullable String path(String input, PgArray path, boolean isText) {
        JsonNode node = JsonNode.parse(input);
        for (var step : path.elements()) {
            if (step == null) {
                return null;
            }
            if (node != null && node.kind() == Kind.ARRAY) {
                var index = JsonPathSteps.index((String) step);
                node = index == null ? null : at(node, index);
            } else if (node != null) {
                node = find(node, (String) step);
            }
        }
        return show(node, input, isText);
    }

    private static int length(JsonNode node) {
        if (node.kind() != Kind.ARRAY) {
            throw SqlErrors.invalidParameter(
                    "cannot get array length of a " + (node.isScalar() ? "scalar" : "non-array"));
        }
        return node.values().size();
    }

    private static Iterator<@Nullable Object> keys(JsonNode node) {
        if (node.kind() != Kind.OBJECT) {
            throw SqlErrors.invalidParameter(
                    "cannot call json_object_keys on "
                            + (node.isScalar() ? "a scalar" : "an array"));
        }
        return List.<@Nullable Object>copyOf(node.keys()).iterator();
    }

    private static Iterator<@Nullable Object> elements(String input, boolean isText) {
        var node = JsonNode.parse(input);
        if (node.kind() != Kind.ARRAY) {
            throw SqlErrors.invalidParameter(
                    "cannot call json_array_elements"
                            + (isText ? "_text" : "")
                            + " on a "
                            + (node.isScalar() ? "scalar" : "non-array"));
        }
        return node.values().stream()
                .<@Nullable Object>map(element -> show(element, input, isText))
                .iterator();
    }

    private static Iterator<@Nullable Object> each(String input, boolean isText) {
        var node = JsonNode.parse(input);
        if (node.kind() != Kind.OBJECT) {
            throw cannotDeconstruct(node);
        }
        var types = isText ? JsonPathSteps.KEY_AND_TEXT : JsonPathSteps.KEY_AND_JSON;
        return IntStream.range(0, node.keys().size())
                .<@Nullable Object>mapToObj(i ->
                        JsonPathSteps.pair(
                                types,
                                node.keys().get(i),
                                show(node.values().get(i), input, isText)))
                .iterator();
    }

    private static SqlException cannotDeconstruct(JsonNode node) {
        return SqlErrors.invalidParameter(
                node.isScalar()
                        ? "cannot deconstruct a scalar"
                        : "cannot deconstruct an array as an object");
    }

    private static String stripNulls(String input, boolean inArrays) {
        var out = new StringBuilder();
        stripNulls(out, JsonNode.parse(input), input, inArrays);
        return out.toString();
    }

    private static void stripNulls(
            StringBuilder out, JsonNode node, String input, boolean inArrays) {
        switch (node.kind()) {
            case OBJECT -> {
                char separator = '{';
                for (int i = 0; i < node.keys().size(); i++) {
                    var value = node.values().get(i);
                    if (value.kind() != Kind.NULL) {
                        JsonWriter.quote(out.append(separator), node.keys().get(i));
                        stripNulls(out.append(':'), value, input, inArrays);
                        separator = ',';
                    }
                }
                out.append(separator == '{' ? "{}" : "}");
            }
            case ARRAY -> {
                int start = out.append('[').length();
                for (var value : node.values()) {
                    if (!inArrays || value.kind() != Kind.NULL) {
                        stripNulls(
                                out.length() == start ? out : out.append(','),
                                value,
                                input,
                                inArrays);
                    }
                }
                out.append(']');
            }
            case STRING -> JsonWriter.quote(out, node.text());
            case NUMBER, BOOLEAN, NULL -> out.append(input, node.start(), node.end());
        }
    }
}
