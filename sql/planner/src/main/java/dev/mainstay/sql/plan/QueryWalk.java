package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import org.jspecify.annotations.Nullable;

/// Visits all of a query, its subqueries included. PostgreSQL's counterpart is `query_tree_walker`.
final class QueryWalk {

    /// Receives every expression node and range entry. `depth` is 0 in the query where the walk
    /// began, and grows with each subquery.
    interface Visitor {

        void expression(Expr node, int depth);

        default void entry(RangeEntry entry, int depth) {}

        default void query(Query query) {}
    }

    private final Visitor visitor;

    private QueryWalk(Visitor visitor) {
        this.visitor = visitor;
    }

    static void all(Query query, Visitor visitor) {
        new QueryWalk(visitor).query(query, 0);
    }

    static void expression(Expr expression, Visitor visitor) {
        new QueryWalk(visitor).walk(expression, 0);
    }

    private void query(Query query, int depth) {
        visitor.query(query);
        for (var entry : query.range) {
            visitor.entry(entry, depth);
            entry(entry, depth);
        }
        query.ctes.forEach(cte -> query(cte.query(), depth + 1));
        query.from.forEach(item -> from(item, depth));
        walk(query.where, depth);
        query.targets.forEach(target -> walk(target.expression(), depth));
        query.returning.forEach(target -> walk(target.expression(), depth));
        walk(query.having, depth);
        walk(query.limit, depth);
        walk(query.offset, depth);
        for (var window : query.windows) {
            walk(window.startOffset(), depth);
            walk(window.endOffset(), depth);
        }
        for (var action : query.mergeActions) {
            walk(action.condition(), depth);
            action.targets().forEach(target -> walk(target.expression(), depth));
        }
        if (query.onConflict != null) {
            query.onConflict.assignments().forEach(target -> walk(target.expression(), depth));
            walk(query.onConflict.where(), depth);
        }
    }

    private void entry(RangeEntry entry, int depth) {
        switch (entry) {
            case RangeEntry.Subquery e -> query(e.query(), depth + 1);
            case RangeEntry.Function e -> e.calls().forEach(call -> walk(call, depth));
            case RangeEntry.Values e ->
                    e.rows().forEach(row -> row.forEach(value -> walk(value, depth)));
            case RangeEntry.Table _, RangeEntry.Join _, RangeEntry.CteReference _ -> {}
        }
    }

    private void from(Query.FromItem item, int depth) {
        if (item instanceof Query.FromItem.Join join) {
            from(join.left(), depth);
            from(join.right(), depth);
            walk(join.condition(), depth);
        } else {
            walk(((Query.FromItem.Entry) item).sample(), depth);
        }
    }

    private void walk(@Nullable Expr expression, int depth) {
        if (expression == null) {
            return;
        }
        visitor.expression(expression, depth);
        if (expression instanceof Expr.SubLink link) {
            query(link.query(), depth + 1);
        }
        ExprTree.each(expression, child -> walk(child, depth));
    }
}
