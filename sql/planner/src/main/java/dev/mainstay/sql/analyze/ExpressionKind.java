package dev.mainstay.sql.analyze;

import org.jspecify.annotations.Nullable;

/// The clause that contains an expression, which decides what the expression may contain.
/// PostgreSQL: `ParseExprKind`.
enum ExpressionKind {
    OTHER("?", Allowed.ALL),
    JOIN_ON("JOIN/ON", "JOIN conditions", null, Allowed.NOTHING),
    FROM_SUBSELECT("sub-SELECT in FROM", Allowed.NOTHING),
    FROM_FUNCTION("function in FROM", "functions in FROM", null, Allowed.SETS),
    WHERE("WHERE", Allowed.NOTHING),
    POLICY("POLICY", "policy expressions", null, Allowed.NOTHING),
    HAVING("HAVING", Allowed.AGGREGATES),
    FILTER("FILTER", Allowed.NOTHING),
    WINDOW_PARTITION("window PARTITION BY", "window definitions", null, Allowed.NOT_WINDOWS),
    WINDOW_ORDER("window ORDER BY", "window definitions", null, Allowed.NOT_WINDOWS),
    WINDOW_RANGE("window RANGE", "window definitions", null, Allowed.NOTHING),
    WINDOW_ROWS("window ROWS", "window definitions", null, Allowed.NOTHING),
    WINDOW_GROUPS("window GROUPS", "window definitions", null, Allowed.NOTHING),
    SELECT_TARGET("SELECT", Allowed.ALL),
    UPDATE_SOURCE("UPDATE", Allowed.NOTHING),
    MERGE_WHEN("MERGE WHEN", "MERGE WHEN conditions", null, Allowed.NOTHING),
    GROUP_BY("GROUP BY", Allowed.SETS),
    ORDER_BY("ORDER BY", Allowed.ALL),
    DISTINCT_ON("DISTINCT ON", Allowed.ALL),
    LIMIT("LIMIT", Allowed.NOTHING),
    OFFSET("OFFSET", Allowed.NOTHING),
    RETURNING("RETURNING", Allowed.NOTHING),
    VALUES("VALUES", Allowed.NOTHING),
    /// VALUES of a single row, which becomes a plain select list.
    VALUES_SINGLE("VALUES", Allowed.SETS),
    CHECK("CHECK", "check constraints", "check constraint", Allowed.NOTHING),
    DEFAULT("DEFAULT", "DEFAULT expressions", "DEFAULT expression", Allowed.NOTHING),
    TRIGGER_WHEN("WHEN", "trigger WHEN conditions", "trigger WHEN condition", Allowed.NOTHING),
    INDEX("index expression", "index expressions", "index expression", Allowed.NOTHING),
    INDEX_PREDICATE("index predicate", "index predicates", "index predicate", Allowed.NOTHING),
    STATISTICS(
            "statistics expression",
            "statistics expressions",
            "statistics expression",
            Allowed.NOTHING),
    TRANSFORM("USING", "transform expressions", "transform expression", Allowed.NOTHING),
    EXECUTE("EXECUTE", "EXECUTE parameters", "EXECUTE parameter", Allowed.NOTHING),
    AS_OF("AS OF", "FOR SYSTEM_TIME", "FOR SYSTEM_TIME", Allowed.NOTHING),
    CALL("CALL", "CALL arguments", null, Allowed.NOTHING),
    GENERATED(
            "GENERATED AS",
            "column generation expressions",
            "column generation expression",
            Allowed.NOTHING),
    PARTITION(
            "PARTITION BY",
            "partition key expressions",
            "partition key expression",
            Allowed.NOTHING),
    PARTITION_BOUND("partition bound", "partition bound", "partition bound", Allowed.NOTHING),
    COPY_WHERE("WHERE", "COPY FROM WHERE conditions", "COPY FROM WHERE condition", Allowed.NOTHING);

    private enum Allowed {
        NOTHING,
        SETS,
        AGGREGATES,
        NOT_WINDOWS,
        ALL
    }

    /// The clause's name in error messages.
    final String title;

    /// The clause as named in "… are not allowed in check constraints".
    final String errorName;

    /// The clause as named in "cannot use subquery in check constraint"; null if subqueries are
    /// allowed.
    final @Nullable String subqueryErrorName;

    private final Allowed allowed;

    ExpressionKind(String title, Allowed allowed) {
        this(title, title, null, allowed);
    }

    ExpressionKind(
            String title, String errorName, @Nullable String subqueryErrorName, Allowed allowed) {
        this.title = title;
        this.errorName = errorName;
        this.subqueryErrorName = subqueryErrorName;
        this.allowed = allowed;
    }

    boolean allowsAggregates() {
        return switch (allowed) {
            case ALL, AGGREGATES, NOT_WINDOWS -> true;
            case NOTHING, SETS -> false;
        };
    }

    boolean allowsWindows() {
        return allowed == Allowed.ALL;
    }

    boolean allowsSets() {
        return switch (allowed) {
            case ALL, SETS, NOT_WINDOWS -> true;
            case NOTHING, AGGREGATES -> false;
        };
    }
}
