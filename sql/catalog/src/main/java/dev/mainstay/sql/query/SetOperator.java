package dev.mainstay.sql.query;

/// The operator of a set operation.
public enum SetOperator {
    UNION,
    INTERSECT,
    EXCEPT
}
