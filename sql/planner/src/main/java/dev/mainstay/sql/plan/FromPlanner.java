package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.Recheck;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.TableUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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

    private JoinTree written;
    private List<Integer> locked = List.of();
    private @Nullable RecheckPlanner recheck;
    private final Map<Integer, TreeMap<Integer, Expr>> used = new HashMap<>();

    /// The used columns that something needs besides a condition on their own table.
    private final Set<Expr> outputs = new HashSet<>();

    FromPlanner(QueryLevel level) {
        this.level = level;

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

    /// Returns the cheapest plan for all rows, in any order.
    PlanDraft plan(List<Expr> needed) {
        return Candidates.cheapest(candidates(needed, UsefulOrders.Wanted.NONE));
    }

    /// Returns the [Candidates].
    ///
    /// @param needed expressions that later steps will evaluate over the rows
    List<PlanDraft> candidates(List<Expr> needed, UsefulOrders.Wanted wanted) {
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
        if (locked.isEmpty()) {
            tree = new FullJoinFilters(level).apply(tree, List.of());
        } else {
            recheck = new RecheckPlanner(level, tree, locked);
            recheck.witnesses().forEach(this::use);
        }
        var graph = new JoinGraph(level, tree);
        var gate = Simplifier.conjunction(graph.oneTimeFilters);
        if (gate instanceof Expr.Const && !gate.equals(Simplifier.TRUE)) {
            return List.of(emptyResult());
        }
        if (graph.tables == 0) {
            var condition = gate.equals(Simplifier.TRUE) ? null : gate;
            var cost = new Plan.Cost(0, Costs.TUPLE, 1, 0);
            return List.of(
                    new PlanDraft(
                            new Plan.Result(List.of(), condition, cost),
                            RowLayout.EMPTY,
                            List.of()));
        }
        var steps = joined(graph, tree, wanted);
        return gate.equals(Simplifier.TRUE)
                ? steps
                : Candidates.map(
                        steps,
                        step ->
                                step.with(
                                        new Plan.OneTimeFilter(
                                                step.plan(), gate, step.plan().cost())));
    }

    private void use(JoinTree tree) {
        switch (tree) {
            case JoinTree.Leaf(int entry) -> level.policies.of(entry).forEach(this::useInCondition);
            case JoinTree.Inner inner -> {
                inner.items().forEach(this::use);
                JoinTree.parts(inner.conditions()).forEach(this::useInCondition);
            }
            case JoinTree.Outer outer -> {
                use(outer.left());
                use(outer.right());
                JoinTree.parts(outer.conditions()).forEach(this::use);
            }
        }
    }

    private void use(Expr expression) {
        use(expression, true);
    }

    private void useInCondition(Expr condition) {
        use(condition, !TableSets.isSingle(level.bits(condition)));
    }

    private void use(Expr expression, boolean isOutput) {
        if (expression instanceof Expr.Var column) {
            used.computeIfAbsent(column.entry(), _ -> new TreeMap<>(ATTRIBUTES))
                    .put(column.attribute(), column);
            if (isOutput) {
                outputs.add(column);
            }
        } else {
            ExprTree.each(expression, child -> use(child, isOutput));
        }
    }

    /// Marks the columns as outputs that a join reads although the query only filters by them.
    private void useInJoins(JoinGraph graph) {
        graph.joinClauses().forEach(clause -> use(clause.expression));
        for (var known : graph.classes.all()) {
            if (known.constant() == null) {
                known.members.forEach(member -> use(member.expression()));
            }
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

    private List<PlanDraft> joined(JoinGraph graph, JoinTree tree, UsefulOrders.Wanted wanted) {
        level.orders.equate(graph.classes);
        useInJoins(graph);
        var useful = new UsefulOrders(graph, wanted);
        var selectivity = new Selectivity(new ColumnEstimates(level), graph.impliedFilters);
        var finder = new TablePaths(graph, selectivity, useful);
        var subqueries = new SubqueryPaths(graph, selectivity, useful, finder);
        var tables = new ArrayList<JoinRelation>();
        for (long rest = graph.tables; rest != 0; rest &= rest - 1) {
            int entry = level.entry(rest & -rest);
            if (level.member(entry).entry() instanceof RangeEntry.Table source) {
                var stored = level.planning.relation(source);
                var table =
                        new BaseTable(
                                level,
                                entry,
                                columns(entry),
                                graph.filters(rest & -rest),
                                stored,
                                null,
                                List.of());
                // A recheck evaluates the filters of all tables again.
                if (recheck == null) {
                    table.outputs = table.columns.stream().filter(outputs::contains).toList();
                }
                if (ChildPaths.isNeeded(source, stored, level.planning.context.catalog())) {
                    new ChildPaths(table, source, finder, useful)
                            .find(source.isOnly(), purpose(entry));
                } else {
                    finder.find(table, stored);
                }
                tables.add(new JoinRelation(table.bit, table.rows));
                tables.getLast().paths.addAll(table.paths);
            } else {
                tables.add(subqueries.find(entry, columns(entry)));
            }
        }
        var relation =
                tables.size() == 1
                        ? tables.getFirst()
                        : new JoinSearch(graph, selectivity, useful, tables).search(tree);
        var steps = new ArrayList<PlanDraft>();
        for (var path : relation.paths) {
            if (path.requiredOuter() == 0) {
                var step = new PathBuilder(graph).build(path);
                steps.add(new PlanDraft(step.plan(), step.layout(), path.order()));
            }
        }
        if (steps.isEmpty()) {
            throw new IllegalStateException("no way to read the tables");
        }
        return steps;
    }

    private TableUse.Purpose purpose(int entry) {
        if (!locked.contains(entry)) {
            return TableUse.Purpose.READ;
        }
        return entry == level.scope.query.resultEntry
                ? TableUse.Purpose.WRITE
                : TableUse.Purpose.LOCK_ROWS;
    }
}
