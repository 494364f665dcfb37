package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.memory.BoundedCache;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A compiled regular expression. Thread-safe.
public final class Regex {

    private static final long CACHED_BYTES_MAX = 8 << 20;

    private static final BoundedCache<Key, Regex> CACHE = new BoundedCache<>(CACHED_BYTES_MAX);

    /// The bytes by which the automata have grown since the cache was last cleared.
    private static final AtomicLong GROWN = new AtomicLong();

    private record Key(String pattern, RegexOptions options) {}

    private final RegexNode re;
    private final RegexOptions options;
    private final int groupCount;
    private final boolean hasReferences;

    /// Tests whether there is any match.
    private final Automaton search;

    /// Scans the text backwards to find where matches begin.
    private final Automaton starts;

    private final Automaton ends;

    /// Finds the groups of a match. Built on first use.
    private volatile @Nullable SubExpression piece;

    private Regex(String pattern, RegexOptions options) {
        var parser = new RegexParser(pattern, options);
        re = parser.parse();
        this.options = parser.options();
        groupCount = parser.groupCount();
        hasReferences = SubExpressionBuilder.hasReferences(re);
        var forward = new NfaProgram(re, false);
        search = new Automaton(forward, true);
        ends = new Automaton(forward, false);
        starts = new Automaton(new NfaProgram(re, true), true);
    }

    /// Returns the regular expression under the collation of a call.
    static Regex of(CallSite call, String pattern, RegexOptions options) {
        return of(pattern, options.withAscii(call.isAscii()));
    }

    static Regex of(String pattern, RegexOptions options) {
        var key = new Key(pattern, options.isGlobal() ? options.withGlobal(false) : options);
        var known = CACHE.get(key);
        if (known == null) {
            known = compile(pattern, options);

            CACHE.put(key, known);
        }
        return known;
    }

    /// Compiles a pattern. A thread with a small stack may overflow before the depth limit of
    /// [RegexParser] is reached.
    private static Regex compile(String pattern, RegexOptions options) {
        try {
            return new Regex(pattern, options);
        } catch (StackOverflowError e) {
            throw RegexErrors.tooComplex();
        }
    }

    /// Returns a predicate that tests a text for a match. `flags` are the letters that
    /// `regexp_match` takes.
    public static Predicate<String> finder(String pattern, String flags, boolean isAscii) {
        return of(pattern, RegexOptions.of(flags).withAscii(isAscii))::matches;
    }

    int groupCount() {
        return groupCount;
    }

    boolean matches(String text) {
        var characters = new CodePoints(text);
        return hasReferences
                ? new Matches(characters).find(0)
                : search.end(characters, 0, characters.length(), true) >= 0;
    }

    private SubExpression piece() {
        var known = piece;
        if (known == null) {
            known = new SubExpressionBuilder(options).build(re);
            piece = known;
        }
        return known;
    }

    Matches in(CodePoints text) {
        return new Matches(text);
    }

    /// Iterates over the matches in one text. Not thread-safe.
    final class Matches {

        private final CodePoints text;
        private final BitSet possibleStarts;
        private int start;
        private int end;

        private Matches(CodePoints text) {
            this.text = text;
            possibleStarts = starts.ends(text, text.length(), 0);
        }

        int start() {
            return start;
        }

        int end() {
            return end;
        }

        /// Advances to the first match that begins at `from` or later. Returns false if there is
        /// none.
        boolean find(int from) {
            boolean isShorter = re.preference() == RegexNode.Preference.SHORTER;
            if (hasReferences) {
                return findWithReferences(from, isShorter);
            }
            int at = possibleStarts.nextSetBit(from);
            if (at >= 0) {
                start = at;
                end = ends.end(text, at, text.length(), isShorter);
            }
            return at >= 0;
        }

        /// Tries the starts in rounds, as PostgreSQL's `cfindloop` does: each round reaches to the
        /// first place where a match could end. No later round begins at the end of the text, so an
        /// empty match there can be missed, in PostgreSQL too.
        private boolean findWithReferences(int from, boolean isShorter) {
            int first = from;
            do {
                int last =
                        first > text.length() ? -1 : search.end(text, first, text.length(), true);
                if (last < 0) {
                    return false;
                }
                for (int at = possibleStarts.nextSetBit(first);
                        at >= 0 && at <= last;
                        at = possibleStarts.nextSetBit(at + 1)) {
                    start = at;
                    if (findEnd(ends.ends(text, at, text.length()), isShorter)) {
                        return true;
                    }
                }
                first = last + 1;
            } while (first < text.length());
            return false;
        }

        private boolean findEnd(BitSet candidates, boolean isShorter) {
            int at = isShorter ? candidates.nextSetBit(0) : candidates.length() - 1;
            while (at >= 0) {
                end = at;
                if (piece().split(new SubExpression.Run(text, groupCount), start, end)) {
                    return true;
                }
                at =
                        isShorter
                                ? candidates.nextSetBit(at + 1)
                                : at == 0 ? -1 : candidates.previousSetBit(at - 1);
            }
            return false;
        }

        /// Returns the start and end offsets of the match and of each group; -1 for a group that
        /// did not take part.
        int[] offsets() {
            var run = new SubExpression.Run(text, groupCount);
            if (groupCount > 0) {
                piece().split(run, start, end);
            }
            run.places()[0] = start;
            run.places()[1] = end;
            return run.places();
        }

        /// Returns the text that a group matched, or null if it took no part in the match. Group 0
        /// is the whole match.
        @Nullable String group(int[] offsets, int number) {
            return offsets[2 * number] < 0
                    ? null
                    : text.slice(offsets[2 * number], offsets[2 * number + 1]);
        }
    }

    /// Accounts for new DFA states, and clears the cache when they add up to too much. An automaton
    /// builds its states while it runs, after the cache has measured it.
    static void grow(long bytes) {
        if (GROWN.addAndGet(bytes) > 2 * CACHED_BYTES_MAX) {
            GROWN.set(0);
            CACHE.clear();
        }
    }
}
