package dev.mainstay.sql.type.json;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.List;
import java.util.function.BiFunction;

/// Parses text into jsonb values.
public final class JsonReader implements JsonParser.Builder<Json> {

    /// Numbers with fewer characters fit a `long`.
    private static final int SHORT_NUMBER = 18;

    private final String input;

    private JsonReader(String input) {
        this.input = input;
    }

    public static Json read(String text) {
        return JsonParser.parse(text, true, true, new JsonReader(text));
    }

    /// Parses a text from storage, however deep it is.
    static Json readUnlimited(String text) {
        return JsonParser.parse(text, true, false, new JsonReader(text));
    }

    @Override
    public Json object(int start, int end, List<String> keys, List<Json> values) {
        return members(keys, values, Json.Members::unlimited);
    }

    /// Builds an object. For a duplicate key the last value wins.
    public static Json.Members members(List<String> keys, List<Json> values) {
        return members(keys, values, Json.Members::new);
    }

    private static Json.Members members(
            List<String> keys,
            List<Json> values,
            BiFunction<String[], Json[], Json.Members> constructor) {
        if (keys.isEmpty()) {
            return Json.Members.EMPTY;
        }
        if (isSorted(keys)) {
            return constructor.apply(keys.toArray(String[]::new), values.toArray(Json[]::new));
        }
        var order = new CheckedList<Integer>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            order.add(i);
        }
        order.sort((a, b) -> Json.compareKeys(keys.get(a), keys.get(b)));
        var names = new CheckedList<String>(keys.size());
        var found = new CheckedList<Json>(keys.size());
        for (int index : order) {
            var key = keys.get(index);
            if (!names.isEmpty() && names.getLast().equals(key)) {
                found.set(found.size() - 1, values.get(index));
            } else {
                names.add(key);
                found.add(values.get(index));
            }
        }
        return constructor.apply(names.toArray(String[]::new), found.toArray(Json[]::new));
    }

    private static boolean isSorted(List<String> keys) {
        for (int i = 1; i < keys.size(); i++) {
            if (Json.compareKeys(keys.get(i - 1), keys.get(i)) >= 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public Json array(int start, int end, List<Json> elements) {
        return elements.isEmpty()
                ? Json.Array.EMPTY
                : Json.Array.unlimited(elements.toArray(Json[]::new));
    }

    @Override
    public Json string(int start, int end, String value) {
        return new Json.Text(value);
    }

    @Override
    public Json number(int start, int end) {
        return new Json.Numeral(numeric(input, start, end));
    }

    private static Numeric numeric(String input, int start, int end) {
        int from = input.charAt(start) == '-' ? start + 1 : start;
        long value = 0;
        for (int i = from; i < end; i++) {
            char c = input.charAt(i);
            if (c < '0' || c > '9' || end - from > SHORT_NUMBER) {
                Codec codec = Types.get(Oids.NUMERIC).codec();
                return (Numeric) codec.parse(input.substring(start, end), -1, Formats.DEFAULT);
            }
            value = value * 10 + c - '0';
        }
        return Numeric.of(from > start ? -value : value);
    }

    @Override
    public Json bool(int start, int end, boolean value) {
        return Json.of(value);
    }

    @Override
    public Json nothing(int start, int end) {
        return Json.Null.VALUE;
    }
}
