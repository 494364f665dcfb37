package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Texts;

/// Converts case character by character, so `ß` is unchanged, as in PostgreSQL.
public final class CaseFunctions {

    private CaseFunctions() {}

    public static void register(Builtins builtins) {
        builtins.one("upper", (_, a) -> upper(text(a)))
                .one("lower", (_, a) -> lower(text(a)))
                .one("initcap", (_, a) -> capitalize(text(a)));
    }

    static String upper(String text) {
        return Texts.mapped(text, Character::toUpperCase);
    }

    public static String lower(String text) {
        return Texts.mapped(text, Character::toLowerCase);
    }

    private static String capitalize(String text) {
        var result = new StringBuilder(text.length());
        boolean isInWord = false;
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            result.appendCodePoint(isInWord ? Character.toLowerCase(c) : Character.toUpperCase(c));
            isInWord = Character.isLetterOrDigit(c);
            i += Character.charCount(c);
        }
        return result.toString();
    }
}
