package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The sort orders that a later step could use: a sort, grouping, or a merge join. Paths keep only
/// the useful part of their order, so that few of them survive. PostgreSQL's counterpart is
/// `truncate_useless_pathkeys`.
final class UsefulOrders {
    /// With more tables, no order is kept just for a merge join: each order multiplies the paths.
    private static final int MERGED_TABLES_MAX = 6;

    /// What the steps above the joins ask for.
    ///
    /// @param orders the orders by which rows will be sorted
    /// @param grouping the keys by which rows will be grouped, which may be sorted in any sequence
    record Wanted(List<List<Expr.SortKey>> orders, List<Expr.SortKey> grouping) {
        static final Wanted NONE = new Wanted(List.of(), List.of());
    }

    private final SortOrders orders;
    private final Wanted wanted;
    private final List<List<Path.Order>> sorted;
    private final Set<Expr> grouped;

    /// For each operand of a join's equality, the tables that the equality connects.
    private final Map<Expr, Long> joined = new HashMap<>();

    UsefulOrders(JoinGraph graph, Wanted wanted) {
        this.orders = graph.level.orders;
        this.wanted = wanted;
        sorted = wanted.orders().stream().map(orders::of).toList();
        grouped = orders.expressions(wanted.grouping());
        if (Long.bitCount(graph.tables) <= MERGED_TABLES_MAX
                && graph.level.planning.costs.isEnabled("enable_mergejoin")) {
            collectJoinKeys(graph);
        }
    }

    private void collectJoinKeys(JoinGraph graph) {
        for (var known : graph.classes.all()) {
            long tables =
                    known.members.stream()
                            .mapToLong(EquivalenceClass.Member::tables)
                            .reduce(0, (a, b) -> a | b);
            known.members.forEach(member -> addJoinKey(member.expression(), tables));
        }
        for (var clause : graph.joinClauses()) {
            if (clause.left != 0 && clause.right != 0 && MergeJoinPaths.isMergeable(clause)) {
                addJoinKey(clause.operand(0), clause.referenced);
                addJoinKey(clause.operand(1), clause.referenced);
            }
        }
    }

    private void addJoinKey(Expr operand, long tables) {
        joined.merge(orders.canonical(operand), tables, (a, b) -> a | b);
    }

    /// Returns the keys with which the wanted orders begin.
    List<Expr.SortKey> firstKeys() {
        return wanted.orders().stream()
                .flatMap(order -> orders.significant(order).stream().limit(1))
                .distinct()
                .toList();
    }

    /// Returns the useful part of an index's order.
    List<Path.Order> ofIndex(List<Path.Order> order, long table) {
        return of(orders.normalized(order), table);
    }

    /// Returns the useful part of the order of a path over these tables.
    List<Path.Order> of(List<Path.Order> order, long tables) {
        if (order.isEmpty()) {
            return order;
        }
        int length = 0;
        for (var other : sorted) {
            length = Math.max(length, SortOrders.shared(order, other));
        }
        // Where either direction would do, one is enough.
        if (length > 0 || !order.getFirst().isDescending()) {
            var merged =
                    SortOrders.leading(order, key -> (joined.getOrDefault(key, 0L) & ~tables) != 0);
            length = Math.max(length, merged.size());
            length = Math.max(length, SortOrders.leading(order, grouped::contains).size());
        }
        return order.subList(0, length);
    }

    /// Returns the orders to ask of a subquery with these columns, as in [QueryLevel#wantedOrders].
    List<List<Expr.SortKey>> ofSubquery(List<Expr> columns) {
        var all = new ArrayList<>(wanted.orders());
        all.add(wanted.grouping());
        return orders.bySlots(all, columns);
    }

    /// Returns the beginnings of the wanted orders that a table's own columns decide, for sorting
    /// and merging its children.
    Set<List<Expr.SortKey>> ofChildren(List<Expr> columns) {
        var all = new ArrayList<>(wanted.orders());
        all.add(wanted.grouping());
        var found = new LinkedHashSet<List<Expr.SortKey>>();
        for (var order : all) {
            var keys = new ArrayList<Expr.SortKey>();
            for (var key : orders.significant(order)) {
                if (key.operator() == 0 || !isComputedFrom(key.expression(), columns)) {
                    break;
                }
                keys.add(key);
            }
            if (!keys.isEmpty()) {
                found.add(keys);
            }
        }
        return found;
    }

    private static boolean isComputedFrom(Expr key, List<Expr> columns) {
        return !VolatilityCheck.isVolatile(key)
                && !PlanDraft.hasSet(key)
                && !ExprTree.contains(
                        key,
                        part ->
                                part instanceof Expr.Var
                                        ? !columns.contains(part)
                                        : part instanceof Expr.AggregateCall
                                                || part instanceof Expr.WindowCall
                                                || part instanceof Expr.Grouping
                                                || (part instanceof Expr.SubPlan subquery
                                                        && !PushedCondition.isInitPlan(subquery)));
    }
}
