package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.bytes;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.memory.CheckedText;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.BytesCodec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.support.MessageDigests;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;

/// `encode`, `decode` and the digest functions.
public final class EncodeFunctions {

    private static final int LINE = 76;

    private EncodeFunctions() {}

    public static void register(Builtins builtins) {
        builtins.two("binary_encode", (_, a, b) -> encode(bytes(a), text(b)))
                .two("binary_decode", (_, a, b) -> decode(text(a), text(b)))
                .one("md5_text", (_, a) -> md5(CheckedText.encode(text(a), StandardCharsets.UTF_8)))
                .one("md5_bytea", (_, a) -> md5(bytes(a).bytes()));
        for (var size : new String[] {"224", "256", "384", "512"}) {
            builtins.one(
                    "sha" + size + "_bytea",
                    (_, a) -> Bytes.wrap(MessageDigests.digest("SHA-" + size, bytes(a).bytes())));
        }
    }

    private static String md5(byte[] bytes) {
        return HexFormat.of().formatHex(MessageDigests.digest("MD5", bytes));
    }

    private static String encode(Bytes value, String encoding) {
        return switch (encoding.toLowerCase(Locale.ROOT)) {
            case "hex" -> HexFormat.of().formatHex(value.bytes());
            case "escape" -> escape(value.bytes());
            case "base64" ->
                    Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(value.bytes());
            default -> throw unknown(encoding);
        };
    }

    private static SqlException unknown(String encoding) {
        return SqlErrors.invalidParameter("unrecognized encoding: \"" + encoding + "\"");
    }

    /// Encodes in the `escape` format. Unlike bytea's output function, it leaves control characters
    /// unescaped.
    private static String escape(byte[] bytes) {
        var text = new StringBuilder(bytes.length);
        for (byte b : bytes) {
            if (b == 0 || b < 0) {
                text.append('\\')
                        .append((char) ('0' + (b >> 6 & 3)))
                        .append((char) ('0' + (b >> 3 & 7)))
                        .append((char) ('0' + (b & 7)));
            } else {
                text.append(b == '\\' ? "\\\\" : String.valueOf((char) b));
            }
        }
        return text.toString();
    }

    private static Object decode(String text, String encoding) {
        return switch (encoding.toLowerCase(Locale.ROOT)) {
            case "hex" -> BytesCodec.hex(text, 0);
            case "escape" -> decodeEscapes(text);
            case "base64" -> decodeBase64(text);
            default -> throw unknown(encoding);
        };
    }

    /// Decodes the `escape` format, in which a leading `\x` is an error and does not select hex.
    private static Object decodeEscapes(String text) {
        var codec = Types.get(Oids.BYTEA).codec();
        return text.startsWith("\\x")
                ? codec.parse("\\", -1, Formats.DEFAULT)
                : codec.parse(text, -1, Formats.DEFAULT);
    }

    private static Bytes decodeBase64(String text) {
        var bytes = new ByteArrayOutputStream(text.length() * 3 / 4);
        int buffer = 0;
        int count = 0;
        int end = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == ' ' || c == '\t' || c == '\n' || c == '\r') {
                continue;
            }
            int digit = 0;
            if (c == '=') {
                if (end == 0 && count < 2) {
                    throw SqlErrors.invalidParameter(
                            "unexpected \"=\" while decoding base64 sequence");
                }
                end++;
            } else {
                digit = digit(text, i);
                if (end > 0) {
                    throw endSequence();
                }
            }
            buffer = buffer << 6 | digit;
            if (++count == 4) {
                bytes.write(buffer >> 16);
                if (end < 2) {
                    bytes.write(buffer >> 8);
                }
                if (end == 0) {
                    bytes.write(buffer);
                }
                buffer = 0;
                count = 0;
            }
        }
        if (count != 0) {
            throw endSequence();
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    private static SqlException endSequence() {
        return SqlErrors.invalidParameter("invalid base64 end sequence")
                .withHint(
                        "Input data is missing padding, is truncated, or is otherwise corrupted.");
    }

    private static int digit(String text, int at) {
        char c = text.charAt(at);
        if (c >= 'A' && c <= 'Z') {
            return c - 'A';
        }
        if (c >= 'a' && c <= 'z') {
            return c - 'a' + 26;
        }
        if (c >= '0' && c <= '9') {
            return c - '0' + 52;
        }
        if (c == '+' || c == '/') {
            return c == '+' ? 62 : 63;
        }
        throw SqlErrors.invalidParameter(
                "invalid symbol \"%s\" found while decoding base64 sequence"
                        .formatted(Character.toString(text.codePointAt(at))));
    }
}
