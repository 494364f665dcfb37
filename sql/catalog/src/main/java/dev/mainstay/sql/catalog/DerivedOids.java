package dev.mainstay.sql.catalog;

import java.util.stream.IntStream;

/// Derives oids for what PostgreSQL lists as objects but is part of a relation here: a column's
/// default, a NOT NULL constraint and a view's rule. They never collide with allocated oids.
public final class DerivedOids {

    private static final int COLUMNS_MAX = 1_600;
    private static final int UPPER_HALF = 0x8000_0000;

    private DerivedOids() {}

    public static int columnDefault(int relation, int column) {
        return UPPER_HALF | (relation * (COLUMNS_MAX + 1) + column);
    }

    public static int rule(int view) {
        return columnDefault(view, 0);
    }

    /// @param column 0 if the owner is a domain
    static int notNull(int owner, int column) {
        return columnDefault(owner, column);
    }

    /// Returns the oids of the relations or domains from which an oid may be derived, the likeliest
    /// first. There are several, because the product overflows.
    static IntStream owners(int derived) {
        return IntStream.rangeClosed(0, (derived & UPPER_HALF) == 0 ? -1 : COLUMNS_MAX)
                .map(wraps ->
                        (int)
                                ((((long) wraps << 31) + (derived & ~UPPER_HALF))
                                        / (COLUMNS_MAX + 1)));
    }
}
