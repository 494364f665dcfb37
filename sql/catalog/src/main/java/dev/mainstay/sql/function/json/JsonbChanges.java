package dev.mainstay.sql.function.json;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;
import static dev.mainstay.sql.function.json.JsonbFunctions.json;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.json.PathChange.Kind;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.json.JsonReader;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Functions that return a modified copy of a jsonb value.
final class JsonbChanges {

    private JsonbChanges() {}

    static void register(Builtins builtins) {
        builtins.two("jsonb_concat", (_, a, b) -> concat(json(a), json(b)))
                .two("jsonb_delete", (_, a, b) -> delete(json(a), Set.of(text(b))))
                .two("jsonb_delete_array", (_, a, b) -> delete(json(a), keys(array(b))))
                .two("jsonb_delete_idx", (_, a, b) -> delete(json(a), int4(b)))
                .two(
                        "jsonb_delete_path",
                        (_, a, b) -> PathChange.apply(Kind.DELETE, json(a), array(b), null))
                .one("jsonb_strip_nulls", (_, a) -> stripNulls(json(a), false))
                .two("jsonb_strip_nulls_in_arrays", (_, a, b) -> stripNulls(json(a), bool(b)))
                .many("jsonb_set", (_, a) -> set(json(a[0]), array(a[1]), json(a[2]), bool(a[3])))
                .many(
                        "jsonb_insert",
                        (_, a) -> {
                            var kind = bool(a[3]) ? Kind.INSERT_AFTER : Kind.INSERT_BEFORE;
                            return PathChange.apply(kind, json(a[0]), array(a[1]), json(a[2]));
                        })
                .many("jsonb_set_lax", (_, a) -> setLax(a));
    }

    private static Json set(Json target, PgArray path, Json value, boolean createsMissing) {
        return PathChange.apply(createsMissing ? Kind.SET : Kind.REPLACE, target, path, value);
    }

    /// Implements `jsonb_set_lax`, whose last argument says how to treat a new value that is NULL.
    private static @Nullable Json setLax(@Nullable Object[] a) {
        if (a[0] == null || a[1] == null || a[3] == null) {
            return null;
        }
        var treatment = a[4];
        if (treatment != null && a[2] != null) {
            return set(json(a[0]), array(a[1]), json(a[2]), bool(a[3]));
        }
        return switch (treatment == null ? "" : (String) treatment) {
            case "raise_exception" ->
                    throw SqlErrors.nullNotAllowed("JSON value must not be null")
                            .withDetail(
                                    "Exception was raised because null_value_treatment is"
                                            + " \"raise_exception\".")
                            .withHint(
                                    "To avoid, either change the null_value_treatment argument or"
                                            + " ensure that an SQL NULL is not passed.");
            case "use_json_null" -> set(json(a[0]), array(a[1]), Json.Null.VALUE, bool(a[3]));
            case "delete_key" -> PathChange.apply(Kind.DELETE, json(a[0]), array(a[1]), null);
            case "return_target" -> json(a[0]);
            default ->
                    throw SqlErrors.invalidParameter(
                            "null_value_treatment must be \"delete_key\", \"return_target\","
                                    + " \"use_json_null\", or \"raise_exception\"");
        };
    }

    /// Merges two objects. Any other pair is concatenated as arrays.
    private static Json concat(Json a, Json b) {
        if (a instanceof Json.Members first && b instanceof Json.Members second) {
            var keys = new CheckedList<>(Arrays.asList(first.keys()));
            var values = new CheckedList<>(Arrays.asList(first.values()));
            keys.addAll(Arrays.asList(second.keys()));
            values.addAll(Arrays.asList(second.values()));
            return JsonReader.members(keys, values);
        }
        var elements = new CheckedList<>(elements(a));
        elements.addAll(elements(b));
        return new Json.Array(elements.toArray(Json[]::new));
    }

    private static List<Json> elements(Json value) {
        return value instanceof Json.Array array ? Arrays.asList(array.elements()) : List.of(value);
    }

    private static Set<String> keys(PgArray array) {
        if (array.dimensions() > 1) {
            throw ValueErrors.wrongSubscriptCount();
        }
        var keys = new HashSet<String>();
        for (var key : array.elements()) {
            if (key != null) {
                keys.add((String) key);
            }
        }
        return keys;
    }

    /// Removes the given keys from an object, or the given strings from an array.
    private static Json delete(Json value, Set<String> names) {
        return switch (value) {
            case Json.Members members -> {
                var keys = new CheckedList<String>();
                var values = new CheckedList<Json>();
                var all = members.entries().iterator();
                for (var key : members.keys()) {
                    var next = all.next();
                    if (!names.contains(key)) {
                        keys.add(key);
                        values.add(next);
                    }
                }
                yield JsonReader.members(keys, values);
            }
            case Json.Array array ->
                    new Json.Array(
                            Arrays.stream(array.elements())
                                    .filter(e ->
                                            !(e instanceof Json.Text t
                                                    && names.contains(t.value())))
                                    .toArray(Json[]::new));
            case Json.Null _, Json.Bool _, Json.Numeral _, Json.Text _ -> throw cannotDelete();
        };
    }

    private static SqlException cannotDelete() {
        return SqlErrors.invalidParameter("cannot delete from scalar");
    }

    private static Json delete(Json value, int index) {
        if (value instanceof Json.Members) {
            throw SqlErrors.invalidParameter("cannot delete from object using integer index");
        }
        if (!(value instanceof Json.Array array)) {
            throw cannotDelete();
        }
        int place = index < 0 ? array.size() + index : index;
        return place < 0 || place >= array.size()
                ? array
                : new Json.Array(PathChange.removed(array.elements(), place));
    }

    private static Json stripNulls(Json value, boolean inArrays) {
        return switch (value) {
            case Json.Members members -> {
                var keys = new CheckedList<String>();
                var values = new CheckedList<Json>();
                var all = members.entries().iterator();
                for (var key : members.keys()) {
                    var next = all.next();
                    if (!(next instanceof Json.Null)) {
                        keys.add(key);
                        values.add(stripNulls(next, inArrays));
                    }
                }
                yield JsonReader.members(keys, values);
            }
            case Json.Array array ->
                    new Json.Array(
                            Arrays.stream(array.elements())
                                    .filter(next -> !inArrays || !(next instanceof Json.Null))
                                    .map(next -> stripNulls(next, inArrays))
                                    .toArray(Json[]::new));
            case Json.Null _, Json.Bool _, Json.Numeral _, Json.Text _ -> value;
        };
    }
}
