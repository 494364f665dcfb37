package dev.mainstay.sql.query;

/// Adjusts outer references when a query or an expression is nested more deeply, like PostgreSQL's
/// `IncrementVarSublevelsUp`.
public final class LevelShift {

    private final int by;

    private LevelShift(int by) {
        this.by = by;
    }

    /// Adds `by` to `levelsUp` of each reference that points outside `query`, in place.
    public static void raise(Query query, int by) {
        new LevelShift(by).raiseAbove(query, 0);
    }

    /// Returns the expression as it must read in a subquery `by` levels further in.
    public static Expr raise(Expr expression, int by) {
        return by == 0 ? expression : new LevelShift(by).raise(expression, 0, true);
    }

    /// @param depth how many levels `query` lies below the query that moves
    private void raiseAbove(Query query, int depth) {
        QueryTree.rewrite(query, expression -> raise(expression, depth, false));
        query.range.replaceAll(entry -> raise(entry, depth));
        QueryTree.eachSubquery(query, inner -> raiseAbove(inner, depth + 1));
    }

    /// @param isIncluding whether references to the moving query's own level are raised too
    private Expr raise(Expr expression, int depth, boolean isIncluding) {
        int limit = isIncluding ? depth : depth + 1;
        var inner = ExprTree.map(expression, child -> raise(child, depth, isIncluding));
        return switch (inner) {
            case Expr.Var e when e.levelsUp() >= limit -> e.withLevelsUp(e.levelsUp() + by);
            case Expr.AggregateCall e when e.levelsUp() >= limit ->
                    e.withLevelsUp(e.levelsUp() + by);
            case Expr.Grouping e when e.levelsUp() >= limit ->
                    new Expr.Grouping(e.arguments(), e.levelsUp() + by, e.location());
            case Expr.SubLink e -> {
                // In a moving expression, references from a subquery to the expression's level move
                // too.
                raiseAbove(e.query(), isIncluding ? depth : depth + 1);
                yield inner;
            }
            default -> inner;
        };
    }

    private RangeEntry raise(RangeEntry entry, int depth) {
        return entry instanceof RangeEntry.CteReference e && e.levelsUp() > depth
                ? e.withLevelsUp(e.levelsUp() + by)
                : entry;
    }
}
