package dev.mainstay.sql.type.json;

import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.NumericCodec;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Reads a jsonb value that was stored as text. [JsonWriter] has written the text, so it is valid,
/// its keys are sorted and unique, and a blank follows each comma and colon. Relying on that is
/// several times as fast as [JsonReader].
final class StoredJsonReader {

    private static final int FIRST_SIZE = 4;

    private final byte[] bytes;
    private final int end;
    private int at;

    private StoredJsonReader(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        at = from;
        end = to;
    }

    static Json read(byte[] bytes, int from, int to) {
        return new StoredJsonReader(bytes, from, to).value();
    }

    private Json value() {
        return switch (bytes[at]) {
            case '"' -> new Json.Text(string());
            case '{' -> members();
            case '[' -> array();
            case 't' -> word("true", Json.Bool.TRUE);
            case 'f' -> word("false", Json.Bool.FALSE);
            case 'n' -> word("null", Json.Null.VALUE);
            default -> number();
        };
    }

    private Json word(String word, Json value) {
        at += word.length();
        return value;
    }

    private Json members() {
        if (bytes[at + 1] == '}') {
            return word("{}", Json.Members.EMPTY);
        }
        var keys = new String[FIRST_SIZE];
        var values = new Json[FIRST_SIZE];
        int size = 0;
        do {
            if (size == keys.length) {
                keys = Arrays.copyOf(keys, 2 * size);
                values = Arrays.copyOf(values, 2 * size);
            }
            // Passes the brace, or the blank after a comma.
            at++;
            keys[size] = string();
            at += ": ".length();
            values[size++] = value();
        } while (bytes[at++] == ',');
        return Json.Members.unlimited(Arrays.copyOf(keys, size), Arrays.copyOf(values, size));
    }

    private Json array() {
        if (bytes[at + 1] == ']') {
            return word("[]", Json.Array.EMPTY);
        }
        var elements = new Json[FIRST_SIZE];
        int size = 0;
        do {
            if (size == elements.length) {
                elements = Arrays.copyOf(elements, 2 * size);
            }
            at++;
            elements[size++] = value();
        } while (bytes[at++] == ',');
        return Json.Array.unlimited(Arrays.copyOf(elements, size));
    }

    private String string() {
        int quote = at++;
        boolean hasEscapes = false;
        for (; bytes[at] != '"'; at++) {
            if (bytes[at] == '\\') {
                hasEscapes = true;
                at++;
            }
        }
        at++;
        return hasEscapes
                ? ((Json.Text) JsonReader.read(text(quote, at))).value()
                : text(quote + 1, at - 1);
    }

    private Json number() {
        int from = at;
        long digits = 0;
        boolean isWhole = true;
        for (; at < end && bytes[at] >= '-' && bytes[at] <= '9'; at++) {
            isWhole &= bytes[at] >= '0';
            digits = digits * 10 + bytes[at] - '0';
        }
        return isWhole && at - from < 19
                ? Json.of(digits)
                : new Json.Numeral(NumericCodec.read(text(from, at)));
    }

    private String text(int from, int to) {
        return new String(bytes, from, to - from, StandardCharsets.UTF_8);
    }
}
