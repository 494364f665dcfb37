package dev.mainstay.sql.function.search;

import static dev.mainstay.sql.function.search.WordCharacters.isSpace;

import dev.mainstay.sql.type.Ascii;
import java.util.function.IntPredicate;

/// Recognizes the tags and entities of XML and HTML for [TextParser]. A method that returns an
/// index returns the end of what it has found, or -1.
final class MarkupScanner {

    private final String text;
    private boolean isInScript;
    private boolean mayHaveCommentEnd = true;

    MarkupScanner(String text) {
        this.text = text;
    }

    /// Returns true inside the elements `script` and `style`, whose text counts as blank.
    boolean isInScript() {
        return isInScript;
    }

    int entity(int start) {
        int first = start + 1;
        IntPredicate isInside = MarkupScanner::isInName;
        if (peek(first) == '#') {
            boolean isHex = peek(first + 1) == 'x' || peek(first + 1) == 'X';
            first += isHex ? 2 : 1;
            isInside = c -> c < 0x80 && Character.digit(c, isHex ? 16 : 10) >= 0;
        } else if (!isNameStart(peek(first))) {
            return -1;
        }
        int end = WordCharacters.skip(text, first, isInside);
        return end > first && peek(end) == ';' ? end + 1 : -1;
    }

    int tag(int start) {
        if (text.startsWith("<!--", start)) {
            int end = mayHaveCommentEnd ? text.indexOf("-->", start + 4) : -1;
            mayHaveCommentEnd = end >= 0;
            return end < 0 ? -1 : end + 3;
        }
        if (text.startsWith("<!D", start)
                || text.startsWith("<!d", start)
                || text.startsWith("<?x", start)) {
            return attributes(start + 3);
        }
        boolean isClosing = peek(start + 1) == '/' && Ascii.isLetter(peek(start + 2));
        if (!isClosing && !isNameStart(peek(start + 1))) {
            return -1;
        }
        int nameStart = start + (isClosing ? 2 : 1);
        int nameEnd = WordCharacters.skip(text, nameStart, MarkupScanner::isInName);
        if (peek(nameEnd) != '>' && !isSpace(peek(nameEnd))) {
            return text.startsWith("/>", nameEnd) ? nameEnd + 2 : -1;
        }
        var name = Ascii.lower(text.substring(nameStart, nameEnd));
        if (name.equals("script") || name.equals("style")) {
            isInScript = !isClosing;
        }
        return attributes(nameEnd);
    }

    private int attributes(int start) {
        int at = start;
        while (true) {
            at =
                    WordCharacters.skip(
                            text,
                            at,
                            c ->
                                    WordCharacters.isAsciiLetterOrDigit(c)
                                            || isSpace(c)
                                            || "=-_#/:.&?%~".indexOf(c) >= 0);
            int quote = peek(at++);
            if (quote != '"' && quote != '\'') {
                return quote == '>' ? at : -1;
            }
            while (at < text.length() && text.charAt(at) != quote) {
                at += text.charAt(at) == '\\' ? 2 : 1;
            }
            at++;
        }
    }

    private static boolean isNameStart(int c) {
        return Ascii.isLetter(c) || c == ':' || c == '_';
    }

    private static boolean isInName(int c) {
        return WordCharacters.isLetterOrDigit(c) || ":_.-".indexOf(c) >= 0;
    }

    private int peek(int index) {
        return WordCharacters.at(text, index);
    }
}
