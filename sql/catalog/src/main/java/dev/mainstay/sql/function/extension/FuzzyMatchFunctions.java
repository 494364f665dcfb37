package dev.mainstay.sql.function.extension;

import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Ascii;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.commons.codec.language.DoubleMetaphone;
import org.jspecify.annotations.Nullable;

/// The functions of `fuzzystrmatch`: edit distances, Soundex, [Metaphone] and Double Metaphone.
public final class FuzzyMatchFunctions {

    private static final int CHARACTERS_MAX = 255;
    private static final int SOUNDEX_LENGTH = 4;

    /// The Soundex digit of each letter from A to Z. A letter with 0 is not written.
    private static final String SOUNDEX_DIGITS = "01230120022455012623010202";

    private static final Pattern OUTER_BLANK = Pattern.compile("^[\\x00- ]|(?<=[\\x00- ])\\z");
    private static final Pattern INNER_GIER = Pattern.compile("(?is)(?<=.)GIE(?=R[^ ])");

    private record Costs(int insertion, int deletion, int substitution) {
        static final Costs UNIT = new Costs(1, 1, 1);

        static Costs of(@Nullable Object[] arguments) {
            return new Costs(int4(arguments[2]), int4(arguments[3]), int4(arguments[4]));
        }
    }

    private FuzzyMatchFunctions() {}

    public static void register(Builtins builtins) {
        builtins.many("levenshtein", (_, a) -> distance(a, Costs.UNIT, -1))
                .many("levenshtein_with_costs", (_, a) -> distance(a, Costs.of(a), -1))
                .many("levenshtein_less_equal", (_, a) -> distance(a, Costs.UNIT, int4(a[2])))
                .many(
                        "levenshtein_less_equal_with_costs",
                        (_, a) -> distance(a, Costs.of(a), int4(a[5])))
                .one("soundex", (_, a) -> soundex(text(a)))
                .two("difference", (_, a, b) -> agreement(soundex(text(a)), soundex(text(b))))
                .two("metaphone", (_, a, b) -> Metaphone.of(text(a), int4(b)))
                .one("dmetaphone", (_, a) -> doubleMetaphone(text(a), false))
                .one("dmetaphone_alt", (_, a) -> doubleMetaphone(text(a), true));
    }

    /// Adapts the text where the library's rules differ from PostgreSQL's, which sees bytes, keeps
    /// outer blanks, and reads "gier" as French only at the end of a word.
    private static String doubleMetaphone(String text, boolean isAlternate) {
        var word = new String(text.getBytes(UTF_8), US_ASCII);
        word = OUTER_BLANK.matcher(word).replaceAll("?");
        word = INNER_GIER.matcher(word).replaceAll("GIA");
        var code = new DoubleMetaphone().doubleMetaphone(word, isAlternate);
        // The library writes a final J that is silent as a blank.
        return code == null ? "" : code.strip();
    }

    /// Returns the cost of editing the first argument into the second.
    ///
    /// @param limit unless it is negative, a greater cost may be returned as `limit + 1`
    private static int distance(@Nullable Object[] arguments, Costs costs, int limit) {
        var source = text(arguments[0]);
        var target = text(arguments[1]);
        int sourceLength = source.codePointCount(0, source.length());
        int targetLength = target.codePointCount(0, target.length());
        if (sourceLength == 0 || targetLength == 0) {
            return targetLength * costs.insertion + sourceLength * costs.deletion;
        }
        if (Math.max(sourceLength, targetLength) > CHARACTERS_MAX) {
            throw SqlErrors.invalidParameter(
                    "levenshtein argument exceeds maximum length of %d characters"
                            .formatted(CHARACTERS_MAX));
        }
        var from = source.codePoints().toArray();
        var row = IntStream.rangeClosed(0, sourceLength).map(i -> i * costs.deletion).toArray();
        for (int c : target.codePoints().toArray()) {
            int diagonal = row[0];
            row[0] += costs.insertion;
            for (int i = 1; i < row.length; i++) {
                int replaced = diagonal + (from[i - 1] == c ? 0 : costs.substitution);
                diagonal = row[i];
                row[i] =
                        Math.min(
                                replaced,
                                Math.min(row[i] + costs.insertion, row[i - 1] + costs.deletion));
            }
        }
        return limit >= 0 && row[sourceLength] > limit ? limit + 1 : row[sourceLength];
    }

    /// Returns the code of a text, which is empty if the text has no letter of ASCII.
    private static String soundex(String text) {
        var code = new StringBuilder();
        for (int i = 0; i < text.length() && code.length() < SOUNDEX_LENGTH; i++) {
            char c = text.charAt(i);
            if (!Ascii.isLetter(c)) {
                continue;
            }
            if (code.isEmpty()) {
                code.append((char) Ascii.toUpper(c));
            } else if (digit(c) != '0' && digit(c) != digit(text.charAt(i - 1))) {
                code.append(digit(c));
            }
        }
        return code.isEmpty() ? "" : code + "0".repeat(SOUNDEX_LENGTH - code.length());
    }

    private static char digit(char c) {
        return Ascii.isLetter(c) ? SOUNDEX_DIGITS.charAt(Ascii.toUpper(c) - 'A') : c;
    }

    /// Counts the positions at which two Soundex codes agree.
    private static int agreement(String a, String b) {
        if (a.isEmpty() || b.isEmpty()) {
            return a.equals(b) ? SOUNDEX_LENGTH : 0;
        }
        return (int)
                IntStream.range(0, SOUNDEX_LENGTH).filter(i -> a.charAt(i) == b.charAt(i)).count();
    }
}
