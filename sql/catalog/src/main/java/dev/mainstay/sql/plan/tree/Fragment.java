package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The part of a plan that a parallel scan runs once for each key range: an aggregate or a top-N
/// sort, and the steps between it and the scans that are divided. The rows of all ranges, one range
/// after the other, are the rows that these steps produce for the whole table.
///
/// @param steps the steps that each range runs, `top` included
/// @param divided the scans whose keys are divided, in the order in which they would run
/// @param lookups the index scans on the right side of nested loops
/// @param joins the hash joins, whose right sides are built once and are not among `steps`
public record Fragment(
        Plan top,
        List<Plan> steps,
        List<Plan> divided,
        List<Plan> lookups,
        List<Plan.HashJoin> joins) {

    private static final Set<Query.JoinKind> DIVISIBLE =
            Set.of(
                    Query.JoinKind.INNER,
                    Query.JoinKind.LEFT,
                    Query.JoinKind.SEMI,
                    Query.JoinKind.ANTI);

    /// Returns the fragment that ends in a step, or null if its steps cannot be divided.
    public static @Nullable Fragment of(Plan top) {
        boolean canCombine =
                switch (top) {
                    case Plan.Aggregate p ->
                            p.sets().size() <= 1 && (p.keys().isEmpty() || !p.isSorted());
                    case Plan.Sort p -> p.top() != null && p.presorted() == 0;
                    default -> false;
                };
        if (!canCombine) {
            return null;
        }
        var fragment =
                new Fragment(
                        top,
                        new ArrayList<>(List.of(top)),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>());
        return fragment.divide(fragment.input()) ? fragment : null;
    }

    public Plan input() {
        return PlanTree.inputs(top).getFirst();
    }

    /// Returns the table of one of [#divided] or [#lookups].
    public static Relation table(Plan scan) {
        return scan instanceof Plan.IndexScan by ? by.table() : ((Plan.SeqScan) scan).table();
    }

    private boolean divide(Plan plan) {
        steps.add(plan);
        return switch (plan) {
            case Plan.SeqScan p -> hasNoSystemColumn(p.columns()) && divided.add(p);
            case Plan.IndexScan p ->
                    isPlain(p)
                            && !p.isBackward()
                            && !p.isUniqueMatch()
                            && p.keys().stream()
                                    .noneMatch(key ->
                                            key instanceof IndexCondition.Comparison by
                                                    && by.isAny())
                            && divided.add(p);
            case Plan.Project p -> divide(p.input());
            case Plan.Filter p -> divide(p.input());
            case Plan.HashJoin p ->
                    DIVISIBLE.contains(p.kind())
                            && !p.isNullAware()
                            && joins.add(p)
                            && divide(p.left());
            case Plan.NestedLoop p ->
                    DIVISIBLE.contains(p.kind()) && lookUp(p.right()) && divide(p.left());
            case Plan.Append p -> p.inputs().stream().allMatch(this::divide);
            case Plan.Children p ->
                    p.keys().isEmpty()
                            && p.pruning() == null
                            && p.inputs().stream().allMatch(this::divide);
            default -> false;
        };
    }

    private boolean lookUp(Plan plan) {
        steps.add(plan);
        return switch (plan) {
            case Plan.IndexScan p -> isPlain(p) && lookups.add(p);
            case Plan.Project _, Plan.Filter _, Plan.Memoize _ ->
                    lookUp(PlanTree.inputs(plan).getFirst());
            default -> false;
        };
    }

    private static boolean isPlain(Plan.IndexScan scan) {
        return !TidLookup.is(scan)
                && scan.index().isBtree()
                && scan.entries().bitmap() == null
                && hasNoSystemColumn(scan.columns());
    }

    private static boolean hasNoSystemColumn(int[] columns) {
        return Arrays.stream(columns).allMatch(column -> column >= 0);
    }
}
