package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.CheckedText;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.setting.ClientEncodings;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// A client's `client_encoding`: converts its text to and from bytes.
record ClientEncoding(String name, Charset charset) {

    static final ClientEncoding UTF8 = new ClientEncoding("UTF8", StandardCharsets.UTF_8);

    private static final char REPLACEMENT = '\uFFFD';

    static ClientEncoding of(String name) {
        return name.equals("UTF8") ? UTF8 : new ClientEncoding(name, ClientEncodings.charset(name));
    }

    String decode(byte[] bytes, int from, int length) {
        var text = CheckedText.decode(bytes, from, length, charset);
        if (text.indexOf(REPLACEMENT) >= 0) {
            check(bytes, from, length);
        }
        return text;
    }

    String decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    /// Decodes a value, which must not contain a zero byte.
    String decodeValue(byte[] bytes) {
        var text = decode(bytes);
        if (text.indexOf('\0') >= 0) {
            throw invalid("0x00");
        }
        return text;
    }

    private void check(byte[] bytes, int from, int length) {
        var input = ByteBuffer.wrap(bytes, from, length);
        if (CheckedText.hasError(input, charset)) {
            int bad = input.position();
            int shown = Math.min(characterLength(bytes[bad]), from + length - bad);
            var hex = new StringBuilder();
            for (int i = 0; i < shown; i++) {
                hex.append(i == 0 ? "" : " ")
                        .append(String.format(Locale.ROOT, "0x%02x", bytes[bad + i] & 0xFF));
            }
            throw invalid(hex.toString());
        }
    }

    private SqlException invalid(String hex) {
        return new SqlException(
                SqlState.CHARACTER_NOT_IN_REPERTOIRE,
                "invalid byte sequence for encoding \"" + name + "\": " + hex);
    }

    /// Returns the length of a UTF-8 sequence from its first byte.
    private static int characterLength(byte first) {
        int bits = first & 0xFF;
        return bits >= 0xF8 ? 1 : bits >= 0xF0 ? 4 : bits >= 0xE0 ? 3 : bits >= 0xC0 ? 2 : 1;
    }

    /// Encodes a message or a name; a character without an equivalent becomes a question mark.
    byte[] encodeLossy(String text) {
        return text.replace('\0', ' ').getBytes(charset);
    }

    byte[] encode(String text) {
        if (charset.equals(StandardCharsets.UTF_8)) {
            return CheckedText.encode(text, charset);
        }
        NodeHeap.OF_PROCESS.need(text.length(), 2);
        try {
            var buffer = charset.newEncoder().encode(CharBuffer.wrap(text));
            var bytes = new byte[buffer.remaining()];
            buffer.get(bytes);
            return bytes;
        } catch (CharacterCodingException e) {
            throw new SqlException(
                    SqlState.UNTRANSLATABLE_CHARACTER,
                    "a character of the answer has no equivalent in encoding \"" + name + "\"");
        }
    }
}
