package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Combines the conditions of one plan step. PostgreSQL's counterpart is `order_qual_clauses`.
/// Programs rely on the order: a cheap condition guards a costly one that would fail.
final class Filters {

    /// The COST of a function that declares none.
    private static final double USUAL_COST = 100;

    /// A function with a lower COST is as cheap as a condition of built-in operators.
    private static final double COSTLY_MIN = 10;

    /// The rank of a condition of row level security.
    private static final double POLICY = -1;

    private record Ranked(Expr condition, double rank) {}

    private Filters() {}

    /// Returns the AND of the conditions, or null if there are none. Cheap conditions come first,
    /// then user-defined functions by their COST, then correlated subqueries. Conditions of equal
    /// rank keep the written order. Only leakproof conditions precede those of a policy.
    static @Nullable Expr of(List<Clause> clauses, SlotResolver resolver, QueryLevel level) {
        if (clauses.isEmpty()) {
            return null;
        }
        var ranked = new ArrayList<Ranked>(clauses.size());
        boolean hasPolicy = clauses.stream().anyMatch(clause -> clause.isPolicy);
        for (var clause : clauses) {
            double rank =
                    clause.isPolicy
                            ? POLICY
                            : hasPolicy && isHarmless(clause.expression, level)
                                    ? POLICY - 1
                                    : rank(clause.expression, level.planning.context.catalog());
            ranked.add(new Ranked(resolver.apply(clause.expression), rank));
        }
        ranked.sort(Comparator.comparingDouble(Ranked::rank));
        return Simplifier.conjunction(ranked.stream().map(Ranked::condition).toList());
    }

    private static boolean isHarmless(Expr condition, QueryLevel level) {
        return level.policies.maySeeHiddenRows(condition)
                && !ExprTree.contains(level.expanded(condition), Costs::isExpensive);
    }

    /// Returns the rank of the expression's most costly part.
    private static double rank(Expr expression, CatalogView catalog) {
        double[] most = {Costs.isExpensive(expression) ? ownRank(expression, catalog) : 0};
        ExprTree.each(expression, child -> most[0] = Math.max(most[0], rank(child, catalog)));
        return most[0];
    }

    private static double ownRank(Expr node, CatalogView catalog) {
        if (node instanceof Expr.SubPlan subPlan && !subPlan.arguments().isEmpty()) {
            return Double.POSITIVE_INFINITY;
        }
        var routine =
                node instanceof Expr.FunctionCall call ? catalog.routine(call.function()) : null;
        double cost =
                routine == null || routine.cost().isEmpty()
                        ? USUAL_COST
                        : Double.parseDouble(routine.cost());
        return cost < COSTLY_MIN ? 0 : cost;
    }
}
