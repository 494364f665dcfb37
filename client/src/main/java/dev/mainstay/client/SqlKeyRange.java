package dev.mainstay.client;

import java.util.List;

/// A [KeyRange] as a condition on `ha.kv`, whose keys are text.
record SqlKeyRange(String condition, List<String> bounds) {

    private static final Bytes UNBOUNDED = KeyRange.all().end();

    static SqlKeyRange of(KeyRange range) {
        if (range.isSingleKey()) {
            return new SqlKeyRange("key = $1", List.of(text(range.from())));
        }
        var from = range.from().equals(UNBOUNDED) ? "" : text(range.from());
        if (range.end().equals(UNBOUNDED)) {
            return new SqlKeyRange("key >= $1", List.of(from));
        }
        if (!range.end().wire().isValidUtf8() && range.equals(KeyRange.prefix(from))) {
            // Raising the last byte of a prefix such as "ÿ" gives no text.
            return new SqlKeyRange("key >= $1 AND starts_with(key, $1)", List.of(from));
        }
        return new SqlKeyRange("key >= $1 AND key < $2", List.of(from, text(range.end())));
    }

    private static String text(Bytes key) {
        if (!key.wire().isValidUtf8()) {
            throw new IllegalArgumentException("a key in a SQL transaction must be UTF-8: " + key);
        }
        return key.text();
    }
}
