package dev.mainstay.sql.catalog;

/// Derives oids for what PostgreSQL lists as objects but is part of a relation here: a column's
/// default and a view's rule. They never collide with allocated oids.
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
}
