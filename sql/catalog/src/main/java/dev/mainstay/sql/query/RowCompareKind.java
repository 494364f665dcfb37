package dev.mainstay.sql.query;

/// The operator of an ordered comparison of two rows.
public enum RowCompareKind {
    LESS,
    LESS_OR_EQUAL,
    GREATER_OR_EQUAL,
    GREATER
}
