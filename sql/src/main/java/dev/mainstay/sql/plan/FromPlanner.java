package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.Recheck;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Plans FROM and WHERE of a level: how each entry is scanned, and how they are joined.
/// PostgreSQL's counterpart is `query_planner`.
final class FromPlanner {

    /// Ordinary columns first; a row's revision comes right behind its key.
    private static final Comparator<Integer> ATTRIBUTES =
            Comparator.comparingInt(number -> number > 0 ? number : Short.MAX_VALUE - number);

    final ExpressionPreprocessor preparer;

    private final QueryLevel level;
    private final Costs costs;
    private JoinTree written;
    private List<Integer> locked = List.of();
    private @Nullable RecheckPlanner recheck;
    private final Map<Integer, TreeMap<Integer, Expr>> used = new HashMap<>();

    FromPlanner(QueryLevel level) {
        this.level = level;
        this.costs = level.planning.costs;
        this.written = new JoinTreeBuilder(level).query(level.scope, level.keepsColumns());
        this.preparer = new ExpressionPreprocessor(level, level.scope);
    }

    /// Adds WHERE conditions that are already preprocessed.
    void restrict(List<Expr> conditions) {
        if (!conditions.isEmpty()) {
            var more = JoinTree.Condition.ready(level.scope, conditions);
            written = new JoinTree.Inner(List.of(written), List.of(more));
        }
    }

    /// Declares that a step above locks the rows of these entries. Call it before [#plan].
    void lock(List<Integer> entries) {
        locked = entries;
        level.keepsSemiJoinMatches = !entries.isEmpty();
    }

    /// Returns how a locking step rechecks a row of `step`. Call it after [#plan].
    Recheck recheck(PlanDraft step) {
        return Objects.requireNonNull(recheck).plan(step.layout());
    }

    /// @param needed expressions that later steps will evaluate over the rows
    /// @param wanted a sort order that would be useful
    /// @param top how many leading rows are needed, or null for all
    PlanDraft plan(List<Expr> needed, List<Expr.SortKey> wanted, @Nullable Expr top) {
        needed.forEach(this::use);
        long referenced = 0;
        for (int entry : locked) {
            use(RowLockPlanner.key(entry));
            use(RowLockPlanner.revision(entry));
            referenced |= level.bits(entry);
        }
        var reduced = new OuterJoinReduction(level).reduce(written, 0, List.of());
        use(reduced);
        for (var expression : needed) {
            referenced |= level.bits(expression);
        }
        for (long rest = level.bits(reduced); rest != 0; rest &= rest - 1) {
            for (var column : new ScanPlanner(level).lateralReferences(level.entry(rest & -rest))) {
                use(column);
                referenced |= level.bits(column);
            }
        }
        for (int i = 0; i < level.placeholders().size(); i++) {
            use(level.placeholders().get(i).expression());
        }
        var tree =
                new JoinRemoval(level)
                        .reduce(
                                OuterJoinReduction.withoutNulls(level, reduced, referenced),
                                referenced);
        if (!locked.isEmpty()) {
            recheck = new RecheckPlanner(level, tree, locked);
            recheck.witnesses().forEach(this::use);
        }
        var graph = new JoinGraph(level, tree);
        var gate = Simplifier.conjunction(graph.oneTimeFilters);
        if (gate instanceof Expr.Const && !gate.equals(Simplifier.TRUE)) {
            return emptyResult();
        }
        if (graph.tables == 0) {
            var condition = gate.equals(Simplifier.TRUE) ? null : gate;
            var cost = new Plan.Cost(0, Costs.TUPLE, 1, 0);
            return new PlanDraft(
                    new Plan.Result(List.of(), condition, cost), RowLayout.EMPTY, List.of());
        }
        var step = joined(graph, tree, wanted, top);
        return gate.equals(Simplifier.TRUE)
                ? step
                : step.with(new Plan.OneTimeFilter(step.plan(), gate, step.plan().cost()));
    }

    private void use(JoinTree tree) {
        switch (tree) {
            case JoinTree.Leaf _ -> {}
            case JoinTree.Inner inner -> {
                inner.items().forEach(this::use);
                JoinTree.parts(inner.conditions()).forEach(this::use);
            }
            case JoinTree.Outer outer -> {
                use(outer.left());
                use(outer.right());
                JoinTree.parts(outer.conditions()).forEach(this::use);
            }
        }
    }

    private void use(Expr expression) {
        if (expression instanceof Expr.Var column) {
            used.computeIfAbsent(column.entry(), _ -> new TreeMap<>(ATTRIBUTES))
                    .put(column.attribute(), column);
        } else {
            ExprTree.each(expression, this::use);
        }
    }

    private List<Expr> columns(int entry) {
        var columns = used.get(entry);
        return columns == null ? List.of() : new ArrayList<>(columns.values());
    }

    /// Returns a plan without rows, for a condition that is never true.
    private PlanDraft emptyResult() {
        var columns = new ArrayList<Expr>();
        var nulls = new ArrayList<Expr>();
        for (var entry : used.values()) {
            for (var column : entry.values()) {
                columns.add(column);
                nulls.add(new Expr.Const(column.type(), column.typmod(), null, 0));
            }
        }
        var cost = new Plan.Cost(0, 0, 0, Costs.width(columns));
        return new PlanDraft(
                new Plan.Result(nulls, Simplifier.FALSE, cost), new RowLayout(columns), List.of());
    }

    private PlanDraft joined(
            JoinGraph graph, JoinTree tree, List<Expr.SortKey> wanted, @Nullable Expr top) {
        var order = SortOrders.of(graph, wanted);
        var selectivity = new Selectivity(new ColumnEstimates(level));
        var finder = new TablePaths(graph, selectivity, order);
        var scans = new ScanPlanner(level);
        var tables = new ArrayList<JoinRelation>();
        for (long rest = graph.tables; rest != 0; rest &= rest - 1) {
            int entry = level.entry(rest & -rest);
            var table = scans.table(entry, columns(entry), graph.filters(rest & -rest));
            finder.find(table);
            var relation = new JoinRelation(table.bit, table.rows);
            relation.paths.addAll(table.paths);
            tables.add(relation);
        }
        var relation =
                tables.size() == 1
                        ? tables.getFirst()
                        : new JoinSearch(graph, selectivity).search(tables, tree);
        var path = choose(relation, order, top);
        var step = new PathBuilder(graph).build(path);
        boolean isOrdered = SortOrders.satisfies(path.order(), order);
        return new PlanDraft(step.plan(), step.layout(), isOrdered ? wanted : List.of());
    }

    /// Returns the cheapest path for the needed rows, counting a sort where one is required.
    private Path choose(JoinRelation relation, List<Path.Order> order, @Nullable Expr top) {
        Path best = null;
        double least = 0;
        for (var path : relation.paths) {
            if (path.requiredOuter() != 0) {
                continue;
            }
            var cost = path.cost();
            if (!SortOrders.satisfies(path.order(), order)) {
                cost = costs.sorted(cost, order.size(), top);
            }
            double total = top == null ? cost.total() : costs.limited(cost, null, top).total();
            if (best == null || total < least) {
                best = path;
                least = total;
            }
        }
        if (best == null) {
            throw new IllegalStateException("no way to read the tables");
        }
        return best;
    }
}
