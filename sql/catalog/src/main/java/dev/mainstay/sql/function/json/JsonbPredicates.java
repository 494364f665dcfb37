package dev.mainstay.sql.function.json;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.text;
import static dev.mainstay.sql.function.json.JsonbFunctions.json;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.ComparisonFunctions;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;

/// The jsonb operators that test for containment or for the existence of keys.
final class JsonbPredicates {

    private JsonbPredicates() {}

    static void register(Builtins builtins) {
        ComparisonFunctions.add(
                builtins, "jsonb_", "", "jsonb_cmp", Types.get(Oids.JSONB).codec()::compare);
        builtins.two("jsonb_contains", (_, a, b) -> contains(json(a), json(b)))
                .two("jsonb_contained", (_, a, b) -> contains(json(b), json(a)))
                .two("jsonb_exists", (_, a, b) -> exists(json(a), text(b)))
                .two("jsonb_exists_any", (_, a, b) -> existsAny(json(a), array(b)))
                .two("jsonb_exists_all", (_, a, b) -> existsAll(json(a), array(b)));
    }

    private static boolean exists(Json value, String key) {
        Interrupts.check();
        return switch (value) {
            case Json.Members members -> members.entries().has(key);
            case Json.Array array -> {
                for (var element : array.entries()) {
                    if (element instanceof Json.Text t && t.value().equals(key)) {
                        yield true;
                    }
                }
                yield false;
            }
            case Json.Text t -> t.value().equals(key);
            case Json.Null _, Json.Bool _, Json.Numeral _ -> false;
        };
    }

    private static boolean existsAny(Json value, PgArray keys) {
        for (var key : keys.elements()) {
            if (key != null && exists(value, (String) key)) {
                return true;
            }
        }
        return false;
    }

    private static boolean existsAll(Json value, PgArray keys) {
        for (var key : keys.elements()) {
            if (key != null && !exists(value, (String) key)) {
                return false;
            }
        }
        return true;
    }

    /// Implements `@>`. At the top level, an array also contains a scalar that is one of its
    /// elements.
    static boolean contains(Json value, Json part) {
        if (value instanceof Json.Array array && part.isScalar()) {
            return hasElement(array, part);
        }
        return isWithin(value, part);
    }

    private static boolean isWithin(Json value, Json part) {
        Interrupts.check();
        return switch (part) {
            case Json.Members wanted ->
                    value instanceof Json.Members members && containsAll(members, wanted);
            case Json.Array wanted ->
                    value instanceof Json.Array array && containsAll(array, wanted);
            case Json.Null _, Json.Bool _, Json.Numeral _, Json.Text _ -> value.equals(part);
        };
    }

    private static boolean containsAll(Json.Members members, Json.Members wanted) {
        if (members.size() < wanted.size()) {
            return false;
        }
        var keys = wanted.keys();
        var values = wanted.values();
        for (int i = 0; i < keys.length; i++) {
            var found = members.get(keys[i]);
            if (found == null || !isWithin(found, values[i])) {
                return false;
            }
        }
        return true;
    }

    private static boolean containsAll(Json.Array array, Json.Array wanted) {
        for (var element : wanted.entries()) {
            if (!hasElement(array, element)) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasElement(Json.Array array, Json wanted) {
        for (var element : array.entries()) {
            if (isWithin(element, wanted)) {
                return true;
            }
        }
        return false;
    }
}
