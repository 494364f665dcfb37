package dev.mainstay.sql.type;

/// An interval. `equals` compares the fields, so only the type's codec finds `1 month` and `30
/// days` equal.
///
/// As in PostgreSQL, an infinity has the extreme value in every field. But release 0.3 has stored
/// finite intervals with those fields, so **only `infinitySign` says whether an interval is
/// infinite**, and each stored form must keep that sign.
///
/// @param infinitySign 1 for infinity, -1 for minus infinity, and 0 for a finite interval
public record Interval(int months, int days, long micros, int infinitySign) {

    public static final Interval INFINITY =
            new Interval(Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE, 1);

    public static final Interval MINUS_INFINITY =
            new Interval(Integer.MIN_VALUE, Integer.MIN_VALUE, Long.MIN_VALUE, -1);

    /// Makes a finite interval.
    public Interval(int months, int days, long micros) {
        this(months, days, micros, 0);
    }

    public static Interval infinite(boolean isPositive) {
        return isPositive ? INFINITY : MINUS_INFINITY;
    }

    public boolean isFinite() {
        return infinitySign == 0;
    }
}
