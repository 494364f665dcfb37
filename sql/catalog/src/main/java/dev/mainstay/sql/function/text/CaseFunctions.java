package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Texts;

/// Converts case character by character, so `ß` is unchanged, as in PostgreSQL. Under LC_CTYPE "C"
/// only the characters of ASCII are letters.
public final class CaseFunctions {

    private CaseFunctions() {}

    public static void register(Builtins builtins) {
        builtins.one("upper", (call, a) -> upper(text(a), call.isAscii()))
                .one("lower", (call, a) -> lower(text(a), call.isAscii()))
                .one("casefold", (call, a) -> lower(text(a), call.isAscii()))
                .one("initcap", (call, a) -> capitalize(text(a), call.isAscii()));
    }

    private static String upper(String text, boolean isAscii) {
        return Texts.mapped(text, isAscii ? Ascii::toUpper : Character::toUpperCase);
    }

    public static String lower(String text, boolean isAscii) {
        return isAscii ? Ascii.lower(text) : Texts.mapped(text, Character::toLowerCase);
    }

    private static String capitalize(String text, boolean isAscii) {
        var result = new StringBuilder(text.length());
        boolean isInWord = false;
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            boolean isKnown = c < 0x80 || !isAscii;
            result.appendCodePoint(
                    !isKnown ? c : isInWord ? Character.toLowerCase(c) : Character.toUpperCase(c));
            isInWord = isKnown && Character.isLetterOrDigit(c);
            i += Character.charCount(c);
        }
        return result.toString();
    }
}
