package dev.mainstay.sql.query;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Walks and rewrites the expressions and subqueries of a [Query].
public final class QueryTree {

    private QueryTree() {}

    /// Passes the root of each expression of this query level to the consumer.
    public static void each(Query query, Consumer<Expr> to) {
        eachButJoins(query, to);
        for (var entry : query.range) {
            if (entry instanceof RangeEntry.Join join) {
                join.expressions().forEach(to);
            }
        }
    }

    /// Does the same as [#each], but skips the expressions behind the columns of joins.
    public static void eachButJoins(Query query, Consumer<Expr> to) {
        query.targets.forEach(target -> to.accept(target.expression()));
        query.returning.forEach(target -> to.accept(target.expression()));
        query.from.forEach(item -> eachOfFrom(item, to));
        for (var action : query.mergeActions) {
            optional(action.condition(), to);
            action.targets().forEach(target -> to.accept(target.expression()));
        }
        optional(query.where, to);
        optional(query.having, to);
        optional(query.offset, to);
        optional(query.limit, to);
        for (var window : query.windows) {
            optional(window.startOffset(), to);
            optional(window.endOffset(), to);
        }
        var conflict = query.onConflict;
        if (conflict != null) {
            conflict.assignments().forEach(target -> to.accept(target.expression()));
            optional(conflict.where(), to);
        }
        for (var entry : query.range) {
            switch (entry) {
                case RangeEntry.Function function -> function.calls().forEach(to);
                case RangeEntry.Values values -> values.rows().forEach(row -> row.forEach(to));
                case RangeEntry.Table _,
                        RangeEntry.Join _,
                        RangeEntry.Subquery _,
                        RangeEntry.CteReference _ -> {}
            }
        }
    }

    private static void eachOfFrom(Query.FromItem item, Consumer<Expr> to) {
        if (item instanceof Query.FromItem.Join join) {
            eachOfFrom(join.left(), to);
            eachOfFrom(join.right(), to);
            optional(join.condition(), to);
        } else {
            optional(((Query.FromItem.Entry) item).sample(), to);
        }
    }

    private static void optional(@Nullable Expr expression, Consumer<Expr> to) {
        if (expression != null) {
            to.accept(expression);
        }
    }

    /// Passes the subqueries in FROM and WITH to the consumer, but no subqueries in expressions.
    public static void eachSubquery(Query query, Consumer<Query> to) {
        for (var entry : query.range) {
            if (entry instanceof RangeEntry.Subquery subquery) {
                to.accept(subquery.query());
            }
        }
        query.ctes.forEach(cte -> to.accept(cte.query()));
    }

    /// Applies `by` to each expression of this query level, in place.
    public static void rewrite(Query query, UnaryOperator<Expr> by) {
        query.targets.replaceAll(target -> target.with(by.apply(target.expression())));
        query.returning.replaceAll(target -> target.with(by.apply(target.expression())));
        query.from.replaceAll(item -> rewrite(item, by));
        query.mergeActions.replaceAll(action ->
                new Query.MergeAction(
                        action.match(),
                        action.command(),
                        ExprTree.optional(action.condition(), by),
                        action.targets().stream()
                                .map(target -> target.with(by.apply(target.expression())))
                                .toList()));
        query.where = ExprTree.optional(query.where, by);
        query.having = ExprTree.optional(query.having, by);
        query.offset = ExprTree.optional(query.offset, by);
        query.limit = ExprTree.optional(query.limit, by);
        query.windows.replaceAll(window -> rewrite(window, by));
        query.range.replaceAll(entry -> rewrite(entry, by));
        var conflict = query.onConflict;
        if (conflict != null) {
            query.onConflict =
                    conflict.withAssignments(
                                    conflict.assignments().stream()
                                            .map(target ->
                                                    target.with(by.apply(target.expression())))
                                            .toList())
                            .withWhere(ExprTree.optional(conflict.where(), by));
        }
    }

    private static Query.FromItem rewrite(Query.FromItem item, UnaryOperator<Expr> by) {
        return switch (item) {
            case Query.FromItem.Entry(int entry, var sample) ->
                    new Query.FromItem.Entry(entry, ExprTree.optional(sample, by));
            case Query.FromItem.Join(var kind, var left, var right, var condition, int entry) ->
                    new Query.FromItem.Join(
                            kind,
                            rewrite(left, by),
                            rewrite(right, by),
                            ExprTree.optional(condition, by),
                            entry);
        };
    }

    private static Query.Window rewrite(Query.Window window, UnaryOperator<Expr> by) {
        return window.startOffset() == null && window.endOffset() == null
                ? window
                : window.withStartOffset(ExprTree.optional(window.startOffset(), by))
                        .withEndOffset(ExprTree.optional(window.endOffset(), by));
    }

    private static RangeEntry rewrite(RangeEntry entry, UnaryOperator<Expr> by) {
        return switch (entry) {
            case RangeEntry.Table _, RangeEntry.Subquery _, RangeEntry.CteReference _ -> entry;
            case RangeEntry.Function e -> e.withCalls(ExprTree.map(e.calls(), by));
            case RangeEntry.Values e -> {
                var rows = new ArrayList<List<Expr>>(e.rows().size());
                e.rows().forEach(row -> rows.add(ExprTree.map(row, by)));
                yield new RangeEntry.Values(
                        rows, e.isLateral(), e.alias(), e.columns(), e.types(), e.typmods());
            }
            case RangeEntry.Join e -> e.withExpressions(ExprTree.map(e.expressions(), by));
        };
    }
}
