package dev.mainstay.sql.type;

import org.jspecify.annotations.Nullable;

/// A range. A bound with a null value is infinite. [#EMPTY] is the only empty range.
public record PgRange(Bound lower, Bound upper) {

    public record Bound(@Nullable Object value, boolean isInclusive, boolean isLower) {

        public boolean isInfinite() {
            return value == null;
        }

        /// Returns the complementary bound at the same value: where this bound begins a range, the
        /// result ends one, and the reverse.
        public Bound flip() {
            return new Bound(value, !isInclusive, !isLower);
        }
    }

    public static final PgRange EMPTY =
            new PgRange(new Bound(null, false, true), new Bound(null, true, false));

    public boolean isEmpty() {
        // An infinite bound is never inclusive otherwise.
        return upper.isInfinite() && upper.isInclusive();
    }
}
