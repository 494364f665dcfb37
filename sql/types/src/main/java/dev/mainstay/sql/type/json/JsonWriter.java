package dev.mainstay.sql.type.json;

import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.ValueLimit;

/// Writes jsonb values as text.
public final class JsonWriter {

    private static final int INDENT = 4;

    /// The length above which a string's output size is computed before it is written.
    private static final int LONG = 1 << 16;

    private static final char[] HEX = "0123456789abcdef".toCharArray();

    private JsonWriter() {}

    /// Returns the value on one line, with a blank after each comma and colon.
    public static String write(Json value) {
        var binary = value.binary();
        if (binary != null) {
            return binary.text();
        }
        var out = new StringBuilder();
        write(out, value);
        return out.toString();
    }

    public static void write(StringBuilder out, Json value) {
        var binary = value.binary();
        if (binary != null) {
            var text = binary.text();
            ValueLimit.check((long) out.length() + text.length());
            out.append(text);
            return;
        }
        ValueLimit.check(out.length());
        switch (value) {
            case Json.Null _ -> out.append("null");
            case Json.Bool b -> out.append(b.value());
            case Json.Numeral n -> out.append(n.value());
            case Json.Text t -> quote(out, t.value());
            case Json.Array a -> {
                out.append('[');
                var elements = a.elements();
                for (int i = 0; i < elements.length; i++) {
                    write(i == 0 ? out : out.append(", "), elements[i]);
                }
                out.append(']');
            }
            case Json.Members m -> {
                out.append('{');
                var keys = m.keys();
                var values = m.values();
                for (int i = 0; i < keys.length; i++) {
                    quote(i == 0 ? out : out.append(", "), keys[i]);
                    write(out.append(": "), values[i]);
                }
                out.append('}');
            }
        }
    }

    /// Returns the value as indented lines, like `jsonb_pretty`.
    public static String pretty(Json value) {
        var out = new StringBuilder();
        pretty(out, value, 0);
        return out.toString();
    }

    private static void pretty(StringBuilder out, Json value, int depth) {
        switch (value) {
            case Json.Array a -> {
                out.append('[');
                var elements = a.elements();
                for (int i = 0; i < elements.length; i++) {
                    newLine(i == 0 ? out : out.append(','), depth + 1);
                    pretty(out, elements[i], depth + 1);
                }
                newLine(out, depth);
                out.append(']');
            }
            case Json.Members m -> {
                out.append('{');
                var keys = m.keys();
                var values = m.values();
                for (int i = 0; i < keys.length; i++) {
                    newLine(i == 0 ? out : out.append(','), depth + 1);
                    quote(out, keys[i]);
                    pretty(out.append(": "), values[i], depth + 1);
                }
                newLine(out, depth);
                out.append('}');
            }
            case Json.Null _, Json.Bool _, Json.Numeral _, Json.Text _ -> write(out, value);
        }
    }

    private static void newLine(StringBuilder out, int depth) {
        out.append('\n').repeat(' ', depth * INDENT);
    }

    /// Reserves space for a quoted string at once. Growing the buffer in steps would take three
    /// times the memory.
    private static void reserve(StringBuilder out, String text) {
        long length = out.length() + text.length() + 2L;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            length += c < ' ' ? 5 : c == '"' || c == '\\' ? 1 : 0;
        }
        ValueLimit.check(length);
        out.ensureCapacity((int) length);
    }

    /// Appends a string with JSON's quotes and escapes.
    public static void quote(StringBuilder out, String text) {
        if (text.length() > LONG) {
            reserve(out, text);
        }
        out.append('"');
        int from = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= ' ' && c != '"' && c != '\\') {
                continue;
            }
            out.append(text, from, i).append('\\');
            from = i + 1;
            switch (c) {
                case '"', '\\' -> out.append(c);
                case '\b' -> out.append('b');
                case '\f' -> out.append('f');
                case '\n' -> out.append('n');
                case '\r' -> out.append('r');
                case '\t' -> out.append('t');
                default -> out.append("u00").append(HEX[c >> 4]).append(HEX[c & 15]);
            }
        }
        out.append(text, from, text.length()).append('"');
    }
}
