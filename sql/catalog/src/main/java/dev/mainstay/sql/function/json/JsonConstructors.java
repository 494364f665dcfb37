package dev.mainstay.sql.function.json;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.bool;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.json.JsonReader;
import dev.mainstay.sql.type.json.JsonWriter;
import java.util.Arrays;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/// Functions that build JSON from SQL values.
final class JsonConstructors {

    private JsonConstructors() {}

    static void register(Builtins builtins) {
        builtins.one("to_json", (call, a) -> text(call, a, false))
                .one("array_to_json", (call, a) -> text(call, a, false))
                .two("array_to_json_pretty", (call, a, b) -> text(call, a, bool(b)))
                .one("row_to_json", (call, a) -> text(call, a, false))
                .two("row_to_json_pretty", (call, a, b) -> text(call, a, bool(b)))
                .one("to_jsonb", (call, a) -> ToJson.of(a, call.argumentType(0), call))
                .many("json_build_array", JsonConstructors::arrayText)
                .zero("json_build_array_noargs", _ -> "[]")
                .many("json_build_object", JsonConstructors::objectText)
                .zero("json_build_object_noargs", _ -> "{}")
                .many("jsonb_build_array", JsonConstructors::arrayValue)
                .zero("jsonb_build_array_noargs", _ -> Json.Array.EMPTY)
                .many("jsonb_build_object", JsonConstructors::objectValue)
                .zero("jsonb_build_object_noargs", _ -> Json.Members.EMPTY)
                .one("json_object", (_, a) -> pairs(array(a)).text())
                .two("json_object_two_arg", (_, a, b) -> pairs(array(a), array(b)).text())
                .one("jsonb_object", (_, a) -> pairs(array(a)).value())
                .two("jsonb_object_two_arg", (_, a, b) -> pairs(array(a), array(b)).value());
    }

    private static String text(CallSite call, @Nullable Object value, boolean hasLines) {
        var writer = new ToJsonText(call);
        writer.append(value, call.argumentType(0), hasLines);
        return writer.finish("");
    }

    /// The arguments of a variadic function. `VARIADIC array` is expanded to the array's elements;
    /// if that array is null, `of` returns null.
    private record Spread(PgType @Nullable [] types, @Nullable Object[] values) {

        static @Nullable Spread of(CallSite call, @Nullable Object[] arguments) {
            if (!call.isVariadic()) {
                return new Spread(null, arguments);
            }
            if (!(arguments[arguments.length - 1] instanceof PgArray last)) {
                return null;
            }
            var types = new PgType[last.elements().length];
            Arrays.fill(types, last.elementType());
            return new Spread(types, last.elements());
        }

        PgType type(CallSite call, int index) {
            return types == null ? call.argumentType(index) : types[index];
        }
    }

    private static @Nullable String arrayText(CallSite call, @Nullable Object[] arguments) {
        var spread = Spread.of(call, arguments);
        if (spread == null) {
            return null;
        }
        var writer = new ToJsonText(call);
        writer.out().append('[');
        for (int i = 0; i < spread.values.length; i++) {
            if (i > 0) {
                writer.out().append(", ");
            }
            writer.append(spread.values[i], spread.type(call, i), false);
        }
        return writer.finish("]");
    }

    private static @Nullable Json arrayValue(CallSite call, @Nullable Object[] arguments) {
        var spread = Spread.of(call, arguments);
        if (spread == null) {
            return null;
        }
        var values = new Json[spread.values.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = ToJson.of(spread.values[i], spread.type(call, i), call);
        }
        return new Json.Array(values);
    }

    private static @Nullable String objectText(CallSite call, @Nullable Object[] arguments) {
        var spread = Spread.of(call, arguments);
        if (spread == null) {
            return null;
        }
        checkEven(spread.values.length, "json_build_object");
        var writer = new ToJsonText(call);
        writer.out().append('{');
        for (int i = 0; i < spread.values.length; i += 2) {
            if (i > 0) {
                writer.out().append(", ");
            }
            var key = spread.values[i];
            if (key == null) {
                throw SqlErrors.invalidParameter("argument " + (i + 1) + " cannot be null")
                        .withHint("Object keys should be text.");
            }
            JsonWriter.quote(writer.out(), ToJsonText.key(key, spread.type(call, i), call));
            writer.out().append(" : ");
            writer.append(spread.values[i + 1], spread.type(call, i + 1), false);
        }
        return writer.finish("}");
    }

    private static @Nullable Json objectValue(CallSite call, @Nullable Object[] arguments) {
        var spread = Spread.of(call, arguments);
        if (spread == null) {
            return null;
        }
        checkEven(spread.values.length, "jsonb_build_object");
        var keys = new CheckedList<String>();
        var values = new CheckedList<Json>();
        for (int i = 0; i < spread.values.length; i += 2) {
            var key = spread.values[i];
            if (key == null) {
                throw SqlErrors.invalidParameter("argument " + (i + 1) + ": key must not be null");
            }
            keys.add(ToJsonText.key(key, spread.type(call, i), call));
            values.add(ToJson.of(spread.values[i + 1], spread.type(call, i + 1), call));
        }
        return JsonReader.members(keys, values);
    }

    private static void checkEven(int count, String function) {
        if (count % 2 != 0) {
            throw SqlErrors.invalidParameter("argument list must have even number of elements")
                    .withHint(
                            "The arguments of "
                                    + function
                                    + "() must consist of alternating keys and values.");
        }
    }

    /// Keys and texts, as `json_object` makes an object of them.
    private record Pairs(CheckedList<String> keys, CheckedList<@Nullable String> values) {

        Pairs() {
            this(new CheckedList<>(), new CheckedList<>());
        }

        void add(@Nullable Object key, @Nullable Object value) {
            if (key == null) {
                throw SqlErrors.nullNotAllowed("null value not allowed for object key");
            }
            keys.add((String) key);
            values.add((String) value);
        }

        String text() {
            var out = new StringBuilder("{");
            for (int i = 0; i < keys.size(); i++) {
                JsonWriter.quote(i == 0 ? out : out.append(", "), keys.get(i));
                out.append(" : ");
                var value = values.get(i);
                if (value == null) {
                    out.append("null");
                } else {
                    JsonWriter.quote(out, value);
                }
            }
            return out.append('}').toString();
        }

        Json value() {
            var found = new CheckedList<Json>(Collections.nCopies(keys.size(), Json.Null.VALUE));
            for (int i = 0; i < keys.size(); i++) {
                var value = values.get(i);
                if (value != null) {
                    found.set(i, new Json.Text(value));
                }
            }
            return JsonReader.members(keys, found);
        }
    }

    /// Reads keys and values from `{key, value, …}` or `{{key, value}, …}`.
    private static Pairs pairs(PgArray array) {
        array.checkPairs();
        var pairs = new Pairs();
        for (int i = 0; i < array.elements().length; i += 2) {
            pairs.add(array.elements()[i], array.elements()[i + 1]);
        }
        return pairs;
    }

    private static Pairs pairs(PgArray keys, PgArray values) {
        if (keys.dimensions() > 1 || keys.dimensions() != values.dimensions()) {
            throw ValueErrors.wrongSubscriptCount();
        }
        if (keys.elements().length != values.elements().length) {
            throw SqlErrors.arraySubscript("mismatched array dimensions");
        }
        var pairs = new Pairs();
        for (int i = 0; i < keys.elements().length; i++) {
            pairs.add(keys.elements()[i], values.elements()[i]);
        }
        return pairs;
    }
}
