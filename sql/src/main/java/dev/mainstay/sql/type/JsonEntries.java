package dev.mainstay.sql.type;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The keys and values of a [Json.Members]. Those of a stored row are parsed only when they are
/// needed. Thread-safe.
public interface JsonEntries {

    String[] keys();

    Json[] values();

    default @Nullable Json get(String key) {
        int index = Arrays.binarySearch(keys(), key, Json::compareKeys);
        return index < 0 ? null : values()[index];
    }

    /// Entries that are on the heap.
    final class Parsed implements JsonEntries {
        private final String[] keys;
        private final Json[] values;

        Parsed(String[] keys, Json[] values) {
            this.keys = keys;
            this.values = values;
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
