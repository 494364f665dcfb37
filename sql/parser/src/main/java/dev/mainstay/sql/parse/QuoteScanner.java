package dev.mainstay.sql.parse;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.NodeHeap;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/// Scans quoted strings and identifiers, and skips white space and comments. After each string,
/// [#end] is the offset just past it.
final class QuoteScanner {

    private static final String HINT = "Unicode escapes must be ";

    private final String text;
    private int end;

    /// Whether a string so far has had `\'` for a quote.
    boolean hasBackslashQuote;

    QuoteScanner(String text) {
        this.text = text;
    }

    int end() {
        return end;
    }

    SqlException error(String message, int start, int end) {
        return SqlErrors.syntax(message + " at or near \"" + text.substring(start, end) + "\"")
                .at(start + 1);
    }

    /// Returns the offset of the next token at or after `from`. Block comments nest.
    int skipBlanks(int from) {
        var i = from;
        while (i < text.length()) {
            var c = text.charAt(i);
            if (c == ' ' || c == '\n' || c == '\t' || c == '\r' || c == '\f') {
                i++;
            } else if (c == '-' && text.startsWith("--", i)) {
                i = lineEnd(i);
            } else if (c == '/' && text.startsWith("/*", i)) {
                i = commentEnd(i);
            } else {
                return i;
            }
        }
        return i;
    }

    private int lineEnd(int from) {
        var i = from;
        while (i < text.length() && text.charAt(i) != '\n' && text.charAt(i) != '\r') {
            i++;
        }
        return i;
    }

    private int commentEnd(int from) {
        var depth = 1;
        var i = from + 2;
        for (; depth > 0; i++) {
            if (i >= text.length()) {
                throw error("unterminated /* comment", from, text.length());
            }
            if (text.startsWith("*/", i)) {
                depth--;
                i++;
            } else if (text.startsWith("/*", i)) {
                depth++;
                i++;
            }
        }
        return i;
    }

    /// Scans a string without escapes, which may continue on later lines. `prefix` is the length of
    /// its opening, including the quote.
    String plain(int start, int prefix) {
        var value = quoted(start, start + prefix, '\'', "unterminated quoted string");
        var next = continuation(end);
        if (next < 0) {
            return value;
        }
        var all = new StringBuilder(value);
        while (next >= 0) {
            all.append(quoted(start, next, '\'', "unterminated quoted string"));
            next = continuation(end);
        }
        return all.toString();
    }

    /// Returns the text from `from` to the closing `quote`, with doubled quotes made single.
    String quoted(int start, int from, char quote, String ifUnterminated) {
        var close = text.indexOf(quote, from);
        var hasDoubled = false;
        while (close >= 0 && close + 1 < text.length() && text.charAt(close + 1) == quote) {
            hasDoubled = true;
            close = text.indexOf(quote, close + 2);
        }
        if (close < 0) {
            throw error(ifUnterminated, start, text.length());
        }
        end = close + 1;
        NodeHeap.OF_PROCESS.need(close - from, hasDoubled ? 3 : 1);
        var value = text.substring(from, close);
        var single = String.valueOf(quote);
        return hasDoubled ? value.replace(single + single, single) : value;
    }

    /// Returns the offset at which a string continues, or -1. Its pieces must be separated by a
    /// newline, and otherwise only by blanks and line comments.
    private int continuation(int from) {
        var hasNewline = false;
        for (var i = from; i < text.length(); i++) {
            switch (text.charAt(i)) {
                case ' ', '\t', '\f' -> {}
                case '\n', '\r' -> hasNewline = true;
                case '-' -> {
                    if (!text.startsWith("--", i)) {
                        return -1;
                    }
                    i = lineEnd(i) - 1;
                }
                case '\'' -> {
                    return hasNewline ? i + 1 : -1;
                }
                default -> {
                    return -1;
                }
            }
        }
        return -1;
    }

    /// Scans a string with backslash escapes, whose content begins at `from`.
    String escaped(int start, int from) {
        var value = new StringBuilder();
        var i = from;
        while (i < text.length()) {
            var c = text.charAt(i);
            if (c == '\\' && i + 1 < text.length()) {
                hasBackslashQuote |= text.charAt(i + 1) == '\'';
                i = escape(i, value);
            } else if (c != '\'') {
                value.append(c);
                i++;
            } else if (text.startsWith("''", i)) {
                value.append(c);
                i += 2;
            } else {
                end = i + 1;
                i = continuation(end);
                if (i < 0) {
                    return value.toString();
                }
            }
        }
        throw error("unterminated quoted string", start, text.length());
    }

    /// Appends the value of the escape at `at`, and returns the offset after the escape.
    private int escape(int at, StringBuilder value) {
        var c = text.charAt(at + 1);
        if (c == 'u' || c == 'U') {
            return unicodeEscape(at, value);
        }
        if ((c >= '0' && c <= '7') || (c == 'x' && digit(at + 2, 16) >= 0)) {
            return bytes(at, value);
        }
        value.append(
                switch (c) {
                    case 'b' -> '\b';
                    case 'f' -> '\f';
                    case 'n' -> '\n';
                    case 'r' -> '\r';
                    case 't' -> '\t';
                    case 'v' -> '\u000B';
                    default -> c;
                });
        return at + 2;
    }

    private int digit(int at, int radix) {
        return at < text.length() && text.charAt(at) < 128
                ? Character.digit(text.charAt(at), radix)
                : -1;
    }

    /// Scans a run of octal and hexadecimal escapes. Their bytes must form valid UTF-8.
    private int bytes(int from, StringBuilder value) {
        var bytes = new ByteArrayOutputStream();
        var i = from;
        while (i + 1 < text.length() && text.charAt(i) == '\\') {
            var isHex = text.charAt(i + 1) == 'x';
            var radix = isHex ? 16 : 8;
            var first = isHex ? i + 2 : i + 1;
            var next = first;
            var code = 0;
            for (; next < first + (isHex ? 2 : 3) && digit(next, radix) >= 0; next++) {
                code = code * radix + digit(next, radix);
            }
            if (next == first) {
                break;
            }
            bytes.write(code);
            i = next;
        }
        value.append(decode(bytes.toByteArray()));
        return i;
    }

    private static CharSequence decode(byte[] bytes) {
        var in = ByteBuffer.wrap(bytes);
        for (var i = 0; i < bytes.length; i++) {
            if (bytes[i] == 0) {
                throw invalidBytes(bytes, i, 1);
            }
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(in);
        } catch (CharacterCodingException e) {
            var at = in.position();
            var lead = bytes[at] & 0xFF;
            var size = lead < 0xC0 ? 1 : lead < 0xE0 ? 2 : lead < 0xF0 ? 3 : lead < 0xF8 ? 4 : 1;
            throw invalidBytes(bytes, at, Math.min(size, bytes.length - at));
        }
    }

    private static SqlException invalidBytes(byte[] bytes, int from, int size) {
        var shown = new StringBuilder();
        for (var i = from; i < from + size; i++) {
            shown.append(i > from ? " 0x" : "0x");
            shown.append(Character.forDigit(bytes[i] >> 4 & 15, 16));
            shown.append(Character.forDigit(bytes[i] & 15, 16));
        }
        return new SqlException(
                SqlState.CHARACTER_NOT_IN_REPERTOIRE,
                "invalid byte sequence for encoding \"UTF8\": " + shown);
    }

    private int unicodeEscape(int at, StringBuilder value) {
        var next = at + (text.charAt(at + 1) == 'u' ? 6 : 10);
        var code = hex(text, at + 2, next);
        if (code < 0) {
            throw new SqlException(SqlState.INVALID_ESCAPE_SEQUENCE, "invalid Unicode escape")
                    .withHint(HINT + "\\uXXXX or \\UXXXXXXXX.")
                    .at(at + 1);
        }
        if (code == 0 || code > Character.MAX_CODE_POINT) {
            throw error("invalid Unicode escape value", at, next);
        }
        if (isSecond(code)) {
            throw error("invalid Unicode surrogate pair", at, next);
        }
        if (!isFirst(code)) {
            value.appendCodePoint((int) code);
            return next;
        }
        var isEscape = text.startsWith("\\u", next) || text.startsWith("\\U", next);
        var end = isEscape ? next + (text.charAt(next + 1) == 'u' ? 6 : 10) : next + 1;
        var second = isEscape ? hex(text, next + 2, end) : -1;
        if (!isSecond(second)) {
            throw error("invalid Unicode surrogate pair", next, Math.min(end, text.length()));
        }
        value.append((char) code).append((char) second);
        return end;
    }

    private static boolean isFirst(long code) {
        return code >= 0xD800 && code < 0xDC00;
    }

    private static boolean isSecond(long code) {
        return code >= 0xDC00 && code < 0xE000;
    }

    /// Returns the hexadecimal number between `from` and `to`, or -1.
    private static long hex(String text, int from, int to) {
        if (to > text.length()) {
            return -1;
        }
        var code = 0L;
        for (var i = from; i < to; i++) {
            var digit = text.charAt(i) < 128 ? Character.digit(text.charAt(i), 16) : -1;
            if (digit < 0) {
                return -1;
            }
            code = code << 4 | digit;
        }
        return code;
    }

    /// Decodes `\XXXX` and `\+XXXXXX` in `raw`, which begins at offset `start`. `escape` is the
    /// backslash or its replacement from UESCAPE.
    String decodeUnicode(String raw, int start, char escape) {
        if (raw.indexOf(escape) < 0) {
            return raw;
        }
        var value = new StringBuilder(raw.length());
        var i = 0;
        while (i < raw.length()) {
            var c = raw.charAt(i);
            if (c != escape) {
                if (!Character.isLowSurrogate(c)) {
                    refuseHalf(value, start + i);
                }
                value.append(c);
                i++;
            } else if (i + 1 < raw.length() && raw.charAt(i + 1) == escape) {
                refuseHalf(value, start + i);
                value.append(escape);
                i += 2;
            } else {
                i = decode(raw, i, start, value);
            }
        }
        refuseHalf(value, start + i);
        return value.toString();
    }

    private static int decode(String raw, int at, int start, StringBuilder value) {
        var isLong = at + 1 < raw.length() && raw.charAt(at + 1) == '+';
        var next = at + (isLong ? 8 : 5);
        var code = hex(raw, at + (isLong ? 2 : 1), next);
        if (code < 0) {
            throw SqlErrors.syntax("invalid Unicode escape")
                    .withHint(HINT + "\\XXXX or \\+XXXXXX.")
                    .at(start + at + 1);
        }
        if (code == 0 || code > Character.MAX_CODE_POINT) {
            throw SqlErrors.syntax("invalid Unicode escape value").at(start + at + 1);
        }
        var hasHalf = hasHalf(value);
        if (hasHalf != isSecond(code)) {
            throw invalidPair(start + at);
        }
        if (code > 0xFFFF) {
            value.appendCodePoint((int) code);
        } else {
            value.append((char) code);
        }
        return next;
    }

    private static boolean hasHalf(StringBuilder value) {
        return !value.isEmpty() && Character.isHighSurrogate(value.charAt(value.length() - 1));
    }

    private static void refuseHalf(StringBuilder value, int at) {
        if (hasHalf(value)) {
            throw invalidPair(at);
        }
    }

    private static SqlException invalidPair(int at) {
        return SqlErrors.syntax("invalid Unicode surrogate pair").at(at + 1);
    }
}
