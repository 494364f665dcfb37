package dev.mainstay.sql.type.json;

import java.util.List;

/// A json value as it was written: its range in the text, and its children. Keys may repeat.
///
/// @param text a string's value, unquoted and unescaped; empty for other kinds
/// @param keys the keys of an object
/// @param values the values of an object or an array
public record JsonNode(
        Kind kind, int start, int end, String text, List<String> keys, List<JsonNode> values) {

    /// The type of a value, as `json_typeof` reports it.
    public enum Kind {
        OBJECT("object"),
        ARRAY("array"),
        STRING("string"),
        NUMBER("number"),
        BOOLEAN("boolean"),
        NULL("null");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /// Parses the text of a json value, however deep it is.
    public static JsonNode parse(String input) {
        return JsonParser.parse(input, true, false, new Nodes());
    }

    /// Validates a text without building a value.
    public static void check(String input) {
        JsonParser.parse(input, false, true, new Nothing());
    }

    public boolean isScalar() {
        return kind != Kind.OBJECT && kind != Kind.ARRAY;
    }

    private static final class Nodes implements JsonParser.Builder<JsonNode> {

        private static JsonNode scalar(Kind kind, int start, int end, String text) {
            return new JsonNode(kind, start, end, text, List.of(), List.of());
        }

        @Override
        public JsonNode object(int start, int end, List<String> keys, List<JsonNode> values) {
            return new JsonNode(Kind.OBJECT, start, end, "", keys, values);
        }

        @Override
        public JsonNode array(int start, int end, List<JsonNode> elements) {
            return new JsonNode(Kind.ARRAY, start, end, "", List.of(), elements);
        }

        @Override
        public JsonNode string(int start, int end, String value) {
            return scalar(Kind.STRING, start, end, value);
        }

        @Override
        public JsonNode number(int start, int end) {
            return scalar(Kind.NUMBER, start, end, "");
        }

        @Override
        public JsonNode bool(int start, int end, boolean value) {
            return scalar(Kind.BOOLEAN, start, end, "");
        }

        @Override
        public JsonNode nothing(int start, int end) {
            return scalar(Kind.NULL, start, end, "");
        }
    }

    private static final class Nothing implements JsonParser.Builder<Boolean> {

        @Override
        public Boolean object(int start, int end, List<String> keys, List<Boolean> values) {
            return true;
        }

        @Override
        public Boolean array(int start, int end, List<Boolean> elements) {
            return true;
        }

        @Override
        public Boolean string(int start, int end, String value) {
            return true;
        }

        @Override
        public Boolean number(int start, int end) {
            return true;
        }

        @Override
        public Boolean bool(int start, int end, boolean value) {
            return true;
        }

        @Override
        public Boolean nothing(int start, int end) {
            return true;
        }
    }
}
