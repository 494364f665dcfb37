package dev.mainstay.sql.plan;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ColumnMap;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.partition.PartitionMap;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.PartitionFilter;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.RuntimePruning;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.TableUse;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.Zone;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Creates the paths for a partitioned table, or for a table with its inheritance children.
/// PostgreSQL's counterparts are `inherit.c` and `set_append_rel_pathlist`.
///
/// All children share the parent's range entry and its expressions, so a query has as many entries
/// with any number of partitions. Each child is planned by [TablePaths] under a descriptor that has
/// the parent's column numbers, and [ChildPlans] puts the child's own numbers back.
final class ChildPaths {
    /// A statement locks its partitions before it runs, so that DDL on one of them makes it plan
    /// again. If it only reads more than these, or prunes among them at run time, it locks only
    /// those that it uses.
    private static final int EARLY_LOCKS_MAX = 16;

    /// A child that a nested loop scans without an index counts so many times, because the loop is
    /// quadratic if it has more rows than estimated.
    private static final double RESCAN_RISK = 4;

    private final QueryLevel level;
    private final TablePaths tablePaths;
    private final UsefulOrders useful;
    private final BaseTable named;
    private final Relation root;
    private final @Nullable PastTable past;
    private final CatalogView catalog;

    /// The scanned columns and the filters, in which all columns stand for the whole row.
    private final List<Expr> columns;

    private final List<Clause> filters;

    private final List<Integer> members = new ArrayList<>();
    private boolean isPrunedLater;
    private double allRows;
    private Statistics.@Nullable Table largest;

    /// A child with its paths.
    private record Child(BaseTable table, Relation stored, ColumnMap numbers) {}

    /// The children of one parent that planning has not pruned.
    ///
    /// @param matcher null unless the parent is partitioned and its key can be matched
    /// @param positions each child's position in the parent's [PartitionMap]
    private record Family(
            Relation parent,
            List<Child> children,
            @Nullable PartitionMatcher matcher,
            int[] positions) {}

    ChildPaths(
            BaseTable named, RangeEntry.Table source, TablePaths tablePaths, UsefulOrders useful) {
        this.level = named.level;
        this.tablePaths = tablePaths;
        this.useful = useful;
        this.named = named;
        root = requireNonNull(named.relation);
        past = source.past();
        catalog = past == null ? level.planning.context.catalog() : past.catalog();
        boolean hasWholeRow = named.columns.stream().anyMatch(this::isWholeRow);
        var scanned = new LinkedHashSet<Expr>();
        named.columns.forEach(column ->
                scanned.addAll(
                        isWholeRow(column)
                                ? ChildPlans.wholeRow(named, column).fields()
                                : List.of(column)));
        scanned.removeIf(Expr.Const.class::isInstance);
        columns = hasWholeRow ? List.copyOf(scanned) : named.columns;
        filters =
                hasWholeRow ? named.filters.stream().map(this::byColumns).toList() : named.filters;
    }

    /// Returns whether a range entry stands for other rows than those that its table stores.
    static boolean isNeeded(RangeEntry.Table source, Relation table, CatalogView catalog) {
        return table.isPartitioned()
                || (!source.isOnly()
                        && (source.past() == null
                                ? InheritanceTree.isParent(catalog, table)
                                : !source.past().descendants().isEmpty()));
    }

    private boolean isWholeRow(Expr expression) {
        return expression instanceof Expr.Var column
                && column.entry() == named.entry
                && column.attribute() == 0;
    }

    private Clause byColumns(Clause filter) {
        var clause =
                new Clause(
                        level, byColumns(level.expanded(filter.expression)), named.bit, 0, 0, null);
        clause.isPolicy = filter.isPolicy;
        return clause;
    }

    private Expr byColumns(Expr expression) {
        return isWholeRow(expression)
                ? ChildPlans.wholeRow(named, expression)
                : ExprTree.map(expression, this::byColumns);
    }

    /// Adds the paths to the table.
    ///
    /// @param purpose how the statement uses the children
    void find(boolean isOnly, TableUse.Purpose purpose) {
        var family =
                isOnly
                        ? new Family(root, List.of(), null, new int[0])
                        : root.isPartitioned() ? partitions(stored(root)) : inheritors();
        addPaths(named, family);
        named.unfilteredRows = Math.max(1, allRows);
        level.childStatistics.put(
                named.entry,
                new Statistics.Table(
                        named.unfilteredRows, largest == null ? List.of() : largest.columns()));
        if (past == null) {
            level.planning.relations.addAll(members);
            if (members.size() <= EARLY_LOCKS_MAX
                    || (!isPrunedLater && purpose != TableUse.Purpose.READ)) {
                members.forEach(oid -> level.planning.context.noteChild(oid, purpose));
            } else {
                members.forEach(oid -> level.planning.context.notePrunableChild(oid, purpose));
            }
        }
    }

    /// Returns a table's descriptor in the catalog that has the bounds.
    private Relation stored(Relation table) {
        return past == null ? table : requireNonNull(catalog.relation(table.oid()));
    }

    private Family inheritors() {
        var children =
                InheritanceTree.withDescendants(catalog, root).stream()
                        .filter(table -> !isExcluded(table))
                        .map(this::child)
                        .toList();
        return new Family(root, children, null, new int[0]);
    }

    /// Returns whether the filters contradict a check of the table, like PostgreSQL's
    /// `relation_excluded_by_constraints`. Only a check that is as old as the snapshot counts.
    private boolean isExcluded(Relation table) {
        var seen = catalog.ofSnapshot().relation(table.oid());
        if (past != null
                || seen == null
                || filters.isEmpty()
                || !level.planning.context.isEnabled("constraint_exclusion")) {
            return false;
        }
        var given = BaseTable.expressions(filters);
        var planned = ColumnMap.of(root, table).renumberedChild();
        for (var check : table.constraints()) {
            var text = check.expression();
            if (text != null && check.isValidated() && seen.constraints().contains(check)) {
                for (var part :
                        Simplifier.conjuncts(
                                IndexExpressions.read(named, planned, text, Oids.BOOL))) {
                    var opposite =
                            part instanceof Expr.OperatorCall call
                                            && call.kind() == OperatorForm.PLAIN
                                            && call.arguments().getLast() instanceof Expr.Const
                                    ? OperatorFamilies.negator(call)
                                    : null;
                    if (opposite != null
                            && isOverColumn(opposite)
                            && PredicateImplication.follows(opposite, given)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /// A comparison of a function's result, or of a local time with a moment, may have changed
    /// since the check was tested.
    private static boolean isOverColumn(Expr.OperatorCall call) {
        return Simplifier.withoutRelabel(call.arguments().getFirst()) instanceof Expr.Var column
                && (column.type() == Oids.TIMESTAMPTZ)
                        == (call.arguments().getLast().type() == Oids.TIMESTAMPTZ);
    }

    private Family partitions(Relation parent) {
        var map = PartitionMap.of(parent, catalog);
        // The types and functions of a past key may mean something else today.
        boolean canMatch =
                level.planning.context.isEnabled("enable_partition_pruning")
                        && (past == null
                                || map.key().parts().stream()
                                        .allMatch(part ->
                                                part.expression() == null
                                                        && Types.of(part.type()) != null));
        var matcher = canMatch ? new PartitionMatcher(named, root, parent) : null;
        var filter =
                matcher == null
                        ? new PartitionFilter(List.of(), List.of())
                        : matcher.filter(BaseTable.expressions(filters), true);
        int[] positions =
                new PartitionPruning(map, value -> ((Expr.Const) value).value(), Zone.UTC)
                        .matching(filter).stream().toArray();
        var children =
                Arrays.stream(positions)
                        .mapToObj(position -> child(map.partitions().get(position)))
                        .toList();
        return new Family(parent, children, matcher, positions);
    }

    private Child child(Relation child) {
        Interrupts.check();
        members.add(child.oid());
        if (child.isPartitioned()) {
            var table = new BaseTable(level, named.entry, columns, filters, root, null, List.of());
            addPaths(table, partitions(child));
            return new Child(table, child, ColumnMap.identity(child));
        }
        var stored = past == null ? child : past.descendants().getOrDefault(child.oid(), root);
        var numbers = ColumnMap.of(root, stored);
        var planned = numbers.renumberedChild();
        var table = new BaseTable(level, named.entry, columns, filters, planned, null, List.of());
        table.outputs = columns.equals(named.columns) ? named.outputs : columns;
        var statistics = statistics(stored, numbers);
        level.childStatistics.put(named.entry, statistics);
        tablePaths.find(table, planned);
        allRows += table.unfilteredRows;
        if (!statistics.columns().isEmpty()
                && (largest == null || statistics.rows() > largest.rows())) {
            largest = statistics;
        }
        return new Child(table, stored, numbers);
    }

    /// Returns a child's statistics by the parent's column numbers.
    private Statistics.Table statistics(Relation child, ColumnMap numbers) {
        var known = level.planning.context.statistics(child);
        if (known == null) {
            return new Statistics.Table(ColumnEstimates.DEFAULT_ROWS, List.of());
        }
        if (numbers.isIdentity() || known.columns().isEmpty()) {
            return known;
        }
        var moved = new ArrayList<Statistics.@Nullable Column>();
        root.columns().forEach(column -> moved.add(known.column(numbers.inChild(column.number()))));
        return new Statistics.Table(known.rows(), moved, known.expressions());
    }

    private void addPaths(BaseTable table, Family family) {
        var plain =
                family.children.stream()
                        .map(child -> part(child, cheapest(child, 0, List.of())))
                        .toList();
        var unordered = path(table, family, plain, List.of(), List.of(), List.of(), 0);
        table.paths.add(unordered);
        table.rows = unordered.cost().rows();
        if (family.children.isEmpty()) {
            return;
        }
        for (var keys : useful.ofChildren(columns)) {
            addOrdered(table, family, keys);
        }
        var joinClauses = tablePaths.movableClauses(table);
        for (long outer : TablePaths.combinations(joinClauses, table.bit)) {
            var given = TablePaths.usableClauses(table, joinClauses, outer);
            if (given.stream()
                    .noneMatch(clause ->
                            ExprTree.contains(
                                    level.expanded(clause.expression), this::isWholeRow))) {
                addParameterized(table, family, given, outer);
            }
        }
    }

    private static Path.ChildPath part(Child child, @Nullable Path path) {
        return new Path.ChildPath(requireNonNull(path), child.stored, child.numbers);
    }

    private static @Nullable Path cheapest(Child child, long outer, List<Path.Order> order) {
        return child.table.paths.stream()
                .filter(path ->
                        path.requiredOuter() == outer && SortOrders.satisfies(path.order(), order))
                .min(Comparator.comparingDouble(path -> path.cost().total()))
                .orElse(null);
    }

    /// Adds a path with as much of an order as an index of some child, or the bounds, provide.
    private void addOrdered(BaseTable table, Family family, List<Expr.SortKey> wanted) {
        var whole = level.orders.of(wanted);
        int length =
                family.children.stream()
                        .flatMap(child -> child.table.paths.stream())
                        .mapToInt(path -> SortOrders.shared(path.order(), whole))
                        .max()
                        .orElse(0);
        boolean hasBoundsOrder =
                family.matcher != null
                        && family.matcher.givesOrder(
                                length == 0 ? whole : whole.subList(0, length));
        boolean isByBounds = hasBoundsOrder && !hasDefault(family);
        if (length == 0 && (!isByBounds || family.children.size() == 1)) {
            return;
        }
        var keys = length == 0 ? wanted : wanted.subList(0, length);
        var order = whole.subList(0, keys.size());
        int last = family.children.size() - 1;
        if (hasBoundsOrder && !isByBounds && last > 1) {
            // Only the default partition must be merged with the others, which follow each other.
            var bounded =
                    new Family(
                            family.parent,
                            family.children.subList(0, last),
                            family.matcher,
                            Arrays.copyOf(family.positions, last));
            var parts =
                    List.of(
                            new Path.ChildPath(
                                    ordered(table, bounded, keys, order, true),
                                    family.parent,
                                    ColumnMap.identity(family.parent)),
                            sorted(family.children.getLast(), keys, order));
            table.paths.add(
                    path(
                            table,
                            new Family(family.parent, List.of(), null, new int[0]),
                            parts,
                            keys,
                            order,
                            List.of(),
                            0));
        } else {
            table.paths.add(ordered(table, family, keys, order, isByBounds));
        }
    }

    /// @param isByBounds whether the children follow each other, instead of being merged
    private Path ordered(
            BaseTable table,
            Family family,
            List<Expr.SortKey> keys,
            List<Path.Order> order,
            boolean isByBounds) {
        var read = isByBounds && order.getFirst().isDescending() ? reversed(family) : family;
        var parts = read.children.stream().map(child -> sorted(child, keys, order)).toList();
        return path(
                table,
                read,
                parts,
                isByBounds || parts.size() == 1 ? List.of() : keys,
                order,
                List.of(),
                0);
    }

    private Path.ChildPath sorted(Child child, List<Expr.SortKey> keys, List<Path.Order> order) {
        var sorted = cheapest(child, 0, order);
        if (sorted == null) {
            var input = requireNonNull(cheapest(child, 0, List.of()));
            sorted =
                    new Path.Sorted(
                            input, keys, level.planning.costs.sorted(input.cost(), null), order);
        }
        return part(child, sorted);
    }

    private boolean hasDefault(Family family) {
        return family.positions[family.positions.length - 1]
                == PartitionMap.of(family.parent, catalog).defaultPosition();
    }

    private static Family reversed(Family family) {
        int last = family.positions.length - 1;
        return new Family(
                family.parent,
                family.children.reversed(),
                family.matcher,
                IntStream.rangeClosed(0, last).map(i -> family.positions[last - i]).toArray());
    }

    /// Adds a path for the inner side of a nested loop, if the join's conditions bound an index or
    /// prune partitions.
    private void addParameterized(BaseTable table, Family family, List<Clause> given, long outer) {
        boolean isUseful =
                family.children.size() > 1
                        && family.matcher != null
                        && !family.matcher.filter(BaseTable.expressions(given), false).isEmpty();
        var parts = new ArrayList<Path.ChildPath>();
        for (var child : family.children) {
            var bounded = cheapest(child, outer, List.of());
            isUseful |= bounded != null;
            parts.add(part(child, bounded == null ? cheapest(child, 0, List.of()) : bounded));
        }
        if (isUseful) {
            table.paths.add(path(table, family, parts, List.of(), List.of(), given, outer));
        }
    }

    private Path path(
            BaseTable table,
            Family family,
            List<Path.ChildPath> parts,
            List<Expr.SortKey> mergeKeys,
            List<Path.Order> order,
            List<Clause> given,
            long outer) {
        var pruning = pruning(family, given);
        isPrunedLater |= pruning != null;
        double share = pruning == null ? 1 : share(pruning, parts.size());
        double startup = 0;
        double total = 0;
        double rows = 0;
        double filtering = 0;
        var conditions = BaseTable.expressions(given);
        double passing = tablePaths.selectivity.of(conditions);
        for (var part : parts) {
            var cost = part.path().cost();
            boolean isFiltered = part.path().requiredOuter() != outer;
            double own =
                    isFiltered
                            ? RESCAN_RISK * (cost.total() + cost.rows() * Costs.of(conditions))
                            : cost.total();
            startup += cost.startup() * share;
            total += own * share;
            rows += cost.rows() * share * (isFiltered ? passing : 1);
            filtering += isFiltered ? own * share : 0;
        }
        if (mergeKeys.isEmpty()) {
            // An outer row without a partner reads all of a child that has no index for the join.
            startup =
                    parts.isEmpty()
                            ? 0
                            : Math.max(filtering, parts.getFirst().path().cost().startup());
        } else {
            total += rows * Costs.TUPLE * Math.log(parts.size());
        }
        var cost =
                new Plan.Cost(
                        Math.min(startup, total),
                        total,
                        outer == 0 ? Math.max(1, rows) : rows,
                        Costs.width(columns));
        return new Path.Children(
                table, columns, parts, mergeKeys, pruning, given, outer, cost, order);
    }

    /// Estimates the share of the partitions that pruning at run time leaves.
    private static double share(RuntimePruning pruning, int partitions) {
        long fixed =
                pruning.filter().tests().stream()
                        .filter(test ->
                                test.condition()
                                                instanceof
                                                IndexCondition.Comparison(
                                                        var strategy,
                                                        _,
                                                        boolean isAny)
                                        && strategy == IndexCondition.Strategy.EQUAL
                                        && !isAny)
                        .map(PartitionFilter.Test::part)
                        .distinct()
                        .count();
        return fixed == pruning.map().key().parts().size() ? 1.0 / partitions : 1;
    }

    /// Returns null unless values that are unknown so far may prune further partitions.
    private @Nullable RuntimePruning pruning(Family family, List<Clause> given) {
        if (family.matcher == null || family.children.size() < 2) {
            return null;
        }
        var conditions = BaseTable.expressions(filters);
        conditions.addAll(BaseTable.expressions(given));
        var filter = family.matcher.filter(conditions, false);
        if (filter.equals(family.matcher.filter(conditions, true))) {
            return null;
        }
        var map = PartitionMap.of(family.parent, catalog);
        int[] inputs = new int[map.partitions().size()];
        Arrays.fill(inputs, -1);
        for (int i = 0; i < family.positions.length; i++) {
            inputs[family.positions[i]] = i;
        }
        return new RuntimePruning(map, filter, inputs);
    }
}
