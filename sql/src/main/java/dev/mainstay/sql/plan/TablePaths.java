package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Creates the paths for one table: a sequential scan, index scans, and index scans parameterized
/// by other tables. PostgreSQL's counterparts are `set_rel_pathlist` and `indxpath.c`.
final class TablePaths {

    /// The cost of seeking in an index, and below of fetching one row by its key.
    private static final double SEEK = 0.1;

    private static final double FETCH = 0.1;

    /// The limit for combining parameterizations.
    private static final int MOST_COMBINATIONS = 12;

    /// Up to so many branches of an OR exclude each other by conditions, whose size is quadratic.
    private static final int EXCLUSIVE_BRANCHES_MAX = 8;

    /// Of a table's conditions, only so many ORs are tried, and only so many other conditions may
    /// help to bound the index scan of a branch.
    private static final int CONDITIONS_TRIED_MAX = 16;

    private final JoinGraph graph;
    private final Selectivity selectivity;
    private final List<Path.Order> wanted;

    TablePaths(JoinGraph graph, Selectivity selectivity, List<Path.Order> wanted) {
        this.graph = graph;
        this.selectivity = selectivity;
        this.wanted = wanted;
    }

    void find(BaseTable table) {
        var filters = BaseTable.expressions(table.filters);
        var relation = table.relation;
        if (relation == null) {
            addSubPlanPath(table, filters);
            return;
        }
        table.unfilteredRows = ColumnEstimates.rows(graph.level.planning.context, relation);
        table.rows = Math.max(1, table.unfilteredRows * selectivity.of(filters));
        if (SystemTableEstimates.isComputed(relation)) {
            computed(table, relation);
            return;
        }
        table.paths.add(seqScan(table));
        var keys = new ArrayList<IndexExpressions>();
        for (var index : relation.indexes()) {
            if (index.isValid() && index.method().equals("btree")) {
                var key = IndexExpressions.of(table, relation, index);
                if (key.isUsable(table.filters)) {
                    keys.add(key);
                }
            }
        }
        for (var key : keys) {
            addIndexPaths(table, key);
        }
        addOrPaths(table, keys);
        var joinClauses = movableClauses(table);
        for (long requiredOuter : combinations(joinClauses, table.bit)) {
            for (var key : keys) {
                addParameterizedPath(table, key, joinClauses, requiredOuter);
            }
        }
        PathPruning.prune(table.paths);
    }

    /// Adds the only path of a subquery, function, VALUES list or CTE.
    private void addSubPlanPath(BaseTable table, List<Expr> filters) {
        var step = java.util.Objects.requireNonNull(table.subPlan);
        var input = step.plan().cost();
        table.unfilteredRows = Math.max(1, input.rows());
        table.rows = Math.max(1, table.unfilteredRows * selectivity.of(filters));
        long requiredOuter = 0;
        for (var value : table.lateralParameters) {
            requiredOuter |= graph.level.bits(value.value());
        }
        var cost =
                new Plan.Cost(
                        input.startup(),
                        input.total() + table.unfilteredRows * Costs.of(filters),
                        table.rows,
                        input.width());
        var order = new ArrayList<Path.Order>();
        for (var key : step.order()) {
            order.add(SortOrders.of(graph, key));
        }
        table.paths.add(new Path.Scan(table, null, List.of(), requiredOuter, cost, order));
    }

    private Path seqScan(BaseTable table) {
        double bytes = Costs.width(table.columns) + 32.0;
        var context = graph.level.planning.context;
        double total =
                table.unfilteredRows * (Costs.TUPLE + bytes / Costs.PAGE_BYTES)
                        + table.unfilteredRows * Costs.of(BaseTable.expressions(table.filters))
                        + (context.isEnabled("enable_seqscan") ? 0 : Costs.DISABLED);
        return scan(table, null, List.of(), 0, 0, total, table.rows, List.of());
    }

    private static Path scan(
            BaseTable table,
            @Nullable IndexUse use,
            List<Clause> joinClauses,
            long requiredOuter,
            double startup,
            double total,
            double rows,
            List<Path.Order> order) {
        var cost = new Plan.Cost(startup, startup + total, rows, Costs.width(table.columns));
        return new Path.Scan(table, use, joinClauses, requiredOuter, cost, order);
    }

    private void addIndexPaths(BaseTable table, IndexExpressions keys) {
        var use = new IndexMatcher(keys, table.filters).match();
        var order = keys.order(graph, use.equal().size());
        boolean isUseful = SortOrders.isUseful(order, wanted);
        if (use.isBounded() || keys.index().predicate() != null || isUseful) {
            table.paths.add(indexPath(table, use, List.of(), 0, isUseful ? order : List.of()));
        }
        var backward = SortOrders.reversed(order);
        if (SortOrders.isUseful(backward, wanted)) {
            table.paths.add(indexPath(table, use.backward(), List.of(), 0, backward));
        }
    }

    /// Adds paths that read `a = 1 OR b = 2` by one index scan for each branch.
    private void addOrPaths(BaseTable table, List<IndexExpressions> keys) {
        int tried = 0;
        for (var filter : table.filters) {
            if (filter.expression instanceof Expr.Bool either
                    && either.kind() == Expr.BoolKind.OR
                    && !VolatilityCheck.isVolatile(either)
                    && tried++ < CONDITIONS_TRIED_MAX) {
                var others = new ArrayList<>(table.filters);
                others.remove(filter);
                if (either.arguments().size() <= EXCLUSIVE_BRANCHES_MAX) {
                    exclusive(table, either.arguments(), others, keys);
                } else {
                    overlapping(table, either.arguments(), others, keys);
                }
            }
        }
    }

    /// Adds a path in which each branch excludes the rows of the earlier branches.
    private void exclusive(
            BaseTable table,
            List<Expr> branches,
            List<Clause> others,
            List<IndexExpressions> keys) {
        var parts = new ArrayList<Path>();
        var earlier = new ArrayList<Clause>();
        for (var branch : branches) {
            var filters = with(table, others, branch);
            filters.addAll(earlier);
            var part = branch(table, table.columns, filters, keys);
            if (part == null) {
                return;
            }
            parts.add(part);
            earlier.add(filter(table, new Expr.BooleanTest(branch, true, true, 0)));
        }
        table.paths.add(new Path.IndexOr(table, parts, false, List.of(), sum(parts)));
    }

    /// Adds a path in which each branch produces all its rows, and duplicates are removed by row
    /// key. Other conditions are checked once, after that, unless they are small enough to be
    /// repeated.
    private void overlapping(
            BaseTable table,
            List<Expr> branches,
            List<Clause> others,
            List<IndexExpressions> keys) {
        var columns = new LinkedHashSet<>(table.columns);
        columns.add(RowLockPlanner.key(table.entry));
        var keyed = List.copyOf(columns);
        var repeated =
                others.stream().filter(TablePaths::isSmall).limit(CONDITIONS_TRIED_MAX).toList();
        var parts = new ArrayList<Path>();
        for (var branch : branches) {
            var part = branch(table, keyed, with(table, repeated, branch), keys);
            if (part == null) {
                return;
            }
            parts.add(part);
        }
        var rest = new ArrayList<>(others);
        rest.removeAll(repeated);
        var found = sum(parts);
        double each = Costs.TUPLE + Costs.of(BaseTable.expressions(rest));
        double total = found.total() + found.rows() * each;
        var cost = new Plan.Cost(total, total, Math.min(found.rows(), table.rows), found.width());
        table.paths.add(new Path.IndexOr(table, parts, true, rest, cost));
    }

    /// Returns whether the condition only compares columns, constants and parameters.
    private static boolean isSmall(Clause clause) {
        return clause.expression instanceof Expr.OperatorCall call
                && !VolatilityCheck.isVolatile(call)
                && call.arguments().stream()
                        .map(e -> e instanceof Expr.Relabel label ? label.argument() : e)
                        .allMatch(e ->
                                e instanceof Expr.Var
                                        || e instanceof Expr.Const
                                        || e instanceof Expr.Param);
    }

    private List<Clause> with(BaseTable table, List<Clause> others, Expr branch) {
        var filters = new ArrayList<>(others);
        Simplifier.conjuncts(branch).forEach(part -> filters.add(filter(table, part)));
        return filters;
    }

    private Clause filter(BaseTable table, Expr condition) {
        return new Clause(graph.level, condition, table.bit, 0, 0, null);
    }

    private static Plan.Cost sum(List<Path> parts) {
        double total = 0;
        double rows = 0;
        for (var part : parts) {
            total += part.cost().total();
            rows += part.cost().rows();
        }
        var first = parts.getFirst().cost();
        return new Plan.Cost(first.startup(), total, rows, first.width());
    }

    /// Returns the cheapest index path for a branch, or null if the branch bounds no index.
    private @Nullable Path branch(
            BaseTable table,
            List<Expr> columns,
            List<Clause> filters,
            List<IndexExpressions> keys) {
        var own =
                new BaseTable(
                        graph.level,
                        table.entry,
                        columns,
                        filters,
                        table.relation,
                        null,
                        List.of());
        own.unfilteredRows = table.unfilteredRows;
        Path best = null;
        for (var key : keys) {
            var use = new IndexMatcher(key, filters).match();
            if (use.isBounded()) {
                var path = indexPath(own, use, List.of(), 0, List.of());
                if (best == null || path.cost().total() < best.cost().total()) {
                    best = path;
                }
            }
        }
        return best;
    }

    /// @param joinClauses join conditions that the scan enforces through its parameters
    private Path indexPath(
            BaseTable table,
            IndexUse use,
            List<Clause> joinClauses,
            long requiredOuter,
            List<Path.Order> order) {
        var bounding = BaseTable.expressions(use.bounding());
        double found =
                use.isUnique() ? 1 : Math.max(1, table.unfilteredRows * selectivity.of(bounding));
        var rest = new ArrayList<Expr>();
        var exact = new HashSet<>(use.exact());
        for (var clause : table.filters) {
            if (!exact.contains(clause)) {
                rest.add(clause.expression);
            }
        }
        for (var clause : joinClauses) {
            if (!exact.contains(clause)) {
                rest.add(clause.expression);
            }
        }
        double bytes = Costs.width(table.columns) + 32.0;
        double each =
                use.index().holdsRows()
                        ? Costs.TUPLE + bytes / Costs.PAGE_BYTES
                        : Costs.INDEX_TUPLE + FETCH + Costs.TUPLE;
        double seeks = use.anyOf() == null ? 1 : Selectivity.elements(use.anyOf());
        double rows = Math.max(use.isUnique() ? 0.01 : 1, found * selectivity.of(rest));
        return scan(
                table,
                use,
                joinClauses,
                requiredOuter,
                SEEK,
                SEEK * (seeks - 1) + found * (each + Costs.of(rest)),
                Math.min(rows, found),
                order);
    }

    /// Returns the join conditions that a parameterized scan of this table could evaluate.
    private List<Clause> movableClauses(BaseTable table) {
        var found = new ArrayList<Clause>();
        for (var clause : graph.joinClauses()) {
            if (clause.canMoveTo(table.bit)) {
                found.add(clause);
            }
        }
        for (var known : graph.classes.all()) {
            if (known.constant() != null) {
                continue;
            }
            for (var own : known.members) {
                if (own.tables() != table.bit) {
                    continue;
                }
                for (var other : known.members) {
                    if (!TableSets.overlap(other.tables(), table.bit)) {
                        var condition = known.equal(own, other);
                        long tables = own.tables() | other.tables();
                        found.add(new Clause(graph.level, condition, tables, 0, 0, known));
                    }
                }
            }
        }
        return found;
    }

    /// Returns the sets of other tables that are worth trying as parameterizations.
    private static Set<Long> combinations(List<Clause> joinClauses, long own) {
        var sets = new LinkedHashSet<Long>();
        for (var clause : joinClauses) {
            sets.add(clause.referenced & ~own);
        }
        for (long a : List.copyOf(sets)) {
            if (sets.size() >= MOST_COMBINATIONS) {
                break;
            }
            for (long b : List.copyOf(sets)) {
                if (sets.size() < MOST_COMBINATIONS) {
                    sets.add(a | b);
                }
            }
        }
        return sets;
    }

    private void addParameterizedPath(
            BaseTable table, IndexExpressions keys, List<Clause> joinClauses, long requiredOuter) {
        var given = usableClauses(table, joinClauses, requiredOuter);
        var all = new ArrayList<>(table.filters);
        all.addAll(given);
        var use = new IndexMatcher(keys, all).match();
        long used = 0;
        for (var clause : use.bounding()) {
            used |= clause.referenced & ~table.bit;
        }
        if (used == requiredOuter) {
            table.paths.add(indexPath(table, use, given, requiredOuter, List.of()));
        }
    }

    /// Returns the join conditions that this parameterization can use, at most one for each
    /// equivalence class.
    private static List<Clause> usableClauses(
            BaseTable table, List<Clause> joinClauses, long requiredOuter) {
        var given = new ArrayList<Clause>();
        var sources = new HashSet<Object>();
        for (var clause : joinClauses) {
            if (TableSets.contains(requiredOuter | table.bit, clause.referenced)
                    && !TableSets.overlap(clause.nullable, requiredOuter)
                    && (clause.source == null || sources.add(clause.source))) {
                given.add(clause);
            }
        }
        return given;
    }

    /// Adds the paths of a computed relation, which is cheap if a key is given.
    private void computed(BaseTable table, Relation relation) {
        table.paths.add(pinned(table, relation, List.of(), 0));
        var joinClauses = movableClauses(table);
        for (long requiredOuter : combinations(joinClauses, table.bit)) {
            var given = usableClauses(table, joinClauses, requiredOuter);
            long used = 0;
            for (var clause : given) {
                var pin = SystemScanKeys.pin(table, relation, clause);
                if (pin != null && SystemTableEstimates.isPinnable(relation, pin.attribute())) {
                    used |= clause.referenced & ~table.bit;
                }
            }
            if (used == requiredOuter) {
                table.paths.add(pinned(table, relation, given, requiredOuter));
            }
        }
    }

    private Path pinned(
            BaseTable table, Relation relation, List<Clause> given, long requiredOuter) {
        var all = new ArrayList<>(table.filters);
        all.addAll(given);
        double part = 1;
        for (var clause : all) {
            var pin = SystemScanKeys.pin(table, relation, clause);
            if (pin != null && SystemTableEstimates.isPinnable(relation, pin.attribute())) {
                part = Math.min(part, selectivity.of(clause.expression));
            }
        }
        var conditions = BaseTable.expressions(all);
        double made = Math.max(1, table.unfilteredRows * part);
        double rows =
                Math.max(
                        requiredOuter == 0 ? 1 : 0.1,
                        table.unfilteredRows * selectivity.of(conditions));
        double total = made * (5 * Costs.TUPLE + Costs.of(conditions));
        return scan(table, null, given, requiredOuter, SEEK, total, rows, List.of());
    }
}
