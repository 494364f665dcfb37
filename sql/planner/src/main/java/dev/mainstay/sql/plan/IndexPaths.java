package dev.mainstay.sql.plan;

import dev.mainstay.sql.access.SecurityBarriers;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Creates and costs the path of one index scan. Fetching a row costs many times as much as reading
/// an entry, so the scan fetches no row if the entries hold all needed columns, and otherwise
/// rejects entries before the fetch where it can. PostgreSQL's counterparts are `cost_index`,
/// `check_index_only` and `choose_bitmap_and`.
final class IndexPaths {

    /// The cost of seeking in an index, and below of fetching one row by its key.
    static final double SEEK = 0.1;

    static final double FETCH = 0.1;

    /// The cost of reading one entry.
    private static final double ENTRY = Costs.INDEX_TUPLE + Costs.TUPLE;

    /// An index scan whose selectivity is only a default is costed with this share of its rows. If
    /// the guess is too low, the scan costs a few sequential scans; the opposite mistake has no
    /// limit.
    private static final double GUESSED_SHARE = 0.25;

    private static final Set<String> EXACT_SEARCHES = Set.of("=", "IS NULL", "@@", "~~", "~~*");

    private final Selectivity selectivity;

    IndexPaths(Selectivity selectivity) {
        this.selectivity = selectivity;
    }

    /// @param joinClauses join conditions that the scan enforces through its parameters
    Path.Scan path(
            BaseTable table,
            IndexUse bounds,
            List<Clause> joinClauses,
            long requiredOuter,
            List<Path.Order> order) {
        var rest = new ArrayList<>(table.filters);
        rest.addAll(joinClauses);
        rest.removeAll(new HashSet<>(bounds.exact()));
        var use =
                bounds.index().holdsRows()
                                || !bounds.index().isBtree()
                                || bounds.index().mayHaveStaleEntries()
                        ? bounds
                        : withEntryUse(table, bounds, rest);
        double filterCost = Costs.of(BaseTable.expressions(rest));
        rest.removeAll(new HashSet<>(use.bounding()));
        double found = entries(table, use);
        double rows =
                Math.max(
                        use.isUnique() ? 0.01 : 1,
                        found * selectivity.of(BaseTable.expressions(rest)));
        double read = found;
        double each;
        if (use.index().holdsRows()) {
            each =
                    Costs.TUPLE
                            + (Costs.width(table.columns) + 32.0) / Costs.PAGE_BYTES
                            + filterCost;
        } else {
            read =
                    selectivity.isGuess(BaseTable.expressions(use.bounding()))
                            ? Math.max(1, found * GUESSED_SHARE)
                            : found;
            each =
                    ENTRY
                            + (use.entries().isIndexOnly() ? 0 : fetchedShare(use) * FETCH)
                            + filterCost;
        }
        boolean isOff =
                !use.index().holdsRows()
                        && !table.level.planning.costs.isEnabled("enable_bitmapscan")
                        && !table.level.planning.costs.isEnabled("enable_indexscan");
        var cost =
                new Plan.Cost(
                        SEEK
                                + (sortsEntries(use) ? read * ENTRY : 0)
                                + (isOff ? Costs.DISABLED : 0),
                        SEEK * use.seeks() + read * each + (isOff ? Costs.DISABLED : 0),
                        Math.min(rows, found),
                        Costs.width(table.columns));
        return new Path.Scan(table, use, joinClauses, requiredOuter, cost, order);
    }

    /// Returns whether the scan searches only spans of tokens, whose entries it sorts before its
    /// first row.
    private static boolean sortsEntries(IndexUse use) {
        return !use.index().isBtree()
                && !use.index().method().equals("gin")
                && use.keys().stream()
                        .noneMatch(key ->
                                key instanceof IndexCondition.Search search
                                        && EXACT_SEARCHES.contains(search.operator()));
    }

    /// Returns the cost that a plan saves for each row before an OFFSET, because it need not fetch
    /// that row.
    static double savedBySkipping(Plan plan) {
        return switch (plan) {
            case Plan.Project p when p.expressions().stream().allMatch(ExprTree::isCopy) ->
                    savedBySkipping(p.input());
            case Plan.IndexScan p
                    when p.filter() == null
                            && p.index().isBtree()
                            && !p.index().holdsRows()
                            && !p.index().mayHaveStaleEntries()
                            && !p.entries().isIndexOnly() ->
                    FETCH;
            default -> 0;
        };
    }

    /// Estimates the entries within the bounds.
    private double entries(BaseTable table, IndexUse use) {
        var bounding = BaseTable.expressions(use.bounding());
        var predicate = new ArrayList<>(use.predicate());
        predicate.removeIf(part -> PredicateImplication.follows(part, bounding));
        double entries =
                table.unfilteredRows * selectivity.of(bounding) * selectivity.of(predicate);
        return use.isUnique() ? 1 : Math.max(1, entries);
    }

    /// Estimates the share of the entries that pass the conditions before the fetch.
    private double fetchedShare(IndexUse use) {
        var early = new ArrayList<>(use.entries().filters());
        early.removeAll(new HashSet<>(use.bounding()));
        return selectivity.of(BaseTable.expressions(early));
    }

    /// @param rest the conditions that the bounds do not enforce
    private static IndexUse withEntryUse(BaseTable table, IndexUse use, List<Clause> rest) {
        var planning = table.level.planning;
        var held =
                EntryColumns.of(
                        Objects.requireNonNull(table.relation),
                        use.index(),
                        planning.context.catalog());
        if (planning.costs.isEnabled("enable_indexonlyscan")
                && table.outputs.stream().allMatch(column -> isHeld(column, table, held))
                && rest.stream().allMatch(clause -> isHeld(clause.expression, table, held))) {
            return use.with(new IndexUse.Entries(true, List.of(), null));
        }
        // A condition that can fail must not overtake the one that was written to guard it.
        var early =
                rest.stream()
                        .filter(clause ->
                                isHeld(clause.expression, table, held)
                                        && cannotFail(
                                                table.level.expanded(clause.expression),
                                                planning.context.catalog()))
                        .toList();
        return use.with(new IndexUse.Entries(false, early, null));
    }

    private static boolean isHeld(Expr expression, BaseTable table, EntryColumns held) {
        var expanded = table.level.expanded(expression);
        return !ExprTree.contains(
                expanded,
                part ->
                        part instanceof Expr.Var column
                                && column.entry() == table.entry
                                && !held.has(column.attribute()));
    }

    private static boolean cannotFail(Expr condition, CatalogView catalog) {
        return SecurityBarriers.isLeakproof(condition, catalog)
                && !VolatilityCheck.isVolatile(condition)
                && !ExprTree.contains(condition, Expr.SubPlan.class::isInstance);
    }

    /// Returns a path that fetches only the rows that a second index has too, or null if no such
    /// path is cheaper than `scan`.
    ///
    /// @param others unparameterized scans of the same table
    Path.@Nullable Scan withBitmap(Path.Scan scan, List<Path.Scan> others) {
        var table = scan.table();
        var use = Objects.requireNonNull(scan.use());
        if (use.index().holdsRows()
                || !use.index().isBtree()
                || use.entries().isIndexOnly()
                || selectivity.isGuess(BaseTable.expressions(use.bounding()))
                || !table.level.planning.costs.isEnabled("enable_bitmapscan")) {
            return null;
        }
        double fetching = entries(table, use) * fetchedShare(use) * FETCH;
        Path.Scan best = null;
        for (var other : others) {
            var second = Objects.requireNonNull(other.use());
            var added = new HashSet<>(second.bounding());
            added.addAll(second.exact());
            use.bounding().forEach(added::remove);
            use.exact().forEach(added::remove);
            use.entries().filters().forEach(added::remove);
            var conditions =
                    BaseTable.expressions(table.filters.stream().filter(added::contains).toList());
            double rows = entries(table, second);
            double building = SEEK * second.seeks() + rows * ENTRY;
            double total =
                    scan.cost().total() + building - fetching * (1 - selectivity.of(conditions));
            if (!second.index().holdsRows()
                    && other.cost().startup() < Costs.DISABLED
                    && !selectivity.isGuess(conditions)
                    && total < (best == null ? scan : best).cost().total()) {
                var bitmap = new IndexUse.Bitmap(second, new Plan.Cost(SEEK, building, rows, 0));
                var cost =
                        new Plan.Cost(
                                SEEK + building, total, scan.cost().rows(), scan.cost().width());
                var both = use.with(new IndexUse.Entries(false, use.entries().filters(), bitmap));
                best = new Path.Scan(table, both, List.of(), 0, cost, scan.order());
            }
        }
        return best;
    }
}
