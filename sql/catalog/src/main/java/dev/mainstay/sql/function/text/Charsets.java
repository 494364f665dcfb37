package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.bytes;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.Types;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts text between UTF-8, which is the database encoding, and other encodings.
public final class Charsets {

    /// Maps PostgreSQL's encoding names, reduced to letters and digits, to Java's.
    private static final Map<String, String> NAMES =
            Map.ofEntries(
                    Map.entry("utf8", "UTF-8"),
                    Map.entry("unicode", "UTF-8"),
                    Map.entry("sqlascii", "UTF-8"),
                    Map.entry("latin1", "ISO-8859-1"),
                    Map.entry("latin2", "ISO-8859-2"),
                    Map.entry("latin3", "ISO-8859-3"),
                    Map.entry("latin4", "ISO-8859-4"),
                    Map.entry("latin5", "ISO-8859-9"),
                    Map.entry("latin7", "ISO-8859-13"),
                    Map.entry("latin9", "ISO-8859-15"),
                    Map.entry("koi8r", "KOI8-R"),
                    Map.entry("koi8", "KOI8-R"),
                    Map.entry("koi8u", "KOI8-U"),
                    Map.entry("eucjp", "EUC-JP"),
                    Map.entry("euckr", "EUC-KR"),
                    Map.entry("euccn", "GB2312"),
                    Map.entry("sjis", "Shift_JIS"),
                    Map.entry("shiftjis", "Shift_JIS"),
                    Map.entry("big5", "Big5"),
                    Map.entry("gbk", "GBK"),
                    Map.entry("gb18030", "GB18030"),
                    Map.entry("uhc", "x-windows-949"));

    private Charsets() {}

    public static void register(Builtins builtins) {
        builtins.two("pg_convert_from", (_, a, b) -> decode(bytes(a), text(b), "source"))
                .two("pg_convert_to", (_, a, b) -> encode(text(a), text(b)))
                .many(
                        "pg_convert",
                        (_, a) -> encode(decode(bytes(a[0]), text(a[1]), "source"), text(a[2])))
                .two("length_in_encoding", (_, a, b) -> length(bytes(a), text(b)));
        EncodingNames.register(builtins);
    }

    private static int length(Bytes value, String encoding) {
        return Texts.length(decode(value, encoding, ""));
    }

    /// Returns the charset for a PostgreSQL encoding name, or null if it is unknown.
    public static @Nullable Charset find(String name) {
        var key = new StringBuilder();
        for (char c : name.toLowerCase(Locale.ROOT).toCharArray()) {
            if (Character.isLetterOrDigit(c)) {
                key.append(c);
            }
        }
        var plain = key.toString();
        var known = NAMES.get(plain);
        if (known == null && plain.startsWith("iso8859")) {
            known = "ISO-8859-" + plain.substring(7);
        } else if (known == null && plain.startsWith("win")) {
            known = "windows-" + plain.replaceAll("\\D", "");
        }
        return known != null && Charset.isSupported(known) ? Charset.forName(known) : null;
    }

    private static Charset get(String name, String role) {
        var charset = find(name);
        if (charset == null) {
            throw SqlErrors.invalidParameter(
                    "invalid "
                            + (role.isEmpty() ? "" : role + " ")
                            + "encoding name \""
                            + name
                            + "\"");
        }
        return charset;
    }

    private static String decode(Bytes value, String encoding, String role) {
        var charset = get(encoding, role);
        if (charset.equals(StandardCharsets.UTF_8)) {
            // The codec reports invalid bytes with PostgreSQL's message.
            return (String) Types.get(Oids.TEXT).codec().decode(value.bytes(), -1);
        }
        try {
            var text = charset.newDecoder().decode(ByteBuffer.wrap(value.bytes())).toString();
            if (text.indexOf('\0') >= 0) {
                throw invalidBytes(encoding, ": 0x00");
            }
            return text;
        } catch (CharacterCodingException e) {
            throw invalidBytes(encoding, "");
        }
    }

    private static SqlException invalidBytes(String encoding, String which) {
        return new SqlException(
                SqlState.CHARACTER_NOT_IN_REPERTOIRE,
                "invalid byte sequence for encoding \"%s\"%s"
                        .formatted(encoding.toUpperCase(Locale.ROOT), which));
    }

    private static Bytes encode(String text, String encoding) {
        var charset = get(encoding, "destination");
        var encoder = charset.newEncoder();
        for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
            var character = text.substring(i, text.offsetByCodePoints(i, 1));
            if (character.charAt(0) >= 0x80 && !encoder.canEncode(character)) {
                throw new SqlException(
                        SqlState.UNTRANSLATABLE_CHARACTER,
                        "character with byte sequence %s in encoding \"UTF8\" has no equivalent in encoding \"%s\""
                                .formatted(hex(character), encoding.toUpperCase(Locale.ROOT)));
            }
        }
        try {
            var out = encoder.encode(CharBuffer.wrap(text));
            var all = new byte[out.remaining()];
            out.get(all);
            return Bytes.wrap(all);
        } catch (CharacterCodingException e) {
            throw new AssertionError("every character was checked", e);
        }
    }

    private static String hex(String character) {
        var text = new StringBuilder();
        for (byte b : character.getBytes(StandardCharsets.UTF_8)) {
            text.append(text.isEmpty() ? "0x" : " 0x").append("%02x".formatted(b));
        }
        return text.toString();
    }
}
