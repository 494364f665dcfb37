package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.json.JsonNode;
import dev.mainstay.sql.type.json.JsonNode.Kind;
import dev.mainstay.sql.type.json.JsonReader;
import dev.mainstay.sql.type.json.JsonWriter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A json or jsonb value that is being converted to SQL values.
sealed interface JsonSource {

    Kind kind();

    /// Returns a string without its quotes, and any other value as JSON text.
    String text();

    /// Returns the value as JSON text, even if it is a string.
    String json();

    Json value();

    List<? extends JsonSource> elements();

    @Nullable JsonSource get(String key);

    static JsonSource of(Object value) {
        return value instanceof Json json
                ? new OfValue(json)
                : new OfText(JsonNode.parse((String) value), (String) value);
    }

    record OfText(JsonNode node, String input) implements JsonSource {

        @Override
        public Kind kind() {
            return node.kind();
        }

        @Override
        public String text() {
            return kind() == Kind.STRING ? node.text() : json();
        }

        @Override
        public String json() {
            return input.substring(node.start(), node.end());
        }

        @Override
        public Json value() {
            return JsonReader.read(json());
        }

        @Override
        public List<OfText> elements() {
            return node.values().stream().map(element -> new OfText(element, input)).toList();
        }

        @Override
        public @Nullable JsonSource get(String key) {
            Interrupts.check();
            int index = node.keys().lastIndexOf(key);
            return index < 0 ? null : new OfText(node.values().get(index), input);
        }
    }

    record OfValue(Json value) implements JsonSource {

        @Override
        public Kind kind() {
            return switch (value) {
                case Json.Null _ -> Kind.NULL;
                case Json.Bool _ -> Kind.BOOLEAN;
                case Json.Numeral _ -> Kind.NUMBER;
                case Json.Text _ -> Kind.STRING;
                case Json.Array _ -> Kind.ARRAY;
                case Json.Members _ -> Kind.OBJECT;
            };
        }

        @Override
        public String text() {
            return value instanceof Json.Text text ? text.value() : json();
        }

        @Override
        public String json() {
            return JsonWriter.write(value);
        }

        @Override
        public List<OfValue> elements() {
            return value instanceof Json.Array array
                    ? Arrays.stream(array.elements()).map(OfValue::new).toList()
                    : List.of();
        }

        @Override
        public @Nullable JsonSource get(String key) {
            var found = value instanceof Json.Members members ? members.get(key) : null;
            return found == null ? null : new OfValue(found);
        }
    }
}
