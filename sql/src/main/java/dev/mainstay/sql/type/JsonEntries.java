package dev.mainstay.sql.type;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The keys and values of a [Json.Members]. Those of a stored row are parsed only when they are
/// needed. Thread-safe.
public interface JsonEntries {

    String[] keys();

    Json[] values();

    int depth();

    default @Nullable Json get(String key) {
        int index = Arrays.binarySearch(keys(), key, Json::compareKeys);
        return index < 0 ? null : values()[index];
    }

    /// Entries that are on the heap.
    final class Parsed implements JsonEntries {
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
