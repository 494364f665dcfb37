package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Creates the paths for one table: a sequential scan, index scans, and index scans parameterized
/// by other tables. PostgreSQL's counterparts are `set_rel_pathlist` and `indxpath.c`.
final class TablePaths {

    /// The limit for combining parameterizations.
    private static final int MOST_COMBINATIONS = 12;

    private final JoinGraph graph;
    final Selectivity selectivity;
    private final UsefulOrders useful;
    private final IndexPaths indexPaths;

    TablePaths(JoinGraph graph, Selectivity selectivity, UsefulOrders useful) {
        this.graph = graph;
        this.selectivity = selectivity;
        this.useful = useful;
        this.indexPaths = new IndexPaths(selectivity);
    }

    void find(BaseTable table, Relation relation) {
        var filters = BaseTable.expressions(table.filters);
        GroupEstimates.note(table, relation);
        var keys = indexes(table, relation);
        table.unfilteredRows = ColumnEstimates.rows(graph.level.planning.context, relation);
        table.rows = Math.max(1, table.unfilteredRows * selectivity.of(filters));
        if (SystemTableEstimates.isComputed(relation)) {
            computed(table, relation);
            return;
        }
        table.paths.add(seqScan(table));
        var usable = keys.stream().filter(key -> key.isUsable(table.filters)).toList();
        for (var key : usable) {
            addIndexPaths(table, key);
        }
        for (var use : TidMatcher.matches(table, table.filters)) {
            table.paths.add(indexPaths.path(table, use, List.of(), 0, List.of()));
        }
        if (table.filters.size() > 1) {
            addBitmapPaths(table);
        }
        usable.forEach(key -> NearestPaths.add(key, graph, useful, selectivity));
        var ors = new OrPaths(indexPaths, table, keys);
        ors.addForFilters();
        var joinClauses = movableClauses(table);
        ors.addForImpliedFilters(joinClauses);
        var combinations = combinations(joinClauses, table.bit);
        if (combinations.size() >= MOST_COMBINATIONS) {
            usable.forEach(key -> addBoundingTables(table, key, joinClauses, combinations));
        }
        for (long requiredOuter : combinations) {
            var given = usableClauses(table, joinClauses, requiredOuter);
            addParameterizedPaths(table, usable, given, requiredOuter);
            ors.addParameterized(given, requiredOuter);
        }
        PathPruning.prune(table.paths);
    }

    private List<IndexExpressions> indexes(BaseTable table, Relation relation) {
        var keys = new ArrayList<IndexExpressions>();
        for (var index : relation.indexes()) {
            if (index.isValid()) {
                keys.add(IndexExpressions.of(table, relation, index));
                selectivity.noteIndex(keys.getLast());
            }
        }
        return keys;
    }

    private Path seqScan(BaseTable table) {
        double bytes = Costs.width(table.columns) + 32.0;
        var context = graph.level.planning.context;
        double total =
                table.unfilteredRows * (Costs.TUPLE + bytes / Costs.PAGE_BYTES)
                        + table.unfilteredRows * Costs.of(BaseTable.expressions(table.filters))
                        + (context.isEnabled("enable_seqscan") ? 0 : Costs.DISABLED);
        return scan(table, List.of(), 0, 0, total, table.rows);
    }

    private static Path scan(
            BaseTable table,
            List<Clause> joinClauses,
            long requiredOuter,
            double startup,
            double total,
            double rows) {
        var cost = new Plan.Cost(startup, startup + total, rows, Costs.width(table.columns));
        return new Path.Scan(table, null, joinClauses, requiredOuter, cost, List.of());
    }

    private void addIndexPaths(BaseTable table, IndexExpressions keys) {
        for (var use : new IndexMatcher(keys, table.filters).matches()) {
            addIndexPaths(table, keys, use);
        }
    }

    private void addIndexPaths(BaseTable table, IndexExpressions keys, IndexUse use) {
        var forward = usefulOrder(table, keys, use);
        if (use.isBounded() || keys.index().predicate() != null || !forward.isEmpty()) {
            table.paths.add(indexPaths.path(table, use, List.of(), 0, forward));
        }
        var backward = usefulOrder(table, keys, use.backward());
        if (!backward.isEmpty() && keys.index().isBtree()) {
            table.paths.add(indexPaths.path(table, use.backward(), List.of(), 0, backward));
        }
    }

    private List<Path.Order> usefulOrder(BaseTable table, IndexExpressions keys, IndexUse use) {
        List<Path.Order> best = List.of();
        // ORDER BY may still name a column that IS NULL or a boolean test has fixed.
        for (int fixed = use.fixedColumns(); fixed >= 0; fixed--) {
            var order = keys.order(graph, fixed);
            var found =
                    useful.ofIndex(
                            use.isBackward() ? SortOrders.reversed(order) : order, table.bit);
            best = found.size() > best.size() ? found : best;
        }
        return best;
    }

    /// Adds the paths that combine two of the index scans found so far.
    private void addBitmapPaths(BaseTable table) {
        var scans = new ArrayList<Path.Scan>();
        for (var path : table.paths) {
            if (path instanceof Path.Scan scan && scan.use() != null) {
                scans.add(scan);
            }
        }
        for (var scan : scans) {
            var both = indexPaths.withBitmap(scan, scans);
            if (both != null) {
                table.paths.add(both);
            }
        }
    }

    /// Returns the join conditions that a parameterized scan of this table could evaluate.
    List<Clause> movableClauses(BaseTable table) {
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
    static Set<Long> combinations(List<Clause> joinClauses, long own) {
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

    /// Adds the sets of tables that together bound an index most narrowly.
    private static void addBoundingTables(
            BaseTable table, IndexExpressions index, List<Clause> joinClauses, Set<Long> to) {
        var all = new ArrayList<>(table.filters);
        all.addAll(joinClauses);
        for (var use : new IndexMatcher(index, all).matches()) {
            long tables = boundingTables(table, use);
            if (tables != 0) {
                to.add(tables);
            }
        }
    }

    private static long boundingTables(BaseTable table, IndexUse use) {
        long used = 0;
        for (var clause : use.bounding()) {
            used |= clause.referenced & ~table.bit;
        }
        return used;
    }

    private void addParameterizedPaths(
            BaseTable table,
            List<IndexExpressions> indexes,
            List<Clause> given,
            long requiredOuter) {
        var all = new ArrayList<>(table.filters);
        all.addAll(given);
        var uses = new ArrayList<>(TidMatcher.matches(table, given));
        indexes.forEach(keys -> uses.addAll(new IndexMatcher(keys, all).matches()));
        for (var use : uses) {
            if (boundingTables(table, use) == requiredOuter) {
                table.paths.add(indexPaths.path(table, use, given, requiredOuter, List.of()));
            }
        }
    }

    /// Returns the join conditions that this parameterization can use, at most one for each
    /// equivalence class.
    static List<Clause> usableClauses(
            BaseTable table, List<Clause> joinClauses, long requiredOuter) {
        var given = new ArrayList<Clause>();
        var sources = new HashSet<Object>();
        for (var clause : joinClauses) {
            if (TableSets.contains(requiredOuter | table.bit, clause.referenced)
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
                var pin = SystemScanKeys.pin(table, clause);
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
            var pin = SystemScanKeys.pin(table, clause);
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
        return scan(table, given, requiredOuter, IndexPaths.SEEK, total, rows);
    }
}
