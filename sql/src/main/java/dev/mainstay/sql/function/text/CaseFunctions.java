package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.function.Builtins;
import java.util.function.IntUnaryOperator;

/// Converts case character by character, so `ß` is unchanged, as in PostgreSQL.
public final class CaseFunctions {

    private CaseFunctions() {}

    public static void register(Builtins builtins) {
        builtins.one("upper", (_, a) -> upper(text(a)))
                .one("lower", (_, a) -> lower(text(a)))
                .one("initcap", (_, a) -> capitalize(text(a)));
    }

    static String upper(String text) {
        return map(text, Character::toUpperCase);
    }

    public static String lower(String text) {
        return map(text, Character::toLowerCase);
    }

    private static String map(String text, IntUnaryOperator change) {
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            if (change.applyAsInt(c) != c) {
                return mapFrom(text, i, change);
            }
            i += Character.charCount(c);
        }
        return text;
    }

    private static String mapFrom(String text, int start, IntUnaryOperator change) {
        var result = new StringBuilder(text.length()).append(text, 0, start);
        for (int i = start; i < text.length(); ) {
            int c = text.codePointAt(i);
            result.appendCodePoint(change.applyAsInt(c));
            i += Character.charCount(c);
        }
        return result.toString();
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
