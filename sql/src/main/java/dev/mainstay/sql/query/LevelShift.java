package dev.mainstay.sql.query;

/// Moves queries further in: what they refer to outside of themselves is then further out.
public final class LevelShift {

    private final int by;

    private LevelShift(int by) {
        this.by = by;
    }

    /// Raises each reference that leaves `query`, in place.
    public static void raise(Query query, int by) {
        new LevelShift(by).raiseAbove(query, 0);
    }

    /// The same expression `by` queries further in.
    public static Expr raise(Expr expression, int by) {
        return by == 0 ? expression : new LevelShift(by).raise(expression, 0, true);
    }

    /// @param depth how many queries were entered since the one that moves
    private void raiseAbove(Query query, int depth) {
        QueryTree.rewrite(query, expression -> raise(expression, depth, false));
        query.range.replaceAll(entry -> raise(entry, depth));
        QueryTree.eachSubquery(query, inner -> raiseAbove(inner, depth + 1));
    }

    /// @param isIncluding whether references to the moving query itself are raised too
    private Expr raise(Expr expression, int depth, boolean isIncluding) {
        int limit = isIncluding ? depth : depth + 1;
        var inner = ExprTree.map(expression, child -> raise(child, depth, isIncluding));
        return switch (inner) {
            case Expr.Var e when e.levelsUp() >= limit ->
                    new Expr.Var(
                            e.entry(),
                            e.attribute(),
                            e.type(),
                            e.typmod(),
                            e.levelsUp() + by,
                            e.location());
            case Expr.AggregateCall e when e.levelsUp() >= limit ->
                    new Expr.AggregateCall(
                            e.function(),
                            e.type(),
                            e.direct(),
                            e.arguments(),
                            e.order(),
                            e.isDistinct(),
                            e.filter(),
                            e.isStar(),
                            e.isVariadic(),
                            e.levelsUp() + by,
                            e.location());
            case Expr.Grouping e when e.levelsUp() >= limit ->
                    new Expr.Grouping(e.arguments(), e.levelsUp() + by, e.location());
            case Expr.SubLink e -> {
                // An expression that moves counts as the query around its subqueries.
                raiseAbove(e.query(), isIncluding ? depth : depth + 1);
                yield inner;
            }
            default -> inner;
        };
    }

    private RangeEntry raise(RangeEntry entry, int depth) {
        return entry instanceof RangeEntry.CteReference e && e.levelsUp() > depth
                ? new RangeEntry.CteReference(
                        e.name(),
                        e.levelsUp() + by,
                        e.isSelf(),
                        e.alias(),
                        e.columns(),
                        e.types(),
                        e.typmods())
                : entry;
    }
}
