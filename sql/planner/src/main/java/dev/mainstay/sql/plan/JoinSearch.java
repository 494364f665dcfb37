package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Chooses the join order: by dynamic programming for a few tables, like PostgreSQL's
/// `standard_join_search`, and greedily for many.
final class JoinSearch {

    private static final int EXHAUSTIVE_TABLES_MAX = 9;

    private static final int CHAINS_MAX = 2;

    private final JoinGraph graph;
    private final JoinRules rules;
    private final JoinPaths paths;
    private final List<JoinRelation> tables;
    private final Map<Long, JoinRelation> relations = new HashMap<>();

    /// The joins that [#greedy] has chosen.
    private final List<JoinRelation> chosen = new ArrayList<>();

    JoinSearch(
            JoinGraph graph,
            Selectivity selectivity,
            UsefulOrders useful,
            List<JoinRelation> tables) {
        this.tables = tables;
        this.graph = graph;
        this.rules = new JoinRules(graph.outerJoins);
        this.paths = new JoinPaths(graph, rules, selectivity, useful, tables);
    }

    JoinRelation search(JoinTree tree) {
        for (var table : tables) {
            relations.put(table.tables, table);
        }
        JoinRelation found = null;
        if (tables.size() <= EXHAUSTIVE_TABLES_MAX) {
            found = allOrders();
        } else {
            found = greedy();
            var ordered = tables.stream().filter(JoinRelation::hasOrder).limit(CHAINS_MAX).toList();
            var firsts =
                    new LinkedHashSet<>(ordered.isEmpty() ? List.of(tables.getFirst()) : ordered);
            firsts.add(Collections.min(tables, Comparator.comparingDouble(table -> table.rows)));
            firsts.forEach(this::chain);
        }
        found = found == null ? asWritten(tree) : found;
        if (found == null) {
            throw new IllegalStateException("nothing to join");
        }
        return found;
    }

    private @Nullable JoinRelation allOrders() {
        var levels = new ArrayList<List<JoinRelation>>();
        levels.add(tables);
        for (int size = 2; size <= tables.size(); size++) {
            var made = new ArrayList<JoinRelation>();
            level(levels, size, made, false);
            if (made.isEmpty()) {
                level(levels, size, made, true);
            }
            levels.add(made);
        }
        return levels.getLast().isEmpty() ? null : levels.getLast().getFirst();
    }

    /// Builds all join relations of `size` tables.
    ///
    /// @param allowsCrossJoins whether to join also sets that nothing connects
    private void level(
            List<List<JoinRelation>> levels,
            int size,
            List<JoinRelation> made,
            boolean allowsCrossJoins) {
        for (int left = 1; left <= size / 2; left++) {
            for (var a : levels.get(left - 1)) {
                for (var b : levels.get(size - left - 1)) {
                    boolean isTwice = left * 2 == size && a.tables >= b.tables;
                    if (!isTwice && !TableSets.overlap(a.tables, b.tables)) {
                        boolean isConnected =
                                graph.areConnected(a.tables, b.tables)
                                        || rules.areConnected(a.tables, b.tables);
                        if (isConnected || allowsCrossJoins || (left == 1 && isUnconnected(a, b))) {
                            var joined = join(a, b);
                            if (joined != null && !made.contains(joined)) {
                                made.add(joined);
                            }
                        }
                    }
                }
            }
        }
    }

    /// Returns whether one of the two is connected to no other table.
    private boolean isUnconnected(JoinRelation a, JoinRelation b) {
        return isUnconnected(a.tables) || isUnconnected(b.tables);
    }

    private boolean isUnconnected(long tables) {
        long others = graph.tables & ~tables;
        return !graph.areConnected(tables, others) && !rules.areConnected(tables, others);
    }

    private @Nullable JoinRelation join(JoinRelation a, JoinRelation b) {
        var choice = rules.choose(a.tables, b.tables);
        if (choice == null) {
            return null;
        }
        long both = a.tables | b.tables;
        var known = relations.get(both);
        var clauses = graph.between(a.tables, b.tables);
        var result = known == null ? new JoinRelation(both, rows(a, b, choice, clauses)) : known;
        paths.add(result, a, b, choice, clauses);
        if (result.paths.isEmpty()) {
            return null;
        }
        relations.put(both, result);
        return result;
    }

    private double rows(
            JoinRelation a, JoinRelation b, JoinRules.Choice choice, List<Clause> clauses) {
        var left = choice.isReversed() ? b : a;
        var right = choice.isReversed() ? a : b;
        var join = choice.join();
        var kind = join == null ? Query.JoinKind.INNER : join.kind;
        return paths.rows(kind, left, right, clauses);
    }

    /// Repeatedly joins the pair with the cheapest result. Returns null at a dead end.
    private @Nullable JoinRelation greedy() {
        var left = new ArrayList<>(tables);
        while (left.size() > 1) {
            var best = cheapestPair(left, false);
            best = best == null ? cheapestPair(left, true) : best;
            if (best == null) {
                return null;
            }
            long joined = best.tables;
            left.removeIf(relation -> TableSets.contains(joined, relation.tables));
            left.add(best);
            chosen.add(best);
        }
        return left.getFirst();
    }

    private @Nullable JoinRelation cheapestPair(
            List<JoinRelation> sides, boolean allowsCrossJoins) {
        JoinRelation best = null;
        for (int i = 0; i < sides.size(); i++) {
            for (int j = i + 1; j < sides.size(); j++) {
                best = better(best, sides.get(i), sides.get(j), allowsCrossJoins);
            }
        }
        return best;
    }

    private @Nullable JoinRelation better(
            @Nullable JoinRelation best, JoinRelation a, JoinRelation b, boolean allowsCrossJoins) {
        if (!allowsCrossJoins
                && !graph.areConnected(a.tables, b.tables)
                && !rules.areConnected(a.tables, b.tables)) {
            return best;
        }
        var known = relations.get(a.tables | b.tables);
        var joined = known == null ? join(a, b) : known;
        var path = joined == null ? null : joined.cheapest();
        if (joined == null || path == null) {
            return best;
        }
        var rival = best == null ? null : best.cheapest();
        return rival == null || path.cost().total() < rival.cost().total() ? joined : best;
    }

    /// Joins the other tables to `first` one by one, the most selective first. Unlike [#greedy],
    /// this order lets nested loops keep the first table's order and stop early. The paths are
    /// added to those of the whole join, unless the chain meets a dead end.
    private void chain(JoinRelation first) {
        var joined = first;
        while (joined != null && joined.tables != graph.tables) {
            var next = mostSelective(joined, tables, false);
            // The right side of an outer join must come as a whole.
            next = next == null ? mostSelective(joined, chosen, false) : next;
            next = next == null ? mostSelective(joined, tables, true) : next;
            joined = next == null ? null : join(joined, next);
        }
    }

    private @Nullable JoinRelation mostSelective(
            JoinRelation joined, List<JoinRelation> others, boolean allowsCrossJoins) {
        JoinRelation best = null;
        double least = 0;
        for (var other : others) {
            boolean isCandidate =
                    !TableSets.overlap(joined.tables, other.tables)
                            && (allowsCrossJoins
                                    || graph.areConnected(joined.tables, other.tables));
            var choice = isCandidate ? rules.choose(joined.tables, other.tables) : null;
            if (choice != null) {
                double rows =
                        rows(joined, other, choice, graph.between(joined.tables, other.tables));
                if (best == null || rows < least) {
                    best = other;
                    least = rows;
                }
            }
        }
        return best;
    }

    /// Joins in the statement's own order, which is always legal. Returns null if the tree has no
    /// table.
    private @Nullable JoinRelation asWritten(JoinTree tree) {
        return switch (tree) {
            case JoinTree.Leaf leaf -> known(graph.level.bits(leaf.entry()));
            case JoinTree.Inner inner -> {
                JoinRelation joined = null;
                for (var item : inner.items()) {
                    joined = forced(joined, asWritten(item));
                }
                yield joined;
            }
            case JoinTree.Outer outer -> forced(asWritten(outer.left()), asWritten(outer.right()));
        };
    }

    private JoinRelation known(long tables) {
        var relation = relations.get(tables);
        if (relation == null) {
            throw new IllegalStateException("a table is missing");
        }
        return relation;
    }

    private @Nullable JoinRelation forced(@Nullable JoinRelation a, @Nullable JoinRelation b) {
        if (a == null || b == null) {
            return a == null ? b : a;
        }
        var joined = join(a, b);
        if (joined == null) {
            throw new IllegalStateException("no way to join the tables as written");
        }
        return joined;
    }
}
