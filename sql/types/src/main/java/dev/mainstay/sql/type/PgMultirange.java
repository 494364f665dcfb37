package dev.mainstay.sql.type;

import java.util.List;

/// A multirange: sorted, non-empty ranges that neither overlap nor touch.
public record PgMultirange(List<PgRange> ranges) {

    public static final PgMultirange EMPTY = new PgMultirange(List.of());

    public PgMultirange {
        ranges = List.copyOf(ranges);
    }
}
