package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Json;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads and replaces values in a jsonb by path. A step is an object key or an array index, counted
/// from 0, or from -1 backwards.
final class JsonAccess {

    private JsonAccess() {}

    /// Returns the value at the path, or null.
    static @Nullable Json get(Json json, String @Nullable [] path) {
        if (path == null) {
            return null;
        }
        Json found = json;
        for (var step : path) {
            found =
                    switch (found) {
                        case Json.Members members -> members.get(step);
                        case Json.Array array -> element(array, step);
                        default -> null;
                    };
            if (found == null) {
                return null;
            }
        }
        return found;
    }

    private static @Nullable Json element(Json.Array array, String step) {
        var number = number(step);
        if (number == null) {
            return null;
        }
        int position = number < 0 ? number + array.size() : number;
        return position >= 0 && position < array.size() ? array.get(position) : null;
    }

    private static @Nullable Integer number(String step) {
        try {
            return Integer.valueOf(step.stripLeading());
        } catch (NumberFormatException _) {
            return null;
        }
    }

    /// Returns a copy with `value` at the path. Missing containers are created, and arrays are
    /// padded with nulls.
    static Json with(Json json, String[] path, Json value) {
        return with(json, path, 0, value);
    }

    private static Json with(Json json, String[] path, int level, Json value) {
        if (level == path.length) {
            return value;
        }
        return switch (json) {
            case Json.Members members -> withMember(members, path, level, value);
            case Json.Array array -> withElement(array, path, level, value);
            default ->
                    throw SqlErrors.invalidParameter("cannot replace existing key")
                            .withDetail(
                                    "The path assumes key is a composite object, but it is a"
                                            + " scalar value.");
        };
    }

    private static Json withMember(Json.Members members, String[] path, int level, Json value) {
        int index = members.indexOf(path[level]);
        if (index >= 0) {
            var values = members.values().clone();
            values[index] = with(values[index], path, level + 1, value);
            return new Json.Members(members.keys(), values);
        }
        int position = -1 - index;
        int size = members.size();
        var keys = Arrays.copyOf(members.keys(), size + 1);
        var values = Arrays.copyOf(members.values(), size + 1);
        System.arraycopy(keys, position, keys, position + 1, size - position);
        System.arraycopy(values, position, values, position + 1, size - position);
        keys[position] = path[level];
        values[position] = buildPath(path, level + 1, value);
        return new Json.Members(keys, values);
    }

    private static Json withElement(Json.Array array, String[] path, int level, Json value) {
        var number = number(path[level]);
        if (number == null) {
            throw SqlErrors.invalidText(
                    "path element at position "
                            + (level + 1)
                            + " is not an integer: \""
                            + path[level]
                            + "\"");
        }
        int size = array.size();
        int position = number < 0 ? number + size : number;
        if (position < 0) {
            throw SqlErrors.invalidParameter(
                    "path element at position " + (level + 1) + " is out of range: " + number);
        }
        if (position < size) {
            var elements = array.elements().clone();
            elements[position] = with(elements[position], path, level + 1, value);
            return new Json.Array(elements);
        }
        return filled(array, position, buildPath(path, level + 1, value));
    }

    /// Builds the containers for the rest of a path that does not exist yet.
    private static Json buildPath(String[] path, int level, Json value) {
        if (level == path.length) {
            return value;
        }
        var inner = buildPath(path, level + 1, value);
        var number = number(path[level]);
        return number == null
                ? new Json.Members(new String[] {path[level]}, new Json[] {inner})
                : filled(Json.Array.EMPTY, Math.max(0, number), inner);
    }

    private static Json filled(Json.Array array, int position, Json value) {
        if (position > ArrayAssignment.MAX_LENGTH) {
            throw SqlErrors.limitExceeded(
                    "total size of jsonb array elements exceeds the maximum of 268435455 bytes");
        }
        var elements = Arrays.copyOf(array.elements(), position + 1);
        Arrays.fill(elements, array.size(), position, Json.Null.VALUE);
        elements[position] = value;
        return new Json.Array(elements);
    }
}
