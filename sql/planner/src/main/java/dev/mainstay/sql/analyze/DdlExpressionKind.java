package dev.mainstay.sql.analyze;

/// The contexts of an expression outside a query, each of which limits what the expression may
/// contain. It is the public subset of [ExpressionKind].
public enum DdlExpressionKind {
    DEFAULT(ExpressionKind.DEFAULT),
    CHECK(ExpressionKind.CHECK),
    GENERATED(ExpressionKind.GENERATED),
    INDEX(ExpressionKind.INDEX),
    INDEX_PREDICATE(ExpressionKind.INDEX_PREDICATE),
    STATISTICS(ExpressionKind.STATISTICS),
    PARTITION_KEY(ExpressionKind.PARTITION),
    PARTITION_BOUND(ExpressionKind.PARTITION_BOUND),
    /// USING of ALTER COLUMN … TYPE.
    TRANSFORM(ExpressionKind.TRANSFORM),
    /// The row filter of a published table.
    PUBLICATION_WHERE(ExpressionKind.WHERE),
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
