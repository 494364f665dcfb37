package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/// Compares the sort order of a path with the required one. PostgreSQL's counterpart is
/// `pathkeys.c`.
final class SortOrders {

    private SortOrders() {}

    static Path.Order of(JoinGraph graph, Expr.SortKey key) {
        int family = 0;
        boolean isDescending = key.isDescending();
        for (var member : OperatorFamilies.of(key.operator())) {
            family = member.family();
            isDescending = member.strategy() == OperatorFamilies.GREATER;
        }
        return new Path.Order(
                graph.classes.canonical(key.expression(), 0),
                family,
                isDescending,
                key.areNullsFirst());
    }

    /// Converts sort keys, and drops those that are constant or repeated.
    static List<Path.Order> of(JoinGraph graph, List<Expr.SortKey> keys) {
        var order = new ArrayList<Path.Order>(keys.size());
        var seen = new HashSet<Expr>();
        for (var key : keys) {
            var one = of(graph, key);
            boolean isKnown =
                    graph.level.bits(one.expression()) == 0
                            && !VolatilityCheck.isVolatile(one.expression());
            if (!isKnown && seen.add(one.expression())) {
                order.add(one);
            }
        }
        return order;
    }

    static List<Path.Order> reversed(List<Path.Order> order) {
        var reversed = new ArrayList<Path.Order>(order.size());
        for (var key : order) {
            reversed.add(
                    new Path.Order(
                            key.expression(),
                            key.family(),
                            !key.isDescending(),
                            !key.areNullsFirst()));
        }
        return reversed;
    }

    static boolean satisfies(List<Path.Order> order, List<Path.Order> wanted) {
        return order.size() >= wanted.size() && order.subList(0, wanted.size()).equals(wanted);
    }

    /// Returns whether this order saves a sort.
    static boolean isUseful(List<Path.Order> order, List<Path.Order> wanted) {
        return !wanted.isEmpty() && satisfies(order, wanted);
    }
}
