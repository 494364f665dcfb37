package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/// Reads the spellings of numbers that PostgreSQL 16 introduced: the prefixes `0x`, `0o` and `0b`,
/// and underscores between digits.
public final class NumberSpelling {

    /// No numeric has more bits. The limit also bounds the time that a conversion takes.
    private static final int MAX_BITS = 435_412;

    private NumberSpelling() {}

    /// Returns the radix of the number that begins at `at`.
    public static int radix(String text, int at) {
        if (at + 1 >= text.length() || text.charAt(at) != '0') {
            return 10;
        }
        return switch (text.charAt(at + 1)) {
            case 'x', 'X' -> 16;
            case 'o', 'O' -> 8;
            case 'b', 'B' -> 2;
            default -> 10;
        };
    }

    /// Returns the end of the digits that begin at `from`. One underscore may stand between two
    /// digits, and also between a prefix and the first digit.
    public static int endOfDigits(String text, int from, int radix) {
        int end = from;
        while (true) {
            boolean isSeparated =
                    (end > from || radix != 10) && end < text.length() && text.charAt(end) == '_';
            int next = isSeparated ? end + 1 : end;
            if (!isDigit(text, next, radix)) {
                return end;
            }
            end = next + 1;
        }
    }

    private static boolean isDigit(String text, int at, int radix) {
        return at >= 0
                && at < text.length()
                && text.charAt(at) < 0x80
                && Character.digit(text.charAt(at), radix) >= 0;
    }

    /// Returns the number in decimal digits without underscores, or null if the text uses neither
    /// spelling or misuses one. The caller checks the rest of a decimal number's syntax.
    public static @Nullable String toDecimal(String text) {
        var word = Ascii.trim(text);
        int first = word.startsWith("-") || word.startsWith("+") ? 1 : 0;
        int radix = radix(word, first);
        if (radix == 10) {
            return withoutUnderscores(word);
        }
        int end = endOfDigits(word, first + 2, radix);
        if (end == first + 2 || end < word.length()) {
            return null;
        }
        var digits = word.substring(first + 2).replace("_", "").replaceFirst("^0+(?=.)", "");
        if ((digits.length() - 1L) * Integer.numberOfTrailingZeros(radix) > MAX_BITS) {
            throw new SqlException(
                    SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value overflows numeric format");
        }
        return word.substring(0, first) + new BigInteger(digits, radix);
    }

    private static @Nullable String withoutUnderscores(String word) {
        int first = word.indexOf('_');
        for (int at = first; at >= 0; at = word.indexOf('_', at + 1)) {
            if (!isDigit(word, at - 1, 10) || !isDigit(word, at + 1, 10)) {
                return null;
            }
        }
        return first < 0 ? null : word.replace("_", "");
    }
}
