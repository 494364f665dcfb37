package dev.mainstay.sql.plan;

/// Operations on sets of a level's tables, one bit each. PostgreSQL's `Relids`.
final class TableSets {

    static final int TABLES_MAX = 63;

    private TableSets() {}

    static boolean contains(long set, long part) {
        return (part & ~set) == 0;
    }

    static boolean overlap(long a, long b) {
        return (a & b) != 0;
    }

    static boolean isSingle(long set) {
        return set != 0 && (set & (set - 1)) == 0;
    }
}
