package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Combines the conditions of one plan step. PostgreSQL's counterpart is `order_qual_clauses`.
final class Filters {

    private Filters() {}

    /// Returns the AND of the conditions, or null if there are none. Conditions with subqueries or
    /// user-defined functions come last; otherwise the written order is kept.
    static @Nullable Expr of(List<Clause> clauses, SlotResolver resolver) {
        if (clauses.isEmpty()) {
            return null;
        }
        var expressions = new ArrayList<Expr>(clauses.size());
        var later = new ArrayList<Expr>();
        for (var clause : clauses) {
            boolean isExpensive = ExprTree.contains(clause.expression, Costs::isExpensive);
            (isExpensive ? later : expressions).add(resolver.apply(clause.expression));
        }
        expressions.addAll(later);
        return Simplifier.conjunction(expressions);
    }
}
