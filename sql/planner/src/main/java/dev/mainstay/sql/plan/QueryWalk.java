package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.RangeEntry;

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
        query.range.forEach(entry -> visitor.entry(entry, depth));
        QueryTree.eachSubquery(query, subquery -> query(subquery, depth + 1));
        QueryTree.eachButJoins(query, expression -> walk(expression, depth));
    }

    private void walk(Expr expression, int depth) {
        visitor.expression(expression, depth);
        if (expression instanceof Expr.SubLink link) {
            query(link.query(), depth + 1);
        }
        ExprTree.each(expression, child -> walk(child, depth));
    }
}
