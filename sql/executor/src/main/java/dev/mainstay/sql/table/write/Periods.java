package dev.mainstay.sql.table.write;

import dev.mainstay.sql.type.MultirangeCodec;
import dev.mainstay.sql.type.PgMultirange;
import dev.mainstay.sql.type.PgRange;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.RangeCodec;
import dev.mainstay.sql.type.RangeOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes with the periods of a temporal key, which are ranges or multiranges.
record Periods(RangeOrder order) {

    /// @param type a range or multirange type
    static Periods of(PgType type) {
        return new Periods(
                type.codec() instanceof MultirangeCodec multirange
                        ? multirange.ranges().order()
                        : ((RangeCodec) type.codec()).order());
    }

    /// Returns false for NULL.
    static boolean isEmpty(@Nullable Object period) {
        return period != null && ranges(period).isEmpty();
    }

    private static List<PgRange> ranges(@Nullable Object period) {
        return switch (period) {
            case PgMultirange(var ranges) -> ranges;
            case PgRange range when !range.isEmpty() -> List.of(range);
            case null, default -> List.of();
        };
    }

    boolean overlap(@Nullable Object one, @Nullable Object other) {
        return ranges(one).stream()
                .anyMatch(a -> ranges(other).stream().anyMatch(b -> order.overlap(a, b)));
    }

    /// Returns the parts of a period that lie in none of `covers`.
    PgMultirange uncovered(@Nullable Object period, Collection<Object> covers) {
        var sorted =
                covers.stream()
                        .flatMap(one -> ranges(one).stream())
                        .sorted(order::compare)
                        .toList();
        var gaps = new ArrayList<PgRange>();
        for (var range : ranges(period)) {
            var rest = range;
            for (var cover : sorted) {
                if (order.overlap(rest, cover)) {
                    gaps.add(order.before(rest, cover));
                    rest = order.after(rest, cover);
                }
            }
            gaps.add(rest);
        }
        gaps.removeIf(PgRange::isEmpty);
        return new PgMultirange(gaps);
    }
}
