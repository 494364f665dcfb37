package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;

/// Parses the text form of `hstore`, such as `a=>1, "b c"=>NULL`. As in PostgreSQL 15, a syntax
/// error has the SQLSTATE XX000.
final class HstoreLiteral {

    private final String text;
    private int at;

    private HstoreLiteral(String text) {
        this.text = text;
    }

    static Hstore parse(String text) {
        return new HstoreLiteral(text).pairs();
    }

    private Hstore pairs() {
        var pairs = new Hstore.Builder();
        while (hasMore()) {
            if (text.charAt(at) == '=') {
                throw unexpected();
            }
            var key = word('=');
            at = Ascii.skipSpace(text, at);
            expect('=');
            expect('>');
            if (!hasMore()) {
                throw unexpected();
            }
            boolean isQuoted = text.charAt(at) == '"';
            var value = word(',');
            pairs.add(
                    key,
                    !isQuoted && value.length() == 4 && Ascii.lower(value).equals("null")
                            ? null
                            : value);
            if (hasMore()) {
                expect(',');
            }
        }
        return pairs.build();
    }

    /// Skips white space, and returns whether anything follows.
    private boolean hasMore() {
        at = Ascii.skipSpace(text, at);
        return at < text.length();
    }

    private void expect(char wanted) {
        if (at == text.length() || text.charAt(at) != wanted) {
            throw unexpected();
        }
        at++;
    }

    /// Reads a key or a value. Without quotes it has at least one character, and ends before white
    /// space or `end`.
    private String word(char end) {
        var word = new StringBuilder();
        if (text.charAt(at) == '"') {
            at++;
            while (at == text.length() || text.charAt(at) != '"') {
                word.append(character());
            }
            at++;
        } else {
            do {
                word.append(character());
            } while (at < text.length()
                    && text.charAt(at) != end
                    && !Ascii.isSpace(text.charAt(at)));
        }
        return word.toString();
    }

    private char character() {
        if (at < text.length() && text.charAt(at) == '\\') {
            at++;
        }
        if (at == text.length()) {
            throw unexpected();
        }
        return text.charAt(at++);
    }

    private SqlException unexpected() {
        return SqlErrors.syntax(
                at == text.length()
                        ? "syntax error in hstore: unexpected end of string"
                        : "syntax error in hstore, near \"%s\" at position %d"
                                .formatted(
                                        Character.toString(text.codePointAt(at)),
                                        Texts.byteLength(text.substring(0, at))));
    }
}
