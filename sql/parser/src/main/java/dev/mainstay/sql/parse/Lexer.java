package dev.mainstay.sql.parse;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.NumberSpelling;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/// Splits a text into [Tokens] by the rules of PostgreSQL's `scan.l`. A lexical error ends the
/// token list, and is thrown only when the parser gets there, so that an earlier syntax error wins.
final class Lexer {

    private static final int LETTER = 1;
    private static final int DIGIT = 2;
    private static final int OPERATOR = 4;
    private static final int BLANK = 8;
    private static final byte[] CLASSES = new byte[128];

    /// The maximum length of an identifier, in bytes.
    private static final int MAX_NAME_BYTES = 63;

    static {
        mark("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_", LETTER);
        mark("0123456789", DIGIT);
        mark("~!@#^&|`?+-*/%<>=", OPERATOR);
        mark(" \t\n\r\f", BLANK);
    }

    private final String text;
    private final int length;
    private final Tokens tokens;
    private final QuoteScanner strings;
    private int at;

    /// Up to this offset, each character is known to be a separate operator.
    private int signsEnd;

    private Lexer(String text) {
        this.text = text;
        this.length = text.length();
        this.tokens = new Tokens(text);
        this.strings = new QuoteScanner(text);
    }

    static Tokens split(String text) {
        var lexer = new Lexer(text);
        try {
            while (lexer.next()) {}
            lexer.tokens.add(Token.EOF, lexer.at, lexer.at, "");
        } catch (SqlException e) {
            lexer.tokens.fail(e, lexer.at);
        }
        return lexer.tokens;
    }

    static boolean hasBackslashQuote(String text) {
        var lexer = new Lexer(text);
        while (lexer.next()) {}
        return lexer.strings.hasBackslashQuote;
    }

    private static void mark(String characters, int kind) {
        for (var i = 0; i < characters.length(); i++) {
            CLASSES[characters.charAt(i)] |= (byte) kind;
        }
    }

    private static boolean is(char c, int kinds) {
        return c < 128 ? (CLASSES[c] & kinds) != 0 : (kinds & LETTER) != 0;
    }

    private char peek(int ahead) {
        return at + ahead < length ? text.charAt(at + ahead) : '\0';
    }

    /// Adds the next token. Returns false at the end of the text.
    private boolean next() {
        at = strings.skipBlanks(at);
        if (at >= length) {
            return false;
        }
        var c = text.charAt(at);
        if (is(c, LETTER)) {
            if (!scanPrefixedString(c)) {
                word();
            }
        } else if (is(c, DIGIT) || (c == '.' && is(peek(1), DIGIT))) {
            number();
        } else if (is(c, OPERATOR)) {
            operator();
        } else {
            switch (c) {
                case '\'' -> string(1, false);
                case '"' -> quotedName();
                case '$' -> dollar();
                default -> sign(c);
            }
        }
        return true;
    }

    private void add(Token kind, int start, int end, String value) {
        tokens.add(kind, start, end, value);
        at = end;
    }

    /// Scans `E'…'`, `B'…'`, `X'…'`, `N'…'`, `U&'…'` or `U&"…"`. Returns false if none begins here.
    private boolean scanPrefixedString(char c) {
        var next = peek(1);
        if (next == '\'') {
            switch (c) {
                case 'e', 'E' -> string(2, true);
                case 'b', 'B' -> bits('b', Token.BCONST);
                case 'x', 'X' -> bits('x', Token.XCONST);
                case 'n', 'N' -> add(Token.NCHAR, at, at + 1, "nchar");
                default -> {
                    return false;
                }
            }
            return true;
        }
        if (next == '&' && (c == 'u' || c == 'U') && (peek(2) == '\'' || peek(2) == '"')) {
            unicode(peek(2) == '"');
            return true;
        }
        return false;
    }

    private void string(int prefix, boolean hasEscapes) {
        var start = at;
        var value =
                hasEscapes ? strings.escaped(start, start + prefix) : strings.plain(start, prefix);
        add(Token.SCONST, start, strings.end(), value);
    }

    private void bits(char kind, Token token) {
        var start = at;
        var what = kind == 'b' ? "bit string" : "hexadecimal string";
        var value = strings.quoted(start, start + 2, '\'', "unterminated " + what + " literal");
        add(token, start, strings.end(), kind + value);
    }

    private void quotedName() {
        var start = at;
        var value = strings.quoted(start, start + 1, '"', "unterminated quoted identifier");
        if (value.isEmpty()) {
            throw strings.error("zero-length delimited identifier", start, strings.end());
        }
        add(Token.IDENT, start, strings.end(), truncate(value));
    }

    private void unicode(boolean isName) {
        var start = at;
        var raw =
                isName
                        ? strings.quoted(start, start + 3, '"', "unterminated quoted identifier")
                        : strings.plain(start, 3);
        if (isName && raw.isEmpty()) {
            throw strings.error("zero-length delimited identifier", start, strings.end());
        }
        var end = strings.end();
        var escape = '\\';
        var next = strings.skipBlanks(end);
        if (text.regionMatches(true, next, "uescape", 0, 7)
                && (next + 7 >= length || !isInWord(text.charAt(next + 7)))) {
            var literal = strings.skipBlanks(next + 7);
            escape = escapeCharacter(literal);
            end = strings.end();
        }
        var value = strings.decodeUnicode(raw, start + 3, escape);
        add(isName ? Token.IDENT : Token.SCONST, start, end, isName ? truncate(value) : value);
    }

    private char escapeCharacter(int start) {
        at = start;
        var isEscaped = (peek(0) == 'e' || peek(0) == 'E') && peek(1) == '\'';
        if (!isEscaped && peek(0) != '\'') {
            var before = tokens.size();
            if (!next()) {
                throw SqlErrors.syntax(
                                "UESCAPE must be followed by a simple string literal at end of"
                                        + " input")
                        .at(at + 1);
            }
            throw strings.error(
                    "UESCAPE must be followed by a simple string literal",
                    tokens.start(before),
                    tokens.end(before));
        }
        var value = isEscaped ? strings.escaped(start, start + 2) : strings.plain(start, 1);
        if (value.length() != 1 || !isEscape(value.charAt(0))) {
            throw strings.error("invalid Unicode escape character", start, strings.end());
        }
        return value.charAt(0);
    }

    private static boolean isEscape(char c) {
        return Character.digit(c, 16) < 0 && "+'\"".indexOf(c) < 0 && !is(c, BLANK);
    }

    private static boolean isInWord(char c) {
        return is(c, LETTER | DIGIT) || c == '$';
    }

    private void word() {
        var start = at;
        var hash = 0;
        var isPlain = true;
        var i = start;
        for (; i < length; i++) {
            var c = text.charAt(i);
            if (!isInWord(c)) {
                break;
            }
            isPlain &= c < 'A' || c > 'Z';
            hash = hash * 31 + (c | 0x20);
        }
        var keyword = Keywords.find(text, start, i, hash);
        if (keyword != null) {
            add(keyword, start, i, keyword.word());
            return;
        }
        var word = text.substring(start, i);
        add(Token.IDENT, start, i, truncate(isPlain ? word : Ascii.lower(word)));
    }

    private String truncate(String name) {
        if (name.length() * 3 <= MAX_NAME_BYTES) {
            return name;
        }
        var bytes = name.getBytes(StandardCharsets.UTF_8);
        if (bytes.length <= MAX_NAME_BYTES) {
            return name;
        }
        var size = MAX_NAME_BYTES;
        while ((bytes[size] & 0xC0) == 0x80) {
            size--;
        }
        var kept = new String(bytes, 0, size, StandardCharsets.UTF_8);
        var words = "identifier \"" + name + "\" will be truncated to \"" + kept + "\"";
        var notice = new SqlException(SqlState.NAME_TOO_LONG, words);
        tokens.notices.add(new Notice(Notice.Severity.NOTICE, notice));
        return kept;
    }

    private int digits(int from) {
        var i = from;
        while (i < length && is(text.charAt(i), DIGIT)) {
            i++;
        }
        return i;
    }

    private int separatedDigits(int from) {
        var end = digits(from);
        return end < length && text.charAt(end) == '_'
                ? NumberSpelling.endOfDigits(text, from, 10)
                : end;
    }

    /// Reads a hexadecimal, octal or binary integer. The token has its decimal digits.
    private void prefixedInteger(int radix) {
        var start = at;
        var end = NumberSpelling.endOfDigits(text, start + 2, radix);
        if (end == start + 2) {
            end += text.startsWith("_", end) ? 1 : 0;
            if (end == length || !isInWord(text.charAt(end))) {
                var name = radix == 16 ? "hexadecimal" : radix == 8 ? "octal" : "binary";
                throw strings.error("invalid " + name + " integer", start, end);
            }
        }
        if (end < length && isInWord(text.charAt(end))) {
            refuseWord("trailing junk after numeric literal", start, start + 1);
        }
        var value = Objects.requireNonNull(NumberSpelling.toDecimal(text.substring(start, end)));
        add(isInt(value) ? Token.ICONST : Token.FCONST, start, end, value);
    }

    private void number() {
        var start = at;
        var radix = NumberSpelling.radix(text, start);
        if (radix != 10) {
            prefixedInteger(radix);
            return;
        }
        var end = separatedDigits(start);
        var isInteger = true;
        if (end < length && text.charAt(end) == '.' && !text.startsWith("..", end)) {
            isInteger = false;
            end = separatedDigits(end + 1);
        }
        if (end < length && (text.charAt(end) | 0x20) == 'e') {
            var exponent = end + 1;
            if (exponent < length && "+-".indexOf(text.charAt(exponent)) >= 0) {
                exponent++;
                if (digits(exponent) == exponent) {
                    throw strings.error("trailing junk after numeric literal", start, exponent);
                }
            }
            if (digits(exponent) > exponent) {
                isInteger = false;
                end = separatedDigits(exponent);
            }
        }
        refuseWord("trailing junk after numeric literal", start, end);
        var value = text.substring(start, end).replace("_", "");
        add(isInteger && isInt(value) ? Token.ICONST : Token.FCONST, start, end, value);
    }

    private static boolean isInt(String digits) {
        if (digits.length() < 10) {
            return true;
        }
        var value = 0L;
        for (var i = 0; i < digits.length() && value <= Integer.MAX_VALUE; i++) {
            value = value * 10 + digits.charAt(i) - '0';
        }
        return value <= Integer.MAX_VALUE;
    }

    private void refuseWord(String message, int start, int end) {
        if (end < length && is(text.charAt(end), LETTER)) {
            var i = end;
            while (i < length && isInWord(text.charAt(i))) {
                i++;
            }
            throw strings.error(message, start, i);
        }
    }

    /// `$1`, `$$…$$`, `$tag$…$tag$`, or a lone `$`.
    private void dollar() {
        var start = at;
        if (is(peek(1), DIGIT)) {
            var end = digits(start + 1);
            refuseWord("trailing junk after parameter", start, end);
            add(Token.PARAM, start, end, text.substring(start + 1, end));
            return;
        }
        var close = start + 1;
        while (close < length && is(text.charAt(close), LETTER | DIGIT)) {
            close++;
        }
        if (close >= length || text.charAt(close) != '$') {
            add(Token.OTHER, start, start + 1, "$");
            return;
        }
        var tag = text.substring(start, close + 1);
        var end = text.indexOf(tag, close + 1);
        if (end < 0) {
            throw strings.error("unterminated dollar-quoted string", start, length);
        }
        add(Token.SCONST, start, end + tag.length(), text.substring(close + 1, end));
    }

    private void operator() {
        var start = at;
        var end = start < signsEnd ? start + 1 : operatorEnd(start);
        if (end == start + 1) {
            var token = Keywords.sign(text.charAt(start));
            var isNamed = token != Token.OTHER;
            add(
                    isNamed ? token : Token.OP,
                    start,
                    end,
                    isNamed ? token.word() : text.substring(start, end));
            return;
        }
        if (end - start > MAX_NAME_BYTES) {
            throw strings.error("operator too long", start, end);
        }
        var value = text.substring(start, end);
        switch (value) {
            case "=>" -> add(Token.EQUALS_GREATER, start, end, value);
            case "<=" -> add(Token.LESS_EQUALS, start, end, value);
            case ">=" -> add(Token.GREATER_EQUALS, start, end, value);
            case "<>", "!=" -> add(Token.NOT_EQUALS, start, end, "<>");
            default -> add(Token.OP, start, end, value);
        }
    }

    /// Returns the end of an operator: the longest run of operator characters before any comment. A
    /// trailing `+` or `-` belongs to it only if it also has a character that no operator of
    /// standard SQL has.
    private int operatorEnd(int start) {
        var end = start + 1;
        var hasSpecial = "~!@#^&|`?%".indexOf(text.charAt(start)) >= 0;
        while (end < length && is(text.charAt(end), OPERATOR)) {
            if (text.startsWith("/*", end) || text.startsWith("--", end)) {
                break;
            }
            end++;
        }
        var runEnd = end;
        for (var i = start + 1; i < end - 1 && !hasSpecial; i++) {
            hasSpecial = "~!@#^&|`?%".indexOf(text.charAt(i)) >= 0;
        }
        while (!hasSpecial && end > start + 1 && "+-".indexOf(text.charAt(end - 1)) >= 0) {
            end--;
        }
        if (end == start + 1) {
            signsEnd = runEnd;
        }
        return end;
    }

    private void sign(char c) {
        var next = peek(1);
        if (c == ':' && next == ':') {
            add(Token.TYPECAST, at, at + 2, "::");
        } else if (c == ':' && next == '=') {
            add(Token.COLON_EQUALS, at, at + 2, ":=");
        } else if (c == '.' && next == '.') {
            add(Token.DOT_DOT, at, at + 2, "..");
        } else {
            var token = Keywords.sign(c);
            add(token, at, at + 1, token == Token.OTHER ? String.valueOf(c) : token.word());
        }
    }
}
