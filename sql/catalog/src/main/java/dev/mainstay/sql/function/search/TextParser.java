package dev.mainstay.sql.function.search;

import static dev.mainstay.sql.function.search.WordCharacters.isLetter;
import static dev.mainstay.sql.function.search.WordCharacters.isLetterOrDigit;
import static dev.mainstay.sql.function.search.WordCharacters.isMark;
import static dev.mainstay.sql.type.Ascii.isDigit;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.kind.TokenType;
import dev.mainstay.sql.type.Ascii;
import java.util.ArrayDeque;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Splits a text into tokens, as PostgreSQL's parser `default` does. A URL and a hyphenated word
/// come first as a whole, and then in their parts.
///
/// The first character selects the possible types, which are tried in a fixed order: the first type
/// that fits wins, even if another would give a longer token. Stored vectors depend on these rules.
final class TextParser {

    /// A token, with the index after its last character.
    record Token(TokenType type, int start, int end) {}

    private final String original;

    /// The text that is scanned, which has each character at the index of [#original].
    private final String text;

    private final AddressScanner addresses;
    private final MarkupScanner markup;

    /// The path of the last URL, which follows its host.
    private final ArrayDeque<Token> pending = new ArrayDeque<>();

    private int at;
    private boolean isInHyphenatedWord;

    /// @param isAscii true under LC_CTYPE "C", where every character outside ASCII is a letter
    TextParser(String original, boolean isAscii) {
        this.original = original;
        this.text = isAscii ? withLetters(original) : original;
        this.addresses = new AddressScanner(text);
        this.markup = new MarkupScanner(text);
    }

    private static String withLetters(String text) {
        var characters = text.toCharArray();
        for (int i = 0; i < characters.length; i++) {
            characters[i] = characters[i] < 0x80 ? characters[i] : 'é';
        }
        return new String(characters);
    }

    /// Returns the next token, or null at the end.
    @Nullable Token next() {
        Interrupts.check();
        if (!pending.isEmpty()) {
            return pending.remove();
        }
        if (at == text.length()) {
            return null;
        }
        var token = isInHyphenatedWord ? hyphenatedPart() : null;
        isInHyphenatedWord = token != null;
        if (token == null) {
            token = scan();
        }
        switch (token.type) {
            case ASCIIHWORD, HWORD, NUMHWORD -> isInHyphenatedWord = true;
            case URL -> {
                int slash = text.indexOf('/', at);
                pending.add(new Token(TokenType.HOST, at, slash));
                pending.add(new Token(TokenType.URL_PATH, slash, token.end));
                at = token.end;
            }
            default -> at = token.end;
        }
        return token;
    }

    String text(Token token) {
        return original.substring(token.start, token.end);
    }

    private Token scan() {
        int c = peek(at);
        Token token;
        if (c == '<') {
            token = token(TokenType.TAG, markup.tag(at));
        } else if (markup.isInScript()) {
            token = null;
        } else if (isLetter(c)) {
            token = word();
        } else if (isDigit(c)) {
            token = unsigned();
        } else {
            token =
                    switch (c) {
                        case '-', '+' -> isDigit(peek(at + 1)) ? signed() : null;
                        case '&' -> token(TokenType.ENTITY, markup.entity(at));
                        case '~', '/', '.' -> token(TokenType.FILE, addresses.path(at));
                        default -> null;
                    };
        }
        return token == null ? blank() : token;
    }

    private Token blank() {
        int end =
                skip(
                        at + Character.charCount(peek(at)),
                        c ->
                                c != '<'
                                        && (markup.isInScript()
                                                || !(isLetterOrDigit(c)
                                                        || c == '-'
                                                        || c == '+'
                                                        || c == '&'
                                                        || c == '/')));
        return new Token(TokenType.BLANK, at, end);
    }

    private Token word() {
        int end = skip(at, Ascii::isLetter);
        var token = end == at ? null : addresses.hostOrEmail(at);
        if (token != null) {
            return token;
        }
        if (text.startsWith("://", end) && end > at) {
            return new Token(TokenType.PROTOCOL, at, end + 3);
        }
        return wordOrCompound();
    }

    /// Reads letters and digits, and what may follow them in an address, a path or a hyphenated
    /// word.
    private Token wordOrCompound() {
        int end = skip(at, TextParser::isInWord);
        var type = classify(end, TokenType.ASCIIWORD, TokenType.WORD, TokenType.NUMWORD);
        Token token = null;
        if (peek(end) == '-') {
            token = hyphenated(end);
        } else if (type == TokenType.NUMWORD && peek(end) == '@') {
            token = token(TokenType.EMAIL, addresses.email(end));
        } else if (type != TokenType.WORD) {
            token = token(TokenType.FILE, addresses.pathAfterName(end));
        }
        return token == null ? new Token(type, at, end) : token;
    }

    private @Nullable Token hyphenated(int firstHyphen) {
        int end = firstHyphen;
        while (peek(end) == '-' && isPart(end + 1)) {
            Interrupts.check();
            end = skip(end + 1, TextParser::isInWord);
        }
        return end == firstHyphen
                ? null
                : new Token(
                        classify(end, TokenType.ASCIIHWORD, TokenType.HWORD, TokenType.NUMHWORD),
                        at,
                        end);
    }

    /// Returns true at a part of a hyphenated word, which is a word but not a number.
    private boolean isPart(int start) {
        return isLetterOrDigit(peek(start)) && isInWord(peek(skip(start, Ascii::isDigit)));
    }

    private @Nullable Token hyphenatedPart() {
        if (peek(at) == '-') {
            return isInWord(peek(at + 1)) ? new Token(TokenType.BLANK, at, at + 1) : null;
        }
        if (!isPart(at)) {
            return null;
        }
        int end = skip(at, TextParser::isInWord);
        return new Token(
                classify(
                        end,
                        TokenType.HWORD_ASCIIPART,
                        TokenType.HWORD_PART,
                        TokenType.HWORD_NUMPART),
                at,
                end);
    }

    /// Chooses a type by the characters of the token that ends at `end`.
    private TokenType classify(int end, TokenType ascii, TokenType letters, TokenType withDigits) {
        var type = ascii;
        for (int i = at; i < end; i++) {
            if (isDigit(text.charAt(i))) {
                return withDigits;
            }
            type = text.charAt(i) < 0x80 ? type : letters;
        }
        return type;
    }

    private Token unsigned() {
        int end = skip(at, Ascii::isDigit);
        var token = token(TokenType.SFLOAT, addresses.exponent(end));
        if (token == null) {
            token = addresses.hostOrEmail(at);
        }
        if (token == null && isInWord(peek(end))) {
            token = wordOrCompound();
        }
        if (token == null && peek(end) == '/') {
            token = token(TokenType.FILE, addresses.pathAfterName(end));
        }
        return token == null ? number(TokenType.UINT, end) : token;
    }

    /// Reads a number with a sign. The sign before a version is a blank.
    private Token signed() {
        var token = number(TokenType.INT, skip(at + 1, Ascii::isDigit));
        return token.type == TokenType.VERSION ? new Token(TokenType.BLANK, at, at + 1) : token;
    }

    /// Reads the fractions and the exponent that follow the digits of an integer.
    private Token number(TokenType integer, int digitsEnd) {
        int end = digitsEnd;
        int dots = 0;
        for (; peek(end) == '.' && isDigit(peek(end + 1)); dots++) {
            end = skip(end + 1, Ascii::isDigit);
        }
        if (dots > 1) {
            return new Token(TokenType.VERSION, at, end);
        }
        var token = token(TokenType.SFLOAT, addresses.exponent(end));
        return token == null ? new Token(dots == 0 ? integer : TokenType.FLOAT, at, end) : token;
    }

    private static boolean isInWord(int c) {
        return isLetterOrDigit(c) || isMark(c);
    }

    /// Returns a token from the current position, or null if `end` is negative.
    private @Nullable Token token(TokenType type, int end) {
        return end < 0 ? null : new Token(type, at, end);
    }

    private int peek(int index) {
        return WordCharacters.at(text, index);
    }

    private int skip(int start, IntPredicate isSkipped) {
        return WordCharacters.skip(text, start, isSkipped);
    }
}
