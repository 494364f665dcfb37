package dev.mainstay.sql.function.range;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.type.PgMultirange;
import dev.mainstay.sql.type.PgRange;
import dev.mainstay.sql.type.PgRange.Bound;
import dev.mainstay.sql.type.RangeOrder;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A range or multirange as a list of non-empty ranges, so that one implementation serves both.
record RangeParts(List<PgRange> ranges) {

    static RangeParts of(@Nullable Object value) {
        return switch (Objects.requireNonNull(value)) {
            case PgRange range -> new RangeParts(range.isEmpty() ? List.of() : List.of(range));
            case PgMultirange multirange -> new RangeParts(multirange.ranges());
            default -> throw new IllegalArgumentException(value.getClass().getName());
        };
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    Bound lower() {
        return ranges.getFirst().lower();
    }

    Bound upper() {
        return ranges.getLast().upper();
    }

    boolean contains(RangeOrder order, RangeParts others) {
        return others.ranges.stream()
                .allMatch(part -> ranges.stream().anyMatch(whole -> order.contains(whole, part)));
    }

    boolean overlaps(RangeOrder order, RangeParts others) {
        return ranges.stream()
                .anyMatch(a -> others.ranges.stream().anyMatch(b -> order.overlap(a, b)));
    }

    boolean isBefore(RangeOrder order, RangeParts others) {
        return !isEmpty() && !others.isEmpty() && order.compare(upper(), others.lower()) < 0;
    }

    /// Implements `&<`: returns true if this value does not extend to the right of `others`.
    boolean endsWithin(RangeOrder order, RangeParts others) {
        return !isEmpty() && !others.isEmpty() && order.compare(upper(), others.upper()) <= 0;
    }

    boolean beginsWithin(RangeOrder order, RangeParts others) {
        return !isEmpty() && !others.isEmpty() && order.compare(lower(), others.lower()) >= 0;
    }

    boolean isAdjacent(RangeOrder order, RangeParts others) {
        return !isEmpty()
                && !others.isEmpty()
                && (order.meet(upper(), others.lower()) || order.meet(others.upper(), lower()));
    }

    List<PgRange> intersection(RangeOrder order, RangeParts others) {
        var found = new CheckedList<PgRange>();
        for (var a : ranges) {
            for (var b : others.ranges) {
                found.add(order.intersection(a, b));
            }
        }
        return found;
    }

    List<PgRange> without(RangeOrder order, RangeParts others) {
        var rest = ranges;
        for (var part : others.ranges) {
            var next = new CheckedList<PgRange>();
            for (var range : rest) {
                next.add(order.before(range, part));
                next.add(order.after(range, part));
            }
            next.removeIf(PgRange::isEmpty);
            rest = next;
        }
        return rest;
    }
}
