package dev.mainstay.sql.function.regex;

import org.jspecify.annotations.Nullable;

/// The named character classes, such as `[:alpha:]` and `\w`.
final class CharClass {

    static final CharSet DIGIT = CharSet.of(c -> c >= '0' && c <= '9');
    static final CharSet SPACE = CharSet.of(CharClass::isSpace);
    static final CharSet WORD = CharSet.of(CharClass::isWord);

    private CharClass() {}

    static boolean isWord(int c) {
        return c < 0x80
                ? (c >= 'a' && c <= 'z')
                        || (c >= 'A' && c <= 'Z')
                        || (c >= '0' && c <= '9')
                        || c == '_'
                : Character.isLetterOrDigit(c);
    }

    private static boolean isSpace(int c) {
        return c == ' ' || (c >= '\t' && c <= '\r') || (c >= 0x80 && Character.isWhitespace(c));
    }

    private static boolean isGraphic(int c) {
        return c >= 0x80
                ? Character.isDefined(c) && !Character.isISOControl(c) && !isSpace(c)
                : c > ' ' && c < 0x7F;
    }

    /// Returns a class, or null if there is none of this name. As in PostgreSQL, `cntrl` is the
    /// same in all locales.
    static @Nullable CharSet named(String name, boolean isAscii) {
        var found = named(name);
        return found != null && isAscii && !name.equals("cntrl") ? found.inAscii() : found;
    }

    private static @Nullable CharSet named(String name) {
        return switch (name) {
            case "alpha" -> CharSet.of(Character::isLetter);
            case "alnum" -> CharSet.of(c -> c != '_' && isWord(c));
            case "digit" -> DIGIT;
            case "space" -> SPACE;
            case "word" -> WORD;
            case "upper" -> CharSet.of(Character::isUpperCase);
            case "lower" -> CharSet.of(Character::isLowerCase);
            case "punct" -> CharSet.of(c -> isGraphic(c) && (c == '_' || !isWord(c)));
            case "blank" -> CharSet.of(c -> c == ' ' || c == '\t');
            case "cntrl" -> CharSet.of(Character::isISOControl);
            case "graph" -> CharSet.of(CharClass::isGraphic);
            case "print" -> CharSet.of(c -> c == ' ' || isGraphic(c));
            case "xdigit" -> CharSet.of(c -> c < 0x80 && Character.digit(c, 16) >= 0);
            case "ascii" -> CharSet.of(c -> c < 0x80);
            default -> null;
        };
    }
}
