package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.CheckedByteStream;
import dev.mainstay.sql.memory.CheckedText;
import dev.mainstay.sql.memory.NodeHeap;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// A character encoding, and the one conversion for all text that enters or leaves the database.
/// The conversion never replaces a character. As in PostgreSQL, malformed bytes and the zero byte
/// fail with 22021, and a character that the other side lacks fails with 22P05.
public final class Encoding {

    /// The encoding of every database.
    public static final Encoding UTF8 = new Encoding("UTF8", ByteLayout.UTF8, null);

    private final String name;
    private final ByteLayout layout;

    /// Null for UTF8.
    private final @Nullable CharacterMap map;

    Encoding(String name, ByteLayout layout, @Nullable CharacterMap map) {
        this.name = name;
        this.layout = layout;
        this.map = map;
    }

    public boolean isUtf8() {
        return map == null;
    }

    public String decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    public String decode(byte[] bytes, int from, int length) {
        int to = from + length;
        if (map == null) {
            var text = CheckedText.decode(bytes, from, length, StandardCharsets.UTF_8);
            // U+FFFD may stand for a bad byte, or for itself.
            int end =
                    text.indexOf('\uFFFD') < 0 && text.indexOf('\0') < 0
                            ? to
                            : decodableEnd(bytes, from, to);
            if (end < to) {
                throw errorAt(bytes, end, to);
            }
            return text;
        }
        // The builder and the string may each take two bytes for a character.
        NodeHeap.OF_PROCESS.need(length, 4);
        var text = new StringBuilder(length);
        for (int at = from; at < to; ) {
            int size = layout.validLength(bytes, at, to);
            int codePoint =
                    size == 0
                            ? CharacterMap.NONE
                            : map.codePoint(CharacterMap.pack(bytes, at, size));
            if (codePoint == CharacterMap.NONE) {
                throw errorAt(bytes, at, to);
            }
            text.appendCodePoint(codePoint);
            at += size;
        }
        return text.toString();
    }

    public byte[] encode(String text) {
        if (map == null) {
            return CheckedText.encode(text, StandardCharsets.UTF_8);
        }
        NodeHeap.OF_PROCESS.need(text.length(), 2);
        var bytes = new byte[text.length()];
        int end = 0;
        for (int at = 0; at < text.length(); ) {
            int codePoint = text.codePointAt(at);
            int code = map.code(codePoint);
            if (code == CharacterMap.NONE) {
                var utf8 = UTF8.encode(Character.toString(codePoint));
                throw UTF8.untranslatable(UTF8.hex(utf8, 0, utf8.length), this);
            }
            int size = CharacterMap.length(code);
            if (size > bytes.length - end) {
                bytes = CheckedByteStream.grow(bytes, (long) end + size);
            }
            while (size-- > 0) {
                bytes[end++] = (byte) (code >>> (8 * size));
            }
            at += Character.charCount(codePoint);
        }
        return end == bytes.length ? bytes : Arrays.copyOf(bytes, end);
    }

    /// Encodes text that no error can replace, such as the reason why a session ends. A character
    /// that this encoding lacks is spelled out, as in `<U+20AC>`.
    public byte[] encodeEscaped(String text) {
        var escaped = new StringBuilder();
        text.codePoints()
                .forEach(c ->
                        escaped.append(
                                map == null || map.code(c) != CharacterMap.NONE
                                        ? Character.toString(c)
                                        : "<U+%04X>".formatted(c)));
        return encode(escaped.toString());
    }

    /// Converts to UTF-8. If this encoding is UTF8, returns the same array unchecked.
    public byte[] toUtf8(byte[] bytes) {
        return isUtf8() ? bytes : UTF8.encode(decode(bytes));
    }

    public byte[] fromUtf8(byte[] utf8) {
        return isUtf8() ? utf8 : encode(UTF8.decode(utf8));
    }

    /// Returns the length that a character announces, which may reach beyond `to`.
    public int characterLength(byte[] bytes, int at, int to) {
        return layout.length(bytes, at, to);
    }

    /// Checks that bytes are well formed, and returns the number of their characters.
    public int verify(byte[] bytes) {
        int count = 0;
        for (int at = 0; at < bytes.length; count++) {
            int size = layout.validLength(bytes, at, bytes.length);
            if (size == 0) {
                throw errorAt(bytes, at, bytes.length);
            }
            at += size;
        }
        return count;
    }

    /// Returns the offset of the first character that [#decode] refuses, or `to`.
    public int decodableEnd(byte[] bytes, int from, int to) {
        int at = asciiEnd(bytes, from, to);
        while (at < to) {
            int size = layout.validLength(bytes, at, to);
            if (size == 0
                    || (map != null
                            && map.codePoint(CharacterMap.pack(bytes, at, size))
                                    == CharacterMap.NONE)) {
                break;
            }
            at = asciiEnd(bytes, at + size, to);
        }
        return at;
    }

    private static int asciiEnd(byte[] bytes, int from, int to) {
        int at = from;
        while (at < to && bytes[at] > 0) {
            at++;
        }
        return at;
    }

    /// Returns the error for the character at which [#decodableEnd] has stopped.
    public SqlException errorAt(byte[] bytes, int at, int to) {
        var hex = hex(bytes, at, to);
        return layout.validLength(bytes, at, to) > 0
                ? untranslatable(hex, UTF8)
                : new SqlException(
                        SqlState.CHARACTER_NOT_IN_REPERTOIRE,
                        "invalid byte sequence for encoding \"%s\": %s".formatted(name, hex));
    }

    private SqlException untranslatable(String hex, Encoding target) {
        return new SqlException(
                SqlState.UNTRANSLATABLE_CHARACTER,
                "character with byte sequence %s in encoding \"%s\" has no equivalent in encoding \"%s\""
                        .formatted(hex, name, target.name));
    }

    private String hex(byte[] bytes, int at, int to) {
        return HexFormat.ofDelimiter(" ")
                .withPrefix("0x")
                .formatHex(bytes, at, Math.min(to, at + layout.length(bytes, at, to)));
    }

    @Override
    public String toString() {
        return name;
    }
}
