package dev.mainstay.sql.analyze;

/// Where an expression of DDL stands, which decides what it may contain.
public enum DdlExpressionKind {
    DEFAULT(ExpressionKind.DEFAULT),
    CHECK(ExpressionKind.CHECK),
    GENERATED(ExpressionKind.GENERATED),
    INDEX(ExpressionKind.INDEX),
    INDEX_PREDICATE(ExpressionKind.INDEX_PREDICATE),
    /// USING of ALTER COLUMN … TYPE.
    TRANSFORM(ExpressionKind.TRANSFORM),
    /// An argument of EXECUTE.
    EXECUTE(ExpressionKind.EXECUTE),
    /// WHERE of COPY FROM.
    COPY_WHERE(ExpressionKind.COPY_WHERE);

    private final ExpressionKind kind;

    DdlExpressionKind(ExpressionKind kind) {
        this.kind = kind;
    }

    ExpressionKind kind() {
        return kind;
    }
}
