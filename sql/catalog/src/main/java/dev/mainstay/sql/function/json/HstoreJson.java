package dev.mainstay.sql.function.json;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Hstore;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.json.JsonReader;
import dev.mainstay.sql.type.json.JsonWriter;
import java.util.Arrays;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts an `hstore` to a JSON object. A loose conversion takes `t` and `f` for booleans, and
/// texts that look like numbers for numbers.
final class HstoreJson {

    private static final Pattern NUMBER =
            Pattern.compile("-?(0|[1-9][0-9]*+)(\\.[0-9]++)?([eE][-+]?[0-9]++)?");

    private HstoreJson() {}

    static void register(Builtins builtins) {
        builtins.one("hstore_to_json", (_, a) -> text(pairs(a), false))
                .one("hstore_to_json_loose", (_, a) -> text(pairs(a), true))
                .one("hstore_to_jsonb", (_, a) -> jsonb(pairs(a), false))
                .one("hstore_to_jsonb_loose", (_, a) -> jsonb(pairs(a), true));
    }

    private static Hstore pairs(@Nullable Object value) {
        return (Hstore) Objects.requireNonNull(value);
    }

    static String text(Hstore pairs, boolean isLoose) {
        var out = new StringBuilder("{");
        for (int i = 0; i < pairs.size(); i++) {
            var value = pairs.values()[i];
            JsonWriter.quote(out.append(i == 0 ? "" : ", "), pairs.keys()[i]);
            out.append(": ");
            if (isLoose && value != null && NUMBER.matcher(value).matches()) {
                out.append(value);
            } else {
                JsonWriter.write(out, value(value, isLoose));
            }
        }
        return out.append('}').toString();
    }

    static Json jsonb(Hstore pairs, boolean isLoose) {
        var values = new Json[pairs.size()];
        Arrays.setAll(values, i -> value(pairs.values()[i], isLoose));
        return new Json.Members(pairs.keys(), values);
    }

    private static Json value(@Nullable String text, boolean isLoose) {
        if (text == null) {
            return Json.Null.VALUE;
        }
        if (isLoose && (text.equals("t") || text.equals("f"))) {
            return Json.of(text.equals("t"));
        }
        return isLoose && NUMBER.matcher(text).matches()
                ? JsonReader.read(text)
                : new Json.Text(text);
    }
}
