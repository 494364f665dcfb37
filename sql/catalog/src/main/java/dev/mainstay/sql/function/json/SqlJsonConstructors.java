package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.kind.JsonOptions;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.type.BinaryInput;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.json.JsonNode;
import dev.mainstay.sql.type.json.JsonReader;
import dev.mainstay.sql.type.json.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// IS JSON and the constructors of SQL/JSON. [SqlJsonForm] describes their arguments.
final class SqlJsonConstructors {

    private SqlJsonConstructors() {}

    static void register(Builtins builtins) {
        builtins.many(SqlJsonForm.IS_JSON.source(), (_, a) -> isJson(options(a), a[1]))
                .many(SqlJsonForm.FORMAT.source(), (_, a) -> parse(options(a), a[1]))
                .many(SqlJsonForm.PARSE.source(), (_, a) -> parse(options(a), a[1]))
                .many(SqlJsonForm.SCALAR.source(), SqlJsonConstructors::scalar)
                .many(
                        SqlJsonForm.SERIALIZE.source(),
                        (call, a) -> returned(call, a, parse(options(a), a[1])))
                .many(SqlJsonForm.ARRAY.source(), (call, a) -> returned(call, a, array(call, a)))
                .many(SqlJsonForm.OBJECT.source(), (call, a) -> returned(call, a, object(call, a)))
                .many(SqlJsonForm.ARRAYAGG.source(), (call, a) -> returned(call, a, a[1]))
                .many(SqlJsonForm.OBJECTAGG.source(), (call, a) -> returned(call, a, a[1]));
    }

    static JsonOptions options(@Nullable Object[] arguments) {
        return new JsonOptions((long) Objects.requireNonNull(arguments[0]));
    }

    /// Returns the text of a string, a json, a jsonb or a bytea.
    private static String text(Object value) {
        return switch (value) {
            case Json json -> JsonWriter.write(json);
            case Bytes bytes -> BinaryInput.text(Types.get(Oids.BYTEA).codec().encode(bytes));
            default -> (String) value;
        };
    }

    private static @Nullable Boolean isJson(JsonOptions options, @Nullable Object value) {
        if (value == null) {
            return null;
        }
        if (value instanceof Json json) {
            return hasKind(options, json instanceof Json.Array, json instanceof Json.Members);
        }
        var text = text(value);
        try {
            JsonNode.check(text);
            if (options.has(Flag.UNIQUE_KEYS) && !hasUniqueKeys(JsonNode.parse(text))) {
                return false;
            }
        } catch (SqlException e) {
            if (!e.code().startsWith("22")) {
                throw e;
            }
            return false;
        }
        char first = text.stripLeading().charAt(0);
        return hasKind(options, first == '[', first == '{');
    }

    private static boolean hasKind(JsonOptions options, boolean isArray, boolean isObject) {
        if (options.has(Flag.IS_SCALAR)) {
            return !isArray && !isObject;
        }
        return (isArray || !options.has(Flag.IS_ARRAY))
                && (isObject || !options.has(Flag.IS_OBJECT));
    }

    private static boolean hasUniqueKeys(JsonNode node) {
        Interrupts.check();
        if (node.keys().size() > 1 && new HashSet<>(node.keys()).size() < node.keys().size()) {
            return false;
        }
        for (var value : node.values()) {
            if (!hasUniqueKeys(value)) {
                return false;
            }
        }
        return true;
    }

    private static @Nullable String parse(JsonOptions options, @Nullable Object value) {
        if (value == null) {
            return null;
        }
        var text = text(value);
        JsonNode.check(text);
        if (options.has(Flag.UNIQUE_KEYS) && !hasUniqueKeys(JsonNode.parse(text))) {
            throw ObjectKeyCheck.duplicate("");
        }
        return text;
    }

    private static @Nullable String scalar(CallSite call, @Nullable Object[] arguments) {
        if (arguments[1] == null) {
            return null;
        }
        var writer = new ToJsonText(call);
        writer.append(arguments[1], call.argumentType(1), false);
        return writer.finish("");
    }

    /// Converts a json or a jsonb to the RETURNING type.
    private static @Nullable Object returned(
            CallSite call, @Nullable Object[] arguments, @Nullable Object value) {
        var type = call.resultType();
        if (value == null || type.oid() == Oids.JSON || type.oid() == Oids.JSONB) {
            return call.checked(type, value);
        }
        var codec = call.baseType(type).codec();
        if (call.baseType(type).oid() == Oids.BYTEA) {
            return call.checked(
                    type, codec.decode(text(value).getBytes(StandardCharsets.UTF_8), -1));
        }
        return input(call, type, options(arguments).typmod(), text(value));
    }

    /// Reads a text as a value of a type, which may be a domain.
    static Object input(CallSite call, PgType type, int typmod, String text) {
        int baseTypmod = type.baseTypmod(typmod, call.env().catalog()::requireType);
        return call.checked(
                type, call.baseType(type).codec().parse(text, baseTypmod, call.env().formats()));
    }

    private static Object array(CallSite call, @Nullable Object[] arguments) {
        boolean isJsonb = call.resultType().oid() == Oids.JSONB;
        boolean skipsNulls = options(arguments).has(Flag.ABSENT_ON_NULL);
        var values = new CheckedList<Json>();
        var writer = new ToJsonText(call);
        var out = writer.out().append('[');
        for (int i = 1; i < arguments.length; i++) {
            if (arguments[i] == null && skipsNulls) {
                continue;
            }
            if (isJsonb) {
                values.add(ToJson.of(arguments[i], call.argumentType(i), call));
            } else {
                out.append(out.length() > 1 ? ", " : "");
                writer.append(arguments[i], call.argumentType(i), false);
            }
        }
        return isJsonb ? new Json.Array(values.toArray(Json[]::new)) : writer.finish("]");
    }

    private static Object object(CallSite call, @Nullable Object[] arguments) {
        boolean isJsonb = call.resultType().oid() == Oids.JSONB;
        var options = options(arguments);
        var unique = new ObjectKeyCheck(options.has(Flag.UNIQUE_KEYS), !isJsonb);
        var keys = new CheckedList<String>();
        var values = new CheckedList<Json>();
        var writer = new ToJsonText(call);
        var out = writer.out().append('{');
        for (int i = 1; i < arguments.length; i += 2) {
            boolean isAbsent = options.has(Flag.ABSENT_ON_NULL) && arguments[i + 1] == null;
            // Only jsonb refuses a null key whose pair is left out.
            if (isAbsent && !options.has(Flag.UNIQUE_KEYS) && !(isJsonb && arguments[i] == null)) {
                continue;
            }
            var key = key(call, arguments[i], i, isJsonb);
            unique.add(key);
            if (isAbsent) {
                continue;
            }
            if (isJsonb) {
                var value = ToJson.of(arguments[i + 1], call.argumentType(i + 1), call);
                // For jsonb, PostgreSQL also leaves out a JSON null.
                if (!(value instanceof Json.Null && options.has(Flag.ABSENT_ON_NULL))) {
                    keys.add(key);
                    values.add(value);
                }
            } else {
                JsonWriter.quote(out.append(out.length() > 1 ? ", " : ""), key);
                out.append(" : ");
                writer.append(arguments[i + 1], call.argumentType(i + 1), false);
            }
        }
        return isJsonb ? JsonReader.members(keys, values) : writer.finish("}");
    }

    private static String key(CallSite call, @Nullable Object key, int index, boolean isJsonb) {
        if (key == null) {
            throw isJsonb
                    ? SqlErrors.invalidParameter("argument " + index + ": key must not be null")
                    : SqlErrors.nullNotAllowed("null value not allowed for object key");
        }
        return ToJsonText.key(key, call.argumentType(index), call);
    }
}
