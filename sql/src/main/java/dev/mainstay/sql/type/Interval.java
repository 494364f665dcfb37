package dev.mainstay.sql.type;

/// An interval. `equals` compares the fields, so only the type's codec finds `1 month` and `30
/// days` equal.
public record Interval(int months, int days, long micros) implements NewerValue {

    /// As in PostgreSQL, the infinities have the extreme value in every field, so they sort last
    /// and first without a special case.
    public static final Interval INFINITY =
            new Interval(Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);

    public static final Interval MINUS_INFINITY =
            new Interval(Integer.MIN_VALUE, Integer.MIN_VALUE, Long.MIN_VALUE);

    public static Interval infinite(boolean isPositive) {
        return isPositive ? INFINITY : MINUS_INFINITY;
    }

    public boolean isFinite() {
        return infinitySign() == 0;
    }

    /// Returns 1 for infinity, -1 for minus infinity, and 0 for a finite interval.
    public int infinitySign() {
        return equals(INFINITY) ? 1 : equals(MINUS_INFINITY) ? -1 : 0;
    }

    @Override
    public boolean isNewer() {
        return !isFinite();
    }
}
