package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.PgArray;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes the value at a path, copying only the containers along the path.
///
/// @param value the new value; null for a delete
record PathChange(Kind kind, @Nullable Object[] path, @Nullable Json value) {

    enum Kind {
        /// Replaces an existing value only.
        REPLACE,
        /// Replaces a value, or adds the key or element if it is missing.
        SET,
        INSERT_BEFORE,
        INSERT_AFTER,
        DELETE;

        private boolean isInsert() {
            return this == INSERT_BEFORE || this == INSERT_AFTER;
        }

        private boolean addsMissing() {
            return this == SET || isInsert();
        }
    }

    static Json apply(Kind kind, Json target, PgArray path, @Nullable Json value) {
        if (path.dimensions() > 1) {
            throw ValueErrors.wrongSubscriptCount();
        }
        if (target.isScalar()) {
            throw SqlErrors.invalidParameter(
                    kind == Kind.DELETE
                            ? "cannot delete path in scalar"
                            : "cannot set path in scalar");
        }
        var change = new PathChange(kind, path.elements(), value);
        boolean isEmpty = target.equals(Json.Array.EMPTY) || target.equals(Json.Members.EMPTY);
        return path.elements().length == 0 || (isEmpty && !kind.addsMissing())
                ? target
                : change.at(target, 0);
    }

    private Json at(Json target, int level) {
        if (path[level] == null) {
            throw SqlErrors.nullNotAllowed("path element at position " + (level + 1) + " is null");
        }
        return switch (target) {
            case Json.Members members -> in(members, level, (String) path[level]);
            case Json.Array array -> in(array, level, (String) path[level]);
            case Json.Null _, Json.Bool _, Json.Numeral _, Json.Text _ -> target;
        };
    }

    private boolean isLast(int level) {
        return level == path.length - 1;
    }

    private Json in(Json.Members members, int level, String key) {
        var keys = members.keys();
        int index = Arrays.binarySearch(keys, key, Json::compareKeys);
        if (index < 0) {
            return isLast(level) && kind.addsMissing() && value != null
                    ? new Json.Members(
                            inserted(keys, -1 - index, key),
                            inserted(members.values(), -1 - index, value))
                    : members;
        }
        if (!isLast(level)) {
            var values = members.values().clone();
            values[index] = at(values[index], level + 1);
            return new Json.Members(keys, values);
        }
        if (kind.isInsert()) {
            throw SqlErrors.invalidParameter("cannot replace existing key")
                    .withHint("Try using the function jsonb_set to replace key value.");
        }
        if (value == null) {
            return without(members, index);
        }
        var values = members.values().clone();
        values[index] = value;
        return new Json.Members(keys, values);
    }

    static Json.Members without(Json.Members members, int index) {
        return new Json.Members(removed(members.keys(), index), removed(members.values(), index));
    }

    private Json in(Json.Array array, int level, String step) {
        var number = JsonPathSteps.index(step);
        if (number == null) {
            throw SqlErrors.invalidText(
                    "path element at position "
                            + (level + 1)
                            + " is not an integer: \""
                            + step
                            + "\"");
        }
        int size = array.size();
        int index = number < 0 ? size + number : number;
        boolean isThere = index >= 0 && index < size;
        if (!isLast(level)) {
            if (!isThere) {
                return array;
            }
            var elements = array.elements().clone();
            elements[index] = at(elements[index], level + 1);
            return new Json.Array(elements);
        }
        if (!isThere) {
            return kind.addsMissing() && value != null
                    ? new Json.Array(inserted(array.elements(), index < 0 ? 0 : size, value))
                    : array;
        }
        if (value == null) {
            return new Json.Array(removed(array.elements(), index));
        }
        if (kind.isInsert()) {
            int place = kind == Kind.INSERT_AFTER ? index + 1 : index;
            return new Json.Array(inserted(array.elements(), place, value));
        }
        var elements = array.elements().clone();
        elements[index] = value;
        return new Json.Array(elements);
    }

    private static <T> T[] inserted(T[] values, int index, T value) {
        var all = Arrays.copyOf(values, values.length + 1);
        System.arraycopy(values, index, all, index + 1, values.length - index);
        all[index] = value;
        return all;
    }

    static <T> T[] removed(T[] values, int index) {
        List<T> all = new CheckedList<>(Arrays.asList(values));
        all.remove(index);
        return all.toArray(Arrays.copyOf(values, 0));
    }
}
