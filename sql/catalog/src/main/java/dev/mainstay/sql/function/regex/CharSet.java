package dev.mainstay.sql.function.regex;

import java.util.function.IntPredicate;

/// A set of characters: a bitmap for ASCII, and a predicate for the rest.
final class CharSet {

    private static final int ASCII = 128;

    private final long low;
    private final long high;
    private final IntPredicate others;
    private final int literal;

    private CharSet(long low, long high, IntPredicate others) {
        this(low, high, others, -1);
    }

    private CharSet(long low, long high, IntPredicate others, int literal) {
        this.literal = literal;
        this.low = low;
        this.high = high;
        this.others = others;
    }

    static CharSet of(IntPredicate wanted) {
        long low = 0;
        long high = 0;
        for (int c = 0; c < 64; c++) {
            low |= wanted.test(c) ? 1L << c : 0;
            high |= wanted.test(c + 64) ? 1L << c : 0;
        }
        return new CharSet(low, high, wanted);
    }

    static CharSet of(int character) {
        return of(c -> c == character).withLiteral(character);
    }

    /// Returns the set of a character in upper and lower case.
    static CharSet ofAnyCase(int character, boolean isAscii) {
        if (isAscii && character >= ASCII) {
            return of(character);
        }
        int lower = Character.toLowerCase(character);
        int upper = Character.toUpperCase(character);
        var set = of(c -> c == character || c == lower || c == upper);
        return Character.toLowerCase(upper) == lower ? set.withLiteral(character) : set;
    }

    private CharSet withLiteral(int character) {
        return new CharSet(low, high, others, character);
    }

    /// Returns the only character of the set if case is ignored, or -1 if none is known.
    int literal() {
        return literal;
    }

    boolean contains(int c) {
        if (c < ASCII) {
            return ((c < 64 ? low : high) >>> c & 1) != 0;
        }
        return others.test(c);
    }

    CharSet or(CharSet other) {
        return new CharSet(low | other.low, high | other.high, others.or(other.others));
    }

    CharSet not() {
        return new CharSet(~low, ~high, others.negate());
    }

    CharSet without(int character) {
        return of(c -> c != character && contains(c));
    }

    /// Returns a case-insensitive version of this set.
    CharSet inAnyCase(boolean isAscii) {
        return of(c ->
                contains(c)
                        || ((c < ASCII || !isAscii)
                                && (contains(Character.toLowerCase(c))
                                        || contains(Character.toUpperCase(c)))));
    }

    /// Returns the characters of this set that are in ASCII.
    CharSet inAscii() {
        return new CharSet(low, high, _ -> false);
    }
}
