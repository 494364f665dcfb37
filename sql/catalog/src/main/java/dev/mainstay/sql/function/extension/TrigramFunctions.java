package dev.mainstay.sql.function.extension;

import static dev.mainstay.sql.function.StrictArguments.float4;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The functions and operators of `pg_trgm`, which measure how many [Trigrams] two texts share.
public final class TrigramFunctions {

    private static final String THRESHOLD = "pg_trgm.similarity_threshold";

    /// The trigrams of a range of a text, and how many of them are among the wanted ones.
    private record Extent(int start, int distinct, int shared) {}

    private TrigramFunctions() {}

    public static void register(Builtins builtins) {
        builtins.one("show_trgm", (call, a) -> show(words(call, a)))
                .zero("show_limit", call -> (float) threshold(call, THRESHOLD))
                .one(
                        "set_limit",
                        (call, a) ->
                                Float.parseFloat(
                                        call.env()
                                                .set(
                                                        THRESHOLD,
                                                        call.format(
                                                                Types.get(Oids.FLOAT4), float4(a)),
                                                        false)))
                .two("similarity", (call, a, b) -> similarity(words(call, a), words(call, b)))
                .two(
                        "similarity_dist",
                        (call, a, b) -> 1 - similarity(words(call, a), words(call, b)))
                .two(
                        "similarity_op",
                        (call, a, b) ->
                                similarity(words(call, a), words(call, b))
                                        >= threshold(call, THRESHOLD));
        registerWords(builtins, "word_similarity", false);
        registerWords(builtins, "strict_word_similarity", true);
    }

    private static void registerWords(Builtins builtins, String name, boolean isStrict) {
        var setting = "pg_trgm." + name + "_threshold";
        builtins.two(name, (call, a, b) -> wordSimilarity(words(call, a), words(call, b), isStrict))
                .two(
                        name + "_op",
                        (call, a, b) ->
                                wordSimilarity(words(call, a), words(call, b), isStrict)
                                        >= threshold(call, setting))
                .two(
                        name + "_commutator_op",
                        (call, a, b) ->
                                wordSimilarity(words(call, b), words(call, a), isStrict)
                                        >= threshold(call, setting))
                .two(
                        name + "_dist_op",
                        (call, a, b) ->
                                1 - wordSimilarity(words(call, a), words(call, b), isStrict))
                .two(
                        name + "_dist_commutator_op",
                        (call, a, b) ->
                                1 - wordSimilarity(words(call, b), words(call, a), isStrict));
    }

    private static String words(CallSite call, @Nullable Object argument) {
        var text = text(argument);
        return call.env().catalog().hasAsciiCtype() ? Trigrams.inAscii(text) : text;
    }

    private static double threshold(CallSite call, String setting) {
        return Double.parseDouble(Objects.requireNonNull(call.env().setting(setting)));
    }

    /// Lists the trigrams in PostgreSQL's order, which takes their bytes as signed.
    private static PgArray show(String text) {
        var sorted = Arrays.stream(Trigrams.of(text)).map(t -> t ^ 0x808080).sorted();
        return PgArray.of(Types.get(Oids.TEXT), sorted.mapToObj(t -> show(t ^ 0x808080)).toArray());
    }

    private static String show(int trigram) {
        var letters =
                new String(new int[] {trigram >> 16, trigram >> 8 & 0xFF, trigram & 0xFF}, 0, 3);
        boolean isPrintable =
                letters.chars()
                        .allMatch(c -> c == ' ' || (c < 0x80 && Character.isLetterOrDigit(c)));
        return isPrintable ? letters : "0x%06x".formatted(trigram);
    }

    private static float similarity(String a, String b) {
        var first = Trigrams.of(a);
        var second = Trigrams.of(b);
        int shared = 0;
        for (int trigram : first) {
            shared += Arrays.binarySearch(second, trigram) >= 0 ? 1 : 0;
        }
        return ratio(shared, first.length, second.length);
    }

    private static float ratio(int shared, int first, int second) {
        return shared == 0 ? 0 : (float) shared / (first + second - shared);
    }

    /// Returns the greatest similarity between `words` and a range of the trigrams of `text`. As in
    /// PostgreSQL the search is greedy: the start of the range never moves back.
    ///
    /// @param isStrict true if the range must consist of whole words
    private static float wordSimilarity(String words, String text, boolean isStrict) {
        var wanted = Trigrams.of(words);
        var wordEnds = new BitSet();
        var trigrams = Trigrams.inOrder(text, wordEnds);
        var distinct = Trigrams.distinct(trigrams);
        var lastSeen = new int[distinct.length];
        Arrays.fill(lastSeen, -1);
        var isWanted = new BitSet();
        // The set has the indexes of the trigrams that occur again, up to the end of the range.
        var isRepeated = new BitSet();
        var range = new Extent(0, 0, 0);
        float best = 0;
        for (int end = 0; end < trigrams.length; end++) {
            Interrupts.check();
            isWanted.set(end, Arrays.binarySearch(wanted, trigrams[end]) >= 0);
            if (!isStrict && isWanted.isEmpty()) {
                range = new Extent(end + 1, 0, 0);
                continue;
            }
            int number = Arrays.binarySearch(distinct, trigrams[end]);
            if (lastSeen[number] < range.start) {
                range =
                        new Extent(
                                range.start,
                                range.distinct + 1,
                                range.shared + (isWanted.get(end) ? 1 : 0));
            } else {
                isRepeated.set(lastSeen[number]);
            }
            lastSeen[number] = end;
            if (isStrict ? wordEnds.get(end) : isWanted.get(end)) {
                range =
                        shrink(
                                range,
                                end,
                                wanted.length,
                                isWanted,
                                isRepeated,
                                isStrict ? wordEnds : null);
                best = Math.max(best, ratio(range.shared, wanted.length, range.distinct));
            }
        }
        return best;
    }

    /// Moves the start of a range to where the range is most similar.
    private static Extent shrink(
            Extent range,
            int end,
            int wanted,
            BitSet isWanted,
            BitSet isRepeated,
            @Nullable BitSet wordEnds) {
        var best = range;
        int distinct = range.distinct;
        int shared = range.shared;
        for (int start = range.start + 1; start <= end && shared > 0; start++) {
            if (!isRepeated.get(start - 1)) {
                distinct--;
                shared -= isWanted.get(start - 1) ? 1 : 0;
            }
            if ((wordEnds == null || wordEnds.get(start - 1))
                    && ratio(shared, wanted, distinct)
                            > ratio(best.shared, wanted, best.distinct)) {
                best = new Extent(start, distinct, shared);
            }
        }
        return best;
    }
}
