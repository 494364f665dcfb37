package dev.mainstay.sql.type;

import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The contents of a [Json.Array] or a [Json.Members]. Those of a stored value are decoded only
/// when they are needed, so **each call of [#keys] or [#values] may decode all of them again**.
/// Thread-safe.
public interface JsonEntries extends Iterable<Json> {

    /// Returns the keys of an object.
    String[] keys();

    Json[] values();

    int depth();

    default int size() {
        return values().length;
    }

    /// Returns the value of an object's key, or null.
    default @Nullable Json get(String key) {
        int index = Arrays.binarySearch(keys(), key, Json::compareKeys);
        return index < 0 ? null : values()[index];
    }

    default boolean has(String key) {
        return get(key) != null;
    }

    /// Returns an element of an array.
    default Json get(int index) {
        return values()[index];
    }

    /// Returns the values one by one.
    @Override
    default Iterator<Json> iterator() {
        return Arrays.asList(values()).iterator();
    }

    /// Entries that are on the heap.
    final class Parsed implements JsonEntries {
        static final String[] NO_KEYS = {};

        private final String[] keys;
        private final Json[] values;
        private final int depth;

        Parsed(String[] keys, Json[] values, int depth) {
            this.keys = keys;
            this.values = values;
            this.depth = depth;
        }

        @Override
        public int depth() {
            return depth;
        }

        @Override
        public String[] keys() {
            return keys;
        }

        @Override
        public Json[] values() {
            return values;
        }
    }
}
