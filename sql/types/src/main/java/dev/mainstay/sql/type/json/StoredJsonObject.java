package dev.mainstay.sql.type.json;

import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.JsonEntries;
import org.jspecify.annotations.Nullable;

/// The text of a jsonb object that was stored before format 4, in which one value can be found
/// without parsing the others. It has the form that [StoredJsonReader] describes.
final class StoredJsonObject implements JsonEntries {

    /// After so many searches in the text, parsing it once is cheaper.
    private static final int SEARCHES_MAX = 4;

    private final byte[] text;

    /// Races are harmless, for this field and the next: every thread would parse the same immutable
    /// object.
    private Json.@Nullable Members parsed;

    private int searches;

    StoredJsonObject(byte[] text) {
        this.text = text;
    }

    @Override
    public String[] keys() {
        return parse().keys();
    }

    @Override
    public Json[] values() {
        return parse().values();
    }

    @Override
    public int depth() {
        return parse().depth();
    }

    @Override
    public @Nullable Json get(String key) {
        return parsed == null && searches++ < SEARCHES_MAX && canFind(key)
                ? find(key)
                : parse().get(key);
    }

    private Json.Members parse() {
        var known = parsed;
        if (known == null) {
            known = (Json.Members) read(0, text.length);
            parsed = known;
        }
        return known;
    }

    private Json read(int from, int to) {
        return StoredJsonReader.read(text, from, to);
    }

    /// Accepts the keys whose characters are written as one byte each.
    private static boolean canFind(String key) {
        for (int i = 0; i < key.length(); i++) {
            char c = key.charAt(i);
            if (c < ' ' || c > '~' || c == '"' || c == '\\') {
                return false;
            }
        }
        return true;
    }

    private @Nullable Json find(String key) {
        // Each turn begins at the quote of a key, or behind the object.
        for (int at = 1; at < text.length - 1; ) {
            int keyEnd = endOfString(at);
            int from = keyEnd + ": ".length();
            int to = endOfValue(from);
            if (keyEnd - at - 2 == key.length() && matches(at + 1, key)) {
                return read(from, to);
            }
            at = to + ", ".length();
        }
        return null;
    }

    private boolean matches(int from, String key) {
        for (int i = 0; i < key.length(); i++) {
            if (text[from + i] != key.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private int endOfString(int quote) {
        int at = quote + 1;
        while (text[at] != '"') {
            at += text[at] == '\\' ? 2 : 1;
        }
        return at + 1;
    }

    private int endOfValue(int from) {
        int at = from;
        for (int depth = 0; depth > 0 || (text[at] != ',' && text[at] != '}'); ) {
            byte next = text[at];
            depth += next == '{' || next == '[' ? 1 : next == '}' || next == ']' ? -1 : 0;
            at = next == '"' ? endOfString(at) : at + 1;
        }
        return at;
    }
}
