package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.PgRange.Bound;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Compares and combines the bounds and ranges of one element type.
public record RangeOrder(PgType element, boolean isDiscrete) {

    /// The last date, 5874897-12-31, in days since 2000-01-01.
    private static final int LAST_DAY = 2_145_031_948;

    /// Compares two bounds. An exclusive lower bound lies just after its value, and an exclusive
    /// upper bound just before it.
    public int compare(Bound a, Bound b) {
        Interrupts.check();
        if (a.isInfinite() || b.isInfinite()) {
            int left = !a.isInfinite() ? 0 : a.isLower() ? -1 : 1;
            int right = !b.isInfinite() ? 0 : b.isLower() ? -1 : 1;
            return Integer.compare(left, right);
        }
        int order =
                element.codec()
                        .compare(
                                Objects.requireNonNull(a.value()),
                                Objects.requireNonNull(b.value()));
        return order != 0 ? order : Integer.compare(side(a), side(b));
    }

    private static int side(Bound bound) {
        return bound.isInclusive() ? 0 : bound.isLower() ? 1 : -1;
    }

    /// Creates the range between two bounds. Discrete types get the canonical form `[1,5)`.
    public PgRange between(Bound lower, Bound upper) {
        if (!lower.isInfinite() && !upper.isInfinite()) {
            int order =
                    element.codec()
                            .compare(
                                    Objects.requireNonNull(lower.value()),
                                    Objects.requireNonNull(upper.value()));
            if (order > 0) {
                throw new SqlException(
                        SqlState.DATA_EXCEPTION,
                        "range lower bound must be less than or equal to range upper bound");
            }
            if (order == 0 && !(lower.isInclusive() && upper.isInclusive())) {
                return PgRange.EMPTY;
            }
        }
        var first =
                !lower.isInclusive() && hasNext(lower)
                        ? new Bound(next(lower.value()), true, true)
                        : lower;
        var last =
                upper.isInclusive() && hasNext(upper)
                        ? new Bound(next(upper.value()), false, false)
                        : upper;
        boolean isNothing =
                isDiscrete()
                        && !first.isInfinite()
                        && !last.isInfinite()
                        && compare(first, last) > 0;
        return isNothing ? PgRange.EMPTY : new PgRange(open(first), open(last));
    }

    private static Bound open(Bound bound) {
        return bound.isInfinite() ? new Bound(null, false, bound.isLower()) : bound;
    }

    /// The infinities of dates have no next day.
    private boolean hasNext(Bound bound) {
        return !bound.isInfinite()
                && isDiscrete()
                && !(element.oid() == Oids.DATE
                        && bound.value() instanceof Integer day
                        && (day == Integer.MAX_VALUE || day == Integer.MIN_VALUE));
    }

    private Object next(@Nullable Object value) {
        if (value instanceof Long number) {
            if (number == Long.MAX_VALUE) {
                throw SqlErrors.numberOutOfRange("bigint out of range");
            }
            return number + 1;
        }
        int number = (int) Objects.requireNonNull(value);
        if (element.oid() == Oids.DATE && number >= LAST_DAY) {
            throw SqlErrors.datetimeOverflow("date out of range");
        }
        if (number == Integer.MAX_VALUE) {
            throw SqlErrors.numberOutOfRange("integer out of range");
        }
        return number + 1;
    }

    /// Sorts the empty range first, then by lower and by upper bound.
    public int compare(PgRange a, PgRange b) {
        if (a.isEmpty() || b.isEmpty()) {
            return Boolean.compare(b.isEmpty(), a.isEmpty());
        }
        int order = compare(a.lower(), b.lower());
        return order != 0 ? order : compare(a.upper(), b.upper());
    }

    public boolean contains(PgRange whole, PgRange part) {
        return part.isEmpty()
                || (!whole.isEmpty()
                        && compare(whole.lower(), part.lower()) <= 0
                        && compare(whole.upper(), part.upper()) >= 0);
    }

    public boolean overlap(PgRange a, PgRange b) {
        return !a.isEmpty()
                && !b.isEmpty()
                && compare(a.lower(), b.upper()) <= 0
                && compare(b.lower(), a.upper()) <= 0;
    }

    /// Returns true if one range begins where the other ends.
    public boolean areAdjacent(PgRange a, PgRange b) {
        return !a.isEmpty()
                && !b.isEmpty()
                && (meet(a.upper(), b.lower()) || meet(b.upper(), a.lower()));
    }

    /// Returns true if an upper and a lower bound leave no gap and do not overlap.
    public boolean meet(Bound upper, Bound lower) {
        return !upper.isInfinite()
                && !lower.isInfinite()
                && upper.isInclusive() != lower.isInclusive()
                && element.codec().isEqual(upper.value(), lower.value());
    }

    public PgRange intersection(PgRange a, PgRange b) {
        return overlap(a, b)
                ? between(greater(a.lower(), b.lower()), smaller(a.upper(), b.upper()))
                : PgRange.EMPTY;
    }

    /// Returns the smallest range that contains both ranges.
    public PgRange hull(PgRange a, PgRange b) {
        if (a.isEmpty() || b.isEmpty()) {
            return a.isEmpty() ? b : a;
        }
        // If two bounds are equal but print differently, PostgreSQL keeps the second.
        return new PgRange(smaller(b.lower(), a.lower()), greater(b.upper(), a.upper()));
    }

    private Bound smaller(Bound a, Bound b) {
        return compare(a, b) <= 0 ? a : b;
    }

    private Bound greater(Bound a, Bound b) {
        return compare(a, b) >= 0 ? a : b;
    }

    /// Returns the part of `a` that lies before `b`.
    public PgRange before(PgRange a, PgRange b) {
        return compare(a.lower(), b.lower()) < 0
                ? between(a.lower(), smaller(a.upper(), b.lower().flip()))
                : PgRange.EMPTY;
    }

    /// Returns the part of `a` that lies after `b`.
    public PgRange after(PgRange a, PgRange b) {
        return compare(a.upper(), b.upper()) > 0
                ? between(greater(a.lower(), b.upper().flip()), a.upper())
                : PgRange.EMPTY;
    }
}
