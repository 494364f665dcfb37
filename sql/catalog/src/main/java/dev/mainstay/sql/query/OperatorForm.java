package dev.mainstay.sql.query;

/// How an operator is called. IS DISTINCT FROM and NULLIF call the equality operator.
public enum OperatorForm {
    PLAIN,
    IS_DISTINCT_FROM,
    NULLIF
}
