package dev.mainstay.sql.type.json;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Ascii;
import org.jspecify.annotations.Nullable;

/// Splits a JSON text into tokens. [#start], [#end] and [#text] describe the current token.
final class JsonLexer {

    enum Token {
        STRING,
        NUMBER,
        TRUE,
        FALSE,
        NULL,
        OBJECT_START,
        OBJECT_END,
        ARRAY_START,
        ARRAY_END,
        COMMA,
        COLON,
        END
    }

    private static final int NONE = -1;

    private final String input;
    private final boolean isDecoding;
    private @Nullable StringBuilder decoded;
    private Token token = Token.END;
    private int start;
    private int end;
    private int previousEnd;
    private int line = 1;
    private int lineStart;
    private String text = "";

    /// @param isDecoding true to decode and validate the escapes of strings for [#text]
    JsonLexer(String input, boolean isDecoding) {
        this.input = input;
        this.isDecoding = isDecoding;
    }

    Token token() {
        return token;
    }

    int start() {
        return start;
    }

    /// Returns the index after the previous token.
    int previousEnd() {
        return previousEnd;
    }

    /// Returns the current string token, unquoted and unescaped.
    String text() {
        return text;
    }

    Token next() {
        Interrupts.check();
        int at = end;
        while (at < input.length() && isSpace(input.charAt(at))) {
            if (input.charAt(at++) == '\n') {
                line++;
                lineStart = at;
            }
        }
        previousEnd = end;
        start = at;
        if (at == input.length()) {
            end = at;
            token = Token.END;
            return token;
        }
        char c = input.charAt(at);
        token =
                switch (c) {
                    case '{' -> mark(Token.OBJECT_START);
                    case '}' -> mark(Token.OBJECT_END);
                    case '[' -> mark(Token.ARRAY_START);
                    case ']' -> mark(Token.ARRAY_END);
                    case ',' -> mark(Token.COMMA);
                    case ':' -> mark(Token.COLON);
                    case '"' -> string();
                    default ->
                            c == '-' || Ascii.isDigitAt(input, at)
                                    ? number(c == '-' ? at + 1 : at)
                                    : word();
                };
        return token;
    }

    private Token mark(Token mark) {
        end = start + 1;
        return mark;
    }

    private static boolean isSpace(char c) {
        return c == ' ' || c == '\t' || c == '\n' || c == '\r';
    }

    /// Returns true if the character at `at` can be part of a word. Errors show an invalid word in
    /// full.
    private boolean isWord(int at) {
        if (at >= input.length()) {
            return false;
        }
        char c = input.charAt(at);
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '_'
                || c >= 0x80;
    }

    private Token word() {
        int at = start;
        while (isWord(at)) {
            at++;
        }
        end = at == start ? start + 1 : at;
        if (input.startsWith("true", start) && at - start == 4) {
            return Token.TRUE;
        }
        if (input.startsWith("false", start) && at - start == 5) {
            return Token.FALSE;
        }
        if (input.startsWith("null", start) && at - start == 4) {
            return Token.NULL;
        }
        throw invalidToken();
    }

    private Token number(int from) {
        int at = from;
        boolean isWrong = !Ascii.isDigitAt(input, at);
        if (Ascii.isDigitAt(input, at) && input.charAt(at) == '0') {
            at++;
        } else {
            at = digits(at);
        }
        if (at < input.length() && input.charAt(at) == '.') {
            isWrong |= !Ascii.isDigitAt(input, at + 1);
            at = digits(at + 1);
        }
        if (at < input.length() && (input.charAt(at) == 'e' || input.charAt(at) == 'E')) {
            at++;
            if (at < input.length() && (input.charAt(at) == '+' || input.charAt(at) == '-')) {
                at++;
            }
            isWrong |= !Ascii.isDigitAt(input, at);
            at = digits(at);
        }
        while (isWord(at)) {
            isWrong = true;
            at++;
        }
        end = at;
        if (isWrong) {
            throw invalidToken();
        }
        return Token.NUMBER;
    }

    private int digits(int from) {
        int at = from;
        while (Ascii.isDigitAt(input, at)) {
            at++;
        }
        return at;
    }

    private Token string() {
        int at = start + 1;
        while (at < input.length()) {
            char c = input.charAt(at);
            if (c == '"') {
                text = isDecoding ? input.substring(start + 1, at) : "";
                end = at + 1;
                return Token.STRING;
            }
            if (c < ' ') {
                throw unescaped(at);
            }
            if (c == '\\') {
                return escaped(at);
            }
            at++;
        }
        end = at;
        throw invalidToken();
    }

    private SqlException unescaped(int at) {
        end = at;
        return error(
                "Character with value 0x%02x must be escaped.".formatted((int) input.charAt(at)));
    }

    /// Reads the rest of a string, starting at its first escape.
    private Token escaped(int from) {
        var out = decoded == null ? new StringBuilder() : decoded;
        decoded = out;
        out.setLength(0);
        out.append(input, start + 1, from);
        int high = NONE;
        int at = from;
        while (at < input.length()) {
            char c = input.charAt(at);
            boolean isUnicode = c == '\\' && at + 1 < input.length() && input.charAt(at + 1) == 'u';
            if (isUnicode) {
                int value = hex(at + 2);
                at += 6;
                end = at;
                high = unicode(value, high, out);
                continue;
            }
            if (high != NONE) {
                end = at + 1;
                throw error("Unicode low surrogate must follow a high surrogate.");
            }
            if (c == '"') {
                text = isDecoding ? out.toString() : "";
                end = at + 1;
                return Token.STRING;
            }
            if (c < ' ') {
                throw unescaped(at);
            }
            if (c == '\\') {
                c = escape(++at);
            }
            out.append(c);
            at++;
        }
        end = at;
        throw invalidToken();
    }

    private char escape(int at) {
        if (at == input.length()) {
            end = at;
            throw invalidToken();
        }
        char c = input.charAt(at);
        return switch (c) {
            case '"', '\\', '/' -> c;
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            default -> {
                start = at;
                end = at + Character.charCount(input.codePointAt(at));
                throw error(
                        "Escape sequence \"\\" + input.substring(start, end) + "\" is invalid.");
            }
        };
    }

    private int hex(int from) {
        int value = 0;
        for (int at = from; at < from + 4; at++) {
            if (at >= input.length()) {
                end = at;
                throw invalidToken();
            }
            int digit = Character.digit(input.charAt(at), 16);
            if (digit < 0 || input.charAt(at) >= 0x80) {
                end = at + Character.charCount(input.codePointAt(at));
                throw error("\"\\u\" must be followed by four hexadecimal digits.");
            }
            value = value * 16 + digit;
        }
        return value;
    }

    /// Handles a Unicode escape. Returns a high surrogate that still needs its low half, or
    /// [#NONE].
    private int unicode(int value, int high, StringBuilder out) {
        if (!isDecoding) {
            return NONE;
        }
        char c = (char) value;
        if (Character.isHighSurrogate(c)) {
            if (high != NONE) {
                throw error("Unicode high surrogate must not follow a high surrogate.");
            }
            return value;
        }
        if (Character.isLowSurrogate(c) != (high != NONE)) {
            throw error("Unicode low surrogate must follow a high surrogate.");
        }
        if (value == 0) {
            throw JsonErrors.zeroCharacter().withWhere(where());
        }
        if (high != NONE) {
            out.append((char) high);
        }
        out.append(c);
        return NONE;
    }

    private SqlException invalidToken() {
        return error("Token \"" + input.substring(start, end) + "\" is invalid.");
    }

    /// Returns the error for a current token that the parser did not expect.
    SqlException unexpected(String expected) {
        return error(
                token == Token.END
                        ? "The input string ended unexpectedly."
                        : "Expected "
                                + expected
                                + ", but found \""
                                + input.substring(start, end)
                                + "\".");
    }

    private SqlException error(String detail) {
        return JsonErrors.invalid(detail).withWhere(where());
    }

    private String where() {
        boolean isAtEnd = token == Token.END && start == input.length();
        return JsonErrors.where(input, line, lineStart, end, isAtEnd);
    }
}
