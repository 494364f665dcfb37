package dev.mainstay.sql.function.search;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.TsVector;
import dev.mainstay.sql.type.json.JsonNode;
import dev.mainstay.sql.type.json.JsonReader;
import dev.mainstay.sql.type.json.JsonWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Applies text search to the values of json and jsonb documents.
final class JsonDocuments {

    private static final List<String> FLAGS = List.of("string", "numeric", "boolean", "key", "all");

    private JsonDocuments() {}

    /// Reads the last argument of `jsonb_to_tsvector`, which names the kinds of values to index.
    static Set<String> flags(Json flags) {
        if (flags instanceof Json.Members) {
            throw SqlErrors.invalidParameter(
                    "wrong flag type, only arrays and scalars are allowed");
        }
        var found = new HashSet<String>();
        for (var flag : flags instanceof Json.Array array ? array.elements() : new Json[] {flags}) {
            if (!(flag instanceof Json.Text(var name))) {
                throw wrongFlag("flag array element is not a string");
            }
            if (!FLAGS.contains(Ascii.lower(name))) {
                throw wrongFlag("wrong flag in flag array: \"" + name + "\"");
            }
            found.add(Ascii.lower(name));
        }
        return found.contains("all") ? Set.copyOf(FLAGS) : found;
    }

    private static SqlException wrongFlag(String message) {
        return SqlErrors.invalidParameter(message)
                .withHint(
                        "Possible values are: \"string\", \"numeric\", \"boolean\", \"key\", and"
                                + " \"all\".");
    }

    static TsVector toVector(DocumentVector vector, Object document, Set<String> flags) {
        var text = document instanceof Json json ? JsonWriter.write(json) : (String) document;
        add(vector, JsonNode.parse(text), text, flags);
        return vector.build();
    }

    private static void add(DocumentVector vector, JsonNode node, String text, Set<String> flags) {
        var flag =
                switch (node.kind()) {
                    case STRING -> "string";
                    case NUMBER -> "numeric";
                    case BOOLEAN -> "boolean";
                    case OBJECT, ARRAY, NULL -> "";
                };
        if (flags.contains(flag)) {
            vector.addValue(
                    node.kind() == JsonNode.Kind.STRING
                            ? node.text()
                            : text.substring(node.start(), node.end()));
        }
        for (int i = 0; i < node.values().size(); i++) {
            if (node.kind() == JsonNode.Kind.OBJECT && flags.contains("key")) {
                vector.addValue(node.keys().get(i));
            }
            add(vector, node.values().get(i), text, flags);
        }
    }

    /// Replaces each string value. A json value loses its white space, as in PostgreSQL.
    static Object mapStrings(Object document, UnaryOperator<String> change) {
        var text = document instanceof Json json ? JsonWriter.write(json) : (String) document;
        var out = new StringBuilder();
        write(out, JsonNode.parse(text), text, change);
        return document instanceof Json ? JsonReader.read(out.toString()) : out.toString();
    }

    private static void write(
            StringBuilder out, JsonNode node, String text, UnaryOperator<String> change) {
        if (node.kind() == JsonNode.Kind.STRING) {
            out.append(JsonWriter.write(new Json.Text(change.apply(node.text()))));
        } else if (node.isScalar()) {
            out.append(text, node.start(), node.end());
        } else {
            boolean isObject = node.kind() == JsonNode.Kind.OBJECT;
            out.append(isObject ? '{' : '[');
            for (int i = 0; i < node.values().size(); i++) {
                out.append(i == 0 ? "" : ",");
                if (isObject) {
                    out.append(JsonWriter.write(new Json.Text(node.keys().get(i)))).append(':');
                }
                write(out, node.values().get(i), text, change);
            }
            out.append(isObject ? '}' : ']');
        }
    }
}
