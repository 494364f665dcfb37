package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.function.regex.RegexNode.Edge;
import org.jspecify.annotations.Nullable;

/// Parses the escapes of an advanced expression: a backslash followed by a letter or a digit.
final class RegexEscapes {

    private final String pattern;
    private int at;

    /// @param start the index after the backslash
    RegexEscapes(String pattern, int start) {
        this.pattern = pattern;
        this.at = start;
    }

    int end() {
        return at;
    }

    static @Nullable CharSet set(char c, boolean isAscii) {
        var set =
                switch (c) {
                    case 'd', 'D' -> CharClass.DIGIT;
                    case 's', 'S' -> CharClass.SPACE;
                    case 'w', 'W' -> CharClass.WORD;
                    default -> null;
                };
        if (set == null) {
            return null;
        }
        var known = isAscii ? set.inAscii() : set;
        return Character.isUpperCase(c) ? known.not() : known;
    }

    static @Nullable Edge edge(char c) {
        return switch (c) {
            case 'A' -> Edge.TEXT_START;
            case 'Z' -> Edge.TEXT_END;
            case 'm' -> Edge.WORD_START;
            case 'M' -> Edge.WORD_END;
            case 'y' -> Edge.WORD_EDGE;
            case 'Y' -> Edge.NO_WORD_EDGE;
            default -> null;
        };
    }

    /// Reads an escape that stands for one character, and returns that character.
    int character() {
        char c = pattern.charAt(at++);
        return switch (c) {
            case 'a' -> 0x07;
            case 'b' -> '\b';
            case 'B' -> '\\';
            case 'c' -> control();
            case 'e' -> 0x1B;
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'v' -> 0x0B;
            case 'u' -> digits(16, 4, 4);
            case 'U' -> digits(16, 8, 8);
            case 'x' -> digits(16, 1, 255);
            case '0', '1', '2', '3', '4', '5', '6', '7' -> {
                at--;
                yield digits(8, 1, 3);
            }
            default -> throw RegexErrors.escape();
        };
    }

    private int control() {
        if (at == pattern.length()) {
            throw RegexErrors.escape();
        }
        return pattern.charAt(at++) & 0x1F;
    }

    private int digits(int base, int least, int most) {
        long value = 0;
        int count = 0;
        while (count < most && at < pattern.length()) {
            char c = pattern.charAt(at);
            int digit = c < 0x80 ? Character.digit(c, base) : -1;
            if (digit < 0) {
                break;
            }
            value = value * base + digit;
            if (value > Character.MAX_CODE_POINT) {
                throw RegexErrors.escape();
            }
            at++;
            count++;
        }
        if (count < least) {
            throw RegexErrors.escape();
        }
        return (int) value;
    }
}
