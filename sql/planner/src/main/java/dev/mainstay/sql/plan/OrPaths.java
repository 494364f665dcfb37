package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Creates the paths that read `a = 1 OR b = 2` by one index scan for each branch. PostgreSQL's
/// counterparts are `generate_bitmap_or_paths` and `orclauses.c`.
final class OrPaths {
    /// Up to so many branches of an OR exclude each other by conditions, whose size is quadratic.
    private static final int EXCLUSIVE_BRANCHES_MAX = 8;

    /// Of a table's conditions, only so many ORs are tried, and only so many other conditions may
    /// help to bound the index scan of a branch. Those on indexed columns are preferred.
    private static final int CONDITIONS_TRIED_MAX = 16;

    /// A condition with more nodes is not repeated in each branch of a long OR.
    private static final int REPEATED_NODES_MAX = 256;

    private final IndexPaths paths;
    private final BaseTable table;
    private final List<IndexExpressions> indexes;

    /// @param indexes all indexes, since a single branch may imply the predicate of a partial one
    OrPaths(IndexPaths paths, BaseTable table, List<IndexExpressions> indexes) {
        this.paths = paths;
        this.table = table;
        this.indexes = indexes;
    }

    void addForFilters() {
        for (var either : ors(table.filters)) {
            add(path(either, table.filters));
        }
    }

    /// Adds paths for an OR in a join condition, such as `a.x = b.x OR a.y = b.y`.
    ///
    /// @param given the join conditions that the scan enforces through its parameters
    void addParameterized(List<Clause> given, long requiredOuter) {
        var all = new ArrayList<>(table.filters);
        all.addAll(given);
        for (var either : ors(given)) {
            var path = (either.referenced & ~table.bit) == requiredOuter ? path(either, all) : null;
            if (path != null) {
                add(
                        new Path.IndexOr(
                                table,
                                path.parts(),
                                path.mayOverlap(),
                                path.filters(),
                                given,
                                requiredOuter,
                                path.cost()));
            }
        }
    }

    /// Adds paths for what an OR in a join condition says about this table alone: `(a.x = 1 AND b.y
    /// = 2) OR (a.x = 3 AND b.y = 4)` implies `a.x = 1 OR a.x = 3`. The join still checks the whole
    /// OR.
    void addForImpliedFilters(List<Clause> joinClauses) {
        for (var either : ors(joinClauses)) {
            var implied = implied(either.expression);
            if (isOr(implied)) {
                add(path(filter(implied), table.filters));
            }
        }
    }

    private Expr implied(Expr condition) {
        if (condition instanceof Expr.Bool e && e.kind() != Expr.BoolKind.NOT) {
            var parts = ExprTree.map(e.arguments(), this::implied);
            return isOr(e) ? Simplifier.disjunction(parts) : Simplifier.conjunction(parts);
        }
        boolean isOwn =
                table.level.bits(condition) == table.bit
                        && !ExprTree.contains(condition, part -> part instanceof Expr.SubPlan);
        return isOwn ? condition : Simplifier.TRUE;
    }

    private void add(@Nullable Path path) {
        if (path != null) {
            table.paths.add(path);
        }
    }

    private static boolean isOr(Expr condition) {
        return condition instanceof Expr.Bool e && e.kind() == Expr.BoolKind.OR;
    }

    private List<Clause> ors(List<Clause> clauses) {
        return tried(
                clauses,
                clause ->
                        isOr(clause.expression) && !VolatilityCheck.isVolatile(clause.expression));
    }

    private List<Clause> tried(List<Clause> clauses, Predicate<Clause> test) {
        var found = clauses.stream().filter(test).toList();
        return found.size() <= CONDITIONS_TRIED_MAX
                ? found
                : found.stream()
                        .filter(clause -> mayBound(clause.expression))
                        .limit(CONDITIONS_TRIED_MAX)
                        .toList();
    }

    private boolean mayBound(Expr condition) {
        if (condition instanceof Expr.Bool e) {
            return isOr(e)
                    ? e.arguments().stream().allMatch(this::mayBound)
                    : e.arguments().stream().anyMatch(this::mayBound);
        }
        return ExprTree.contains(condition, this::isIndexed);
    }

    /// Returns whether the expression is a column of an index, or a part of its predicate.
    private boolean isIndexed(Expr expression) {
        return indexes.stream()
                .anyMatch(index ->
                        IntStream.range(0, index.expressions().size())
                                        .anyMatch(i -> index.isKey(expression, i))
                                || Simplifier.conjuncts(index.predicate()).contains(expression));
    }

    private static boolean hasLongOr(Expr condition) {
        return condition instanceof Expr.Bool e
                && ((isOr(e) && e.arguments().size() > EXCLUSIVE_BRANCHES_MAX)
                        || e.arguments().stream().anyMatch(OrPaths::hasLongOr));
    }

    private static List<Expr> branches(Clause either) {
        return ((Expr.Bool) either.expression).arguments();
    }

    private Path.@Nullable IndexOr path(Clause either, List<Clause> all) {
        var others = new ArrayList<>(all);
        others.remove(either);
        return hasLongOr(either.expression)
                ? overlapping(either, others)
                : exclusive(either, others, table.columns);
    }

    /// Returns a path in which each branch excludes the rows of the earlier branches.
    private Path.@Nullable IndexOr exclusive(
            Clause either, List<Clause> others, List<Expr> columns) {
        var parts = new ArrayList<Path>();
        var conditions = new ArrayList<>(others);
        for (var branch : branches(either)) {
            var part = branch(conjuncts(branch, either), conditions, columns);
            if (part == null) {
                return null;
            }
            parts.add(part);
            conditions.add(filter(new Expr.BooleanTest(branch, true, true, 0)));
        }
        return new Path.IndexOr(table, parts, false, List.of(), List.of(), 0, sum(parts));
    }

    /// Returns a path in which each branch produces all its rows, and duplicates are removed by row
    /// key. Other conditions are checked once, after that, unless they are small enough to be
    /// repeated.
    private Path.@Nullable IndexOr overlapping(Clause either, List<Clause> others) {
        var columns = new LinkedHashSet<>(table.columns);
        columns.add(RowLockPlanner.key(table.entry));
        var keyed = List.copyOf(columns);
        var repeated =
                Stream.concat(
                                // No branch may see a row before the policies do.
                                others.stream().filter(clause -> clause.isPolicy),
                                tried(
                                        others,
                                        clause -> !clause.isPolicy && isSmall(clause.expression))
                                        .stream())
                        .toList();
        var parts = new ArrayList<Path>();
        for (var branch : branches(either)) {
            var part = branch(conjuncts(branch, either), repeated, keyed);
            if (part == null) {
                return null;
            }
            parts.add(part);
        }
        var rest = new ArrayList<>(others);
        rest.removeAll(repeated);
        var found = sum(parts);
        double each = Costs.TUPLE + Costs.of(BaseTable.expressions(rest));
        double total = found.total() + found.rows() * each;
        var cost = new Plan.Cost(total, total, found.rows(), found.width());
        return new Path.IndexOr(table, parts, true, rest, List.of(), 0, cost);
    }

    /// Returns whether the condition only compares or tests columns and values that are known
    /// before the scan.
    private boolean isSmall(Expr condition) {
        var operands =
                switch (condition) {
                    case Expr.OperatorCall call -> call.arguments();
                    case Expr.ScalarArrayCall call when isIndexed(call.scalar()) ->
                            List.of(call.array());
                    case Expr.NullTest test -> List.of(test.argument());
                    case Expr.Bool not when not.kind() == Expr.BoolKind.NOT -> not.arguments();
                    default -> List.of(condition);
                };
        return !VolatilityCheck.isVolatile(condition)
                && Expansion.nodes(condition) <= REPEATED_NODES_MAX
                && operands.stream().allMatch(this::isLeaf);
    }

    private boolean isLeaf(Expr expression) {
        return Simplifier.withoutRelabel(expression) instanceof Expr.Var
                || isKeyOfAllRows(expression)
                || (!TableSets.overlap(table.level.bits(expression), table.bit)
                        && PushedCondition.canPush(expression));
    }

    /// Returns whether an index has computed the expression for all rows, so that it needs no
    /// guard.
    private boolean isKeyOfAllRows(Expr expression) {
        return indexes.stream()
                .anyMatch(index ->
                        index.predicate() == null && index.expressions().contains(expression));
    }

    private Clause filter(Expr condition) {
        return new Clause(table.level, condition, table.bit, 0, 0, null);
    }

    /// Returns the conditions of a branch. Those of a policy must still precede the query's own.
    private List<Clause> conjuncts(Expr branch, Clause either) {
        var conditions = Simplifier.conjuncts(branch).stream().map(this::filter).toList();
        conditions.forEach(condition -> condition.isPolicy = either.isPolicy);
        return conditions;
    }

    private Plan.Cost sum(List<Path> parts) {
        double total = 0;
        double rows = 0;
        for (var part : parts) {
            total += part.cost().total();
            rows += part.cost().rows();
        }
        var first = parts.getFirst().cost();
        return new Plan.Cost(first.startup(), total, Math.min(rows, table.rows), first.width());
    }

    /// Returns the cheapest path for a branch, or null if the branch bounds no index.
    private @Nullable Path branch(
            List<Clause> conditions, List<Clause> others, List<Expr> columns) {
        var filters = new ArrayList<>(others);
        filters.addAll(conditions);
        var own =
                new BaseTable(
                        table.level,
                        table.entry,
                        columns,
                        filters,
                        table.relation,
                        null,
                        List.of());
        own.unfilteredRows = table.unfilteredRows;
        var found = new ArrayList<Path>();
        for (var index : indexes) {
            if (index.isUsable(filters)) {
                for (var use : new IndexMatcher(index, filters).matches()) {
                    if (use.isBounded() || index.predicate() != null) {
                        found.add(paths.path(own, use, List.of(), 0, List.of()));
                    }
                }
            }
        }
        for (var either : ors(conditions)) {
            var rest = new ArrayList<>(filters);
            rest.remove(either);
            // The OR around a long one overlaps too, so all its branches produce the row's key.
            var nested =
                    hasLongOr(either.expression)
                            ? overlapping(either, rest)
                            : exclusive(either, rest, columns);
            if (nested != null) {
                found.add(nested);
            }
        }
        return found.stream()
                .min(Comparator.comparingDouble(path -> path.cost().total()))
                .orElse(null);
    }
}
