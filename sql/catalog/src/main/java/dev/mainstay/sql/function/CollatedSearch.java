package dev.mainstay.sql.function;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Collator;
import java.util.BitSet;

/// Searches in a text under a nondeterministic collation. Equal texts may differ in length, as `ß`
/// and `ss` can, so every part of the text is compared as a whole.
record CollatedSearch(Collator collator, String text) {

    /// Returns the number of the character at which the first equal part begins, or 0.
    int position(String wanted) {
        if (wanted.isEmpty()) {
            return 1;
        }
        for (int from = 0; from < text.length(); from = next(from)) {
            for (int to = next(from); to <= text.length(); to = next(to)) {
                if (isEqual(from, to, wanted)) {
                    return text.codePointCount(0, from) + 1;
                }
            }
        }
        return 0;
    }

    /// Matches a pattern of LIKE, piece by piece. Each run of ordinary characters is one piece.
    boolean isLike(String pattern) {
        // The offsets in the text up to which the pieces so far can match.
        var ends = new BitSet();
        ends.set(0);
        for (int at = 0; at < pattern.length() && !ends.isEmpty(); ) {
            if (isWildcard(pattern.charAt(at))) {
                ends = afterWildcard(ends, pattern.charAt(at++));
                continue;
            }
            var literal = new StringBuilder();
            for (; at < pattern.length() && !isWildcard(pattern.charAt(at)); at++) {
                if (pattern.charAt(at) == '\\' && ++at == pattern.length()) {
                    throw new SqlException(
                            SqlState.INVALID_ESCAPE_SEQUENCE,
                            "LIKE pattern must not end with escape character");
                }
                literal.append(pattern.charAt(at));
            }
            ends = afterLiteral(ends, literal.toString(), at == pattern.length());
        }
        return ends.get(text.length());
    }

    private static boolean isWildcard(char c) {
        return c == '%' || c == '_';
    }

    private BitSet afterWildcard(BitSet starts, char wildcard) {
        var ends = new BitSet();
        if (wildcard == '_') {
            starts.stream().filter(at -> at < text.length()).forEach(at -> ends.set(next(at)));
        } else {
            for (int at = starts.nextSetBit(0); at <= text.length(); at = next(at)) {
                ends.set(at);
            }
        }
        return ends;
    }

    /// @param isLast whether the piece must reach the end of the text
    private BitSet afterLiteral(BitSet starts, String literal, boolean isLast) {
        var ends = new BitSet();
        for (int from : starts.get(0, text.length()).stream().toArray()) {
            for (int to = isLast ? text.length() : from; to <= text.length(); to = next(to)) {
                if (!ends.get(to) && isEqual(from, to, literal)) {
                    ends.set(to);
                }
            }
        }
        return ends;
    }

    private int next(int at) {
        return at + (at < text.length() ? Character.charCount(text.codePointAt(at)) : 1);
    }

    private boolean isEqual(int from, int to, String other) {
        Interrupts.check();
        return collator.compare(text.substring(from, to), other) == 0;
    }
}
