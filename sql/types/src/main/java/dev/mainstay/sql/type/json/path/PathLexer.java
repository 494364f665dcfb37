package dev.mainstay.sql.type.json.path;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// Splits a jsonpath into tokens. [#kind] and [#text] describe the current token.
final class PathLexer {

    enum Kind {
        /// Punctuation and operators; the text says which.
        SYMBOL,
        /// A word without quotes; see [#isKeyword].
        WORD,
        STRING,
        VARIABLE,
        INTEGER,
        NUMBER,
        END
    }

    private static final String SYMBOLS = "?%$.[]{}()|&!=<>@#,*:-+/";
    private static final String[] LONG_SYMBOLS = {"&&", "||", "**", "<=", "==", "<>", "!=", ">="};
    private static final Map<Character, Character> ESCAPES =
            Map.of('b', '\b', 'f', '\f', 'n', '\n', 'r', '\r', 't', '\t', 'v', '\013');

    private static final Pattern PREFIXED_INTEGER =
            Pattern.compile(
                    "(?i)0(?:x\\p{XDigit}(?:_?\\p{XDigit})*+|o[0-7](?:_?[0-7])*+|b[01](?:_?[01])*+)");

    private final String input;
    private int at;
    private int start;
    private Kind kind = Kind.END;
    private String text = "";

    PathLexer(String input) {
        this.input = input;
    }

    Kind kind() {
        return kind;
    }

    String text() {
        return text;
    }

    boolean is(String symbol) {
        return kind == Kind.SYMBOL && text.equals(symbol);
    }

    /// Returns true if the token is the keyword. Case is ignored, except that `true`, `false` and
    /// `null` must be lower case.
    boolean isKeyword(String keyword) {
        boolean isLiteral =
                keyword.equals("true") || keyword.equals("false") || keyword.equals("null");
        return kind == Kind.WORD
                && (isLiteral
                        ? text.equals(keyword)
                        : text.toLowerCase(Locale.ROOT).equals(keyword));
    }

    void next() {
        Interrupts.check();
        skipBlanks();
        start = at;
        if (at == input.length()) {
            set(Kind.END, "");
            return;
        }
        char c = input.charAt(at);
        if (c == '"') {
            at++;
            set(Kind.STRING, quoted());
        } else if (c == '$') {
            variable();
        } else if (Ascii.isDigitAt(input, at) || (c == '.' && Ascii.isDigitAt(input, at + 1))) {
            number();
        } else if (SYMBOLS.indexOf(c) >= 0) {
            symbol();
        } else {
            set(Kind.WORD, word());
        }
    }

    private void set(Kind kind, String text) {
        this.kind = kind;
        this.text = text;
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f';
    }

    private void skipBlanks() {
        while (at < input.length()) {
            if (isBlank(input.charAt(at))) {
                at++;
            } else if (input.startsWith("/*", at)) {
                int end = input.indexOf("*/", at + 2);
                if (end < 0) {
                    start = at;
                    at = input.length();
                    throw atEnd("unexpected end of comment");
                }
                at = end + 2;
            } else {
                return;
            }
        }
    }

    private void symbol() {
        for (var symbol : LONG_SYMBOLS) {
            if (input.startsWith(symbol, at)) {
                at += 2;
                set(Kind.SYMBOL, symbol.equals("<>") ? "!=" : symbol);
                return;
            }
        }
        at++;
        set(Kind.SYMBOL, input.substring(start, at));
    }

    private void variable() {
        at++;
        if (at < input.length() && input.charAt(at) == '"') {
            at++;
            set(Kind.VARIABLE, quoted());
        } else if (isWord(at) && input.charAt(at) != '\\') {
            set(Kind.VARIABLE, word());
        } else {
            set(Kind.SYMBOL, "$");
        }
    }

    private boolean isWord(int index) {
        if (index >= input.length()) {
            return false;
        }
        char c = input.charAt(index);
        return SYMBOLS.indexOf(c) < 0 && c != '"' && !isBlank(c);
    }

    /// Passes digits, between which single underscores may stand.
    private void digits() {
        while (Ascii.isDigitAt(input, at)) {
            at += input.startsWith("_", at + 1) && Ascii.isDigitAt(input, at + 2) ? 2 : 1;
        }
    }

    /// Reads an integer such as `0x1F`, if one begins here, and gives it its decimal text.
    private boolean acceptPrefixedInteger() {
        var digits = PREFIXED_INTEGER.matcher(input).region(at, input.length());
        if (!digits.lookingAt() || isWord(digits.end())) {
            return false;
        }
        at = digits.end();
        Codec numeric = Types.get(Oids.NUMERIC).codec();
        var value = numeric.parse(digits.group(), -1, Formats.DEFAULT);
        set(Kind.INTEGER, numeric.format(value, Formats.DEFAULT));
        return true;
    }

    private void number() {
        if (acceptPrefixedInteger()) {
            return;
        }
        boolean isInteger = input.charAt(at) != '.';
        if (isInteger && input.charAt(at) == '0') {
            at++;
        } else if (isInteger) {
            digits();
        }
        if (at < input.length() && input.charAt(at) == '.') {
            isInteger = false;
            at++;
            digits();
        }
        if (at < input.length() && (input.charAt(at) == 'e' || input.charAt(at) == 'E')) {
            int exponent = at + 1;
            boolean isSigned =
                    exponent < input.length()
                            && (input.charAt(exponent) == '+' || input.charAt(exponent) == '-');
            exponent += isSigned ? 1 : 0;
            if (Ascii.isDigitAt(input, exponent)) {
                isInteger = false;
                at = exponent;
                digits();
            } else if (isSigned) {
                at = exponent;
                throw near("trailing junk after numeric literal");
            }
        }
        if (isWord(at)) {
            at += Character.charCount(input.codePointAt(at));
            throw near("trailing junk after numeric literal");
        }
        set(isInteger ? Kind.INTEGER : Kind.NUMBER, input.substring(start, at).replace("_", ""));
    }

    private String word() {
        var out = new StringBuilder();
        while (isWord(at)) {
            if (input.charAt(at) == '\\') {
                escape(out);
            } else {
                out.append(input.charAt(at++));
            }
        }
        return out.toString();
    }

    private String quoted() {
        var out = new StringBuilder();
        while (at < input.length()) {
            char c = input.charAt(at);
            if (c == '"') {
                at++;
                return out.toString();
            }
            if (c == '\\') {
                escape(out);
            } else {
                out.append(c);
                at++;
            }
        }
        throw atEnd("unexpected end of quoted string");
    }

    private void escape(StringBuilder out) {
        at++;
        if (at == input.length()) {
            throw atEnd("unexpected end after backslash");
        }
        char c = input.charAt(at++);
        if (c == 'x') {
            character(out, hex(2, "invalid hexadecimal character sequence"));
        } else if (c == 'u') {
            boolean isOpen = at < input.length() && input.charAt(at) == '{';
            unicode(out, isOpen);
        } else {
            out.append(ESCAPES.getOrDefault(c, c));
        }
    }

    private void unicode(StringBuilder out, boolean isOpen) {
        var message = "invalid Unicode escape sequence";
        if (!isOpen) {
            character(out, hex(4, message));
            return;
        }
        int close = input.indexOf('}', at);
        int digits = close - at - 1;
        if (digits < 1 || digits > 6) {
            at = Math.min(at + 1, input.length());
            throw near(message);
        }
        at++;
        int value = hex(digits, message);
        at++;
        character(out, value);
    }

    private int hex(int digits, String message) {
        int value = 0;
        for (int i = 0; i < digits; i++) {
            int digit = at < input.length() ? Character.digit(input.charAt(at), 16) : -1;
            if (digit < 0) {
                throw near(message);
            }
            value = value * 16 + digit;
            at++;
        }
        return value;
    }

    private static void character(StringBuilder out, int value) {
        if (value == 0) {
            throw new SqlException(
                            SqlState.UNTRANSLATABLE_CHARACTER,
                            "unsupported Unicode escape sequence")
                    .withDetail("\\u0000 cannot be converted to text.");
        }
        boolean isLow = value >= 0xDC00 && value < 0xE000;
        boolean isAfterHigh =
                !out.isEmpty() && Character.isHighSurrogate(out.charAt(out.length() - 1));
        if (isLow != isAfterHigh) {
            throw SqlErrors.invalidText("invalid input syntax for type jsonpath")
                    .withDetail(
                            isLow
                                    ? "Unicode low surrogate must follow a high surrogate."
                                    : "Unicode high surrogate must not follow a high surrogate.");
        }
        out.appendCodePoint(value);
    }

    SqlException syntaxError() {
        return kind == Kind.END ? atEnd("syntax error") : near("syntax error");
    }

    private SqlException near(String message) {
        return SqlErrors.syntax(
                message + " at or near \"" + input.substring(start, at) + "\" of jsonpath input");
    }

    private static SqlException atEnd(String message) {
        return SqlErrors.syntax(message + " at end of jsonpath input");
    }
}
