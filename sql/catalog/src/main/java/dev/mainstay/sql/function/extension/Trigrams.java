package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.regex.RequiredTexts;
import dev.mainstay.sql.function.search.WordCharacters;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.type.LegacyCrc;
import dev.mainstay.sql.type.Texts;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// The trigrams of `pg_trgm`: every three consecutive characters of each word in lower case, with
/// two blanks before the word and one after it.
///
/// A trigram is a number of 24 bits: its three bytes if it is ASCII, else PostgreSQL's checksum of
/// its bytes. Indexes store these numbers, so they never change.
public final class Trigrams {

    private Trigrams() {}

    /// Returns a text or a pattern as LC_CTYPE "C" sees it: a character outside ASCII ends a word.
    public static String inAscii(String text) {
        return Texts.mapped(text, c -> c < 0x80 ? c : ' ');
    }

    /// Returns the distinct trigrams of a text, in ascending order.
    public static int[] of(String text) {
        return distinct(inOrder(text, new BitSet()));
    }

    /// Returns the distinct trigrams that every text has if it matches a pattern of LIKE or ILIKE.
    public static int[] requiredByLike(String pattern) {
        var text = new StringBuilder();
        for (int i = 0; i < pattern.length(); i++) {
            char c = pattern.charAt(i);
            if (c == '\\' && i + 1 < pattern.length()) {
                text.append(pattern.charAt(++i));
            } else {
                text.append(c == '%' || c == '_' || c == '\\' ? RequiredTexts.GAP : c);
            }
        }
        return of(text.toString());
    }

    /// Returns sets of trigrams. A text that matches the regular expression has all trigrams of at
    /// least one set, so an empty set means that any text may match.
    public static List<int[]> requiredByRegex(String pattern, boolean isAnyCase, boolean isAscii) {
        return RequiredTexts.of(pattern, isAnyCase ? "i" : "").stream()
                .map(text -> isAscii ? inAscii(text) : text)
                .map(text -> of(RequiredTexts.GAP + text + RequiredTexts.GAP))
                .toList();
    }

    /// Returns the trigrams in the order of the text, with repetitions. A word gets no blanks on a
    /// side where it touches a [RequiredTexts#GAP].
    ///
    /// @param wordEnds receives the index of each word's last trigram
    static int[] inOrder(String text, BitSet wordEnds) {
        NodeHeap.OF_PROCESS.need(4L * text.length(), 4);
        var trigrams = new int[text.length() + 1];
        int count = 0;
        int first = ' ';
        int second = ' ';
        for (int at = 0; at <= text.length(); ) {
            Interrupts.check();
            int c = at < text.length() ? text.codePointAt(at) : ' ';
            at += Character.charCount(c);
            boolean isInWord = WordCharacters.isLetterOrDigit(c);
            int third = isInWord ? Character.toLowerCase(c) : c == RequiredTexts.GAP ? c : ' ';
            boolean hasGap =
                    first == RequiredTexts.GAP
                            || second == RequiredTexts.GAP
                            || third == RequiredTexts.GAP;
            if (!hasGap && (isInWord || second != ' ')) {
                wordEnds.set(count, !isInWord);
                trigrams[count++] = number(first, second, third);
            }
            first = isInWord ? second : third;
            second = third;
        }
        return Arrays.copyOf(trigrams, count);
    }

    private static int number(int first, int second, int third) {
        if ((first | second | third) < 0x80) {
            return first << 16 | second << 8 | third;
        }
        var utf8 =
                new String(new int[] {first, second, third}, 0, 3).getBytes(StandardCharsets.UTF_8);
        return Integer.reverseBytes(LegacyCrc.of(utf8)) >>> 8;
    }

    /// Returns the distinct numbers in ascending order.
    static int[] distinct(int[] trigrams) {
        var sorted = trigrams.clone();
        Arrays.sort(sorted);
        int count = 0;
        for (int trigram : sorted) {
            if (count == 0 || sorted[count - 1] != trigram) {
                sorted[count++] = trigram;
            }
        }
        return Arrays.copyOf(sorted, count);
    }
}
