package dev.mainstay.sql.type.time;

import static dev.mainstay.sql.type.Ascii.isDigit;
import static dev.mainstay.sql.type.Ascii.isLetter;

import dev.mainstay.sql.type.Ascii;
import org.jspecify.annotations.Nullable;

/// A text split into fields that look like a number, a date, a time and so on. Letters are lower
/// case, blanks and other punctuation are gone.
final class DateTimeTokens {

    enum Kind {
        NUMBER,
        /// Letters only.
        STRING,
        /// A field with date separators, which may also be the name of a time zone.
        DATE,
        /// A field with colons.
        TIME,
        /// A sign and digits.
        ZONE,
        /// A sign and letters.
        SIGNED
    }

    private static final int COUNT_MAX = 25;
    private static final int LENGTH_MAX = 128 + COUNT_MAX;

    private final String text;
    private int at;
    private int length;
    private int count;
    private final @Nullable String[] fields = new @Nullable String[COUNT_MAX];
    private final Kind[] kinds = new Kind[COUNT_MAX];

    private DateTimeTokens(String text) {
        this.text = text;
    }

    static DateTimeTokens of(String text) {
        var fields = new DateTimeTokens(text);
        fields.split();
        return fields;
    }

    int count() {
        return count;
    }

    String get(int index) {
        return String.valueOf(fields[index]);
    }

    Kind kind(int index) {
        return kinds[index];
    }

    private void split() {
        while (at < text.length()) {
            char c = text.charAt(at);
            if (Ascii.isSpace(c)) {
                at++;
                continue;
            }
            if (count == COUNT_MAX) {
                throw DateTimeParseError.format();
            }
            if (isDigit(c)) {
                int from = at;
                add(digits(), from);
            } else if (c == '.') {
                int from = at++;
                skipDigits();
                add(Kind.NUMBER, from);
            } else if (isLetter(c)) {
                int from = at;
                add(letters(), from);
            } else if (c == '+' || c == '-') {
                signed(c);
            } else if (c > ' ' && c < 127) {
                at++;
            } else {
                throw DateTimeParseError.format();
            }
        }
    }

    private void add(Kind kind, int from) {
        add(kind, text.substring(from, at));
    }

    private void add(Kind kind, String field) {
        length += field.length() + 1;
        if (length > LENGTH_MAX) {
            throw DateTimeParseError.format();
        }
        kinds[count] = kind;
        fields[count++] = kind == Kind.NUMBER || kind == Kind.TIME ? field : Ascii.lower(field);
    }

    private char peek() {
        return at < text.length() ? text.charAt(at) : '\0';
    }

    private void skipDigits() {
        while (isDigit(peek())) {
            at++;
        }
    }

    private Kind digits() {
        skipDigits();
        char delimiter = peek();
        if (delimiter == ':') {
            at++;
            while (isDigit(peek()) || peek() == ':' || peek() == '.') {
                at++;
            }
            return Kind.TIME;
        }
        if (delimiter != '-' && delimiter != '/' && delimiter != '.') {
            return Kind.NUMBER;
        }
        at++;
        if (!isDigit(peek())) {
            while (isDigit(peek()) || isLetter(peek()) || peek() == delimiter) {
                at++;
            }
            return Kind.DATE;
        }
        skipDigits();
        if (peek() != delimiter) {
            return delimiter == '.' ? Kind.NUMBER : Kind.DATE;
        }
        while (isDigit(peek()) || peek() == delimiter) {
            at++;
        }
        return Kind.DATE;
    }

    private Kind letters() {
        int from = at;
        while (isLetter(peek())) {
            at++;
        }
        char c = peek();
        boolean isDate = c == '-' || c == '/' || c == '.';
        if (c == '+' || isDigit(c)) {
            isDate = DateTimeKeywords.ofDate(Ascii.lower(text.substring(from, at))) == null;
        }
        if (!isDate) {
            return Kind.STRING;
        }
        while (isDigit(c) || isLetter(c) || (c != '\0' && "+-/_.:".indexOf(c) >= 0)) {
            at++;
            c = peek();
        }
        return Kind.DATE;
    }

    private void signed(char sign) {
        at++;
        while (Ascii.isSpace(peek())) {
            at++;
        }
        int from = at;
        if (isDigit(peek())) {
            char c = peek();
            while (isDigit(c) || c == ':' || c == '.' || c == '-') {
                at++;
                c = peek();
            }
            add(Kind.ZONE, sign + text.substring(from, at));
        } else if (isLetter(peek())) {
            while (isLetter(peek())) {
                at++;
            }
            add(Kind.SIGNED, sign + text.substring(from, at));
        } else {
            throw DateTimeParseError.format();
        }
    }
}
