package dev.mainstay.sql.function.search;

import static dev.mainstay.sql.function.search.WordCharacters.isAsciiLetterOrDigit;
import static dev.mainstay.sql.type.Ascii.isDigit;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.kind.TokenType;
import dev.mainstay.sql.type.Ascii;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Recognizes hosts, URLs, e-mail addresses and file paths for [TextParser]. A method that returns
/// an index returns the end of what it has found, or -1.
///
/// The scanner remembers how far a failed search went, because a search from a later start would
/// fail at the same place. Otherwise a text such as `a_a_a_…` would take quadratic time.
final class AddressScanner {

    private final String text;
    private int noHostBefore;
    private int noPathBefore;

    /// The `@` signs before `chainEnd` that a host follows.
    private final BitSet beforeHost = new BitSet();

    private int chainEnd;

    /// A sequence of labels.
    ///
    /// @param hostEnd the end of the last label that can be a top-level domain, or -1
    private record Labels(int end, int hostEnd) {}

    AddressScanner(String text) {
        this.text = text;
    }

    /// Returns the host, URL or e-mail address that begins with an ASCII letter or digit, or null.
    TextParser.@Nullable Token hostOrEmail(int start) {
        if (start < noHostBefore) {
            return null;
        }
        var labels = labels(start);
        int end = peek(labels.end) == '@' ? email(labels.end) : -1;
        if (end >= 0) {
            return new TextParser.Token(TokenType.EMAIL, start, end);
        }
        if (labels.hostEnd < 0) {
            noHostBefore = labels.end;
            return null;
        }
        end = port(labels.hostEnd);
        if (peek(end) == '/' && isInUrl(peek(end + 1))) {
            return new TextParser.Token(
                    TokenType.URL, start, WordCharacters.skip(text, end, AddressScanner::isInUrl));
        }
        return new TextParser.Token(TokenType.HOST, start, end);
    }

    /// Reads the host after the `@` at `sign`. The host must not itself begin an e-mail address.
    int email(int sign) {
        if (sign >= chainEnd) {
            readChain(sign);
        }
        return beforeHost.get(sign) ? port(labels(sign + 1).hostEnd) : -1;
    }

    /// Reads hosts that are joined by `@`. The last host counts, so the one before it begins an
    /// address and does not count, and so on.
    private void readChain(int firstSign) {
        var signs = new CheckedList<Integer>();
        chainEnd = firstSign;
        while (peek(chainEnd) == '@' && isAsciiLetterOrDigit(peek(chainEnd + 1))) {
            int start = chainEnd + 1;
            int digitsEnd = WordCharacters.skip(text, start, Ascii::isDigit);
            var labels = labels(start);
            if (labels.hostEnd < 0 || (digitsEnd > start && exponent(digitsEnd) >= 0)) {
                break;
            }
            signs.add(chainEnd);
            chainEnd = labels.end;
        }
        for (int i = signs.size() - 1; i >= 0; i -= 2) {
            beforeHost.set(signs.get(i));
        }
    }

    /// Reads the exponent of a number, such as `e-5`.
    int exponent(int start) {
        int digits = peek(start + 1) == '+' || peek(start + 1) == '-' ? start + 2 : start + 1;
        boolean isExponent = (peek(start) == 'e' || peek(start) == 'E') && isDigit(peek(digits));
        return isExponent ? WordCharacters.skip(text, digits, Ascii::isDigit) : -1;
    }

    private Labels labels(int start) {
        int hostEnd = -1;
        int end = WordCharacters.skip(text, start, WordCharacters::isAsciiLetterOrDigit);
        while (".-_".indexOf(peek(end)) >= 0 && isAsciiLetterOrDigit(peek(end + 1))) {
            int separator = end;
            int lettersEnd = WordCharacters.skip(text, end + 1, Ascii::isLetter);
            end = WordCharacters.skip(text, lettersEnd, WordCharacters::isAsciiLetterOrDigit);
            if (peek(separator) == '.' && end == lettersEnd && end - separator > 2) {
                hostEnd = end;
            }
        }
        return new Labels(end, hostEnd);
    }

    private int port(int hostEnd) {
        return peek(hostEnd) == ':' && isDigit(peek(hostEnd + 1))
                ? WordCharacters.skip(text, hostEnd + 1, Ascii::isDigit)
                : hostEnd;
    }

    private static boolean isInUrl(int c) {
        return c > ' ' && c < 0x7F && "\"<>\\^`{|}".indexOf(c) < 0;
    }

    /// Reads the rest of a path whose first name ends at `nameEnd`.
    int pathAfterName(int nameEnd) {
        int end = nameEnd;
        while (peek(end) == '.' && isNameStart(peek(end + 1))) {
            end = name(end + 1);
        }
        int rest = peek(end) == '/' ? path(end) : -1;
        return rest >= 0 ? rest : end > nameEnd ? end : -1;
    }

    /// Reads a path that begins with `/`, `~` or a dot.
    int path(int start) {
        if (start < noPathBefore) {
            return -1;
        }
        int end = -1;
        int at = peek(start) == '/' ? start + 1 : start;
        while (true) {
            Interrupts.check();
            int next = at;
            if (text.startsWith("..", at)) {
                next += 2;
                end =
                        next == text.length()
                                        || peek(next) == '/'
                                        || WordCharacters.isSpace(peek(next))
                                ? next
                                : end;
            } else {
                // A path may contain a hidden file, but not begin with one.
                next += peek(at) == '~' || peek(at) == '.' ? 1 : 0;
                if (isNameStart(peek(next)) && !(at == start && peek(at) == '.')) {
                    next = name(next);
                    while (peek(next) == '.' && isNameStart(peek(next + 1))) {
                        next = name(next + 1);
                    }
                    end = next;
                }
            }
            if (next == at || peek(next) != '/') {
                noPathBefore = end < 0 ? at : noPathBefore;
                return end;
            }
            at = next + 1;
        }
    }

    private static boolean isNameStart(int c) {
        return isAsciiLetterOrDigit(c) || c == '_';
    }

    private int name(int start) {
        return WordCharacters.skip(text, start, c -> isNameStart(c) || c == '-');
    }

    private int peek(int index) {
        return WordCharacters.at(text, index);
    }
}
