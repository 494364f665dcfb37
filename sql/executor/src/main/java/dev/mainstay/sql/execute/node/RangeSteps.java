package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.parallel.FragmentSteps;
import dev.mainstay.sql.execute.store.JoinTable;
import dev.mainstay.sql.plan.tree.Fragment;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import java.util.IdentityHashMap;
import java.util.Objects;

/// Opens the steps of a [Fragment] for one range of a parallel scan.
public final class RangeSteps implements FragmentSteps {

    private final Fragment fragment;
    private final IdentityHashMap<Plan, JoinTable> tables = new IdentityHashMap<>();

    public RangeSteps(Fragment fragment) {
        this.fragment = fragment;
    }

    @Override
    public boolean buildJoins(Execution execution) {
        tables.clear();
        for (var join : fragment.joins()) {
            var table = HashJoinBatches.buildShared(join, execution);
            if (table == null) {
                tables.clear();
                return false;
            }
            tables.put(join, table);
        }
        return true;
    }

    @Override
    public Execution.Opener opener(Plan scan) {
        return (plan, range) ->
                switch (plan) {
                    case Plan.HashJoin join ->
                            Executor.measured(
                                    join,
                                    new HashJoinRows(
                                            join, Objects.requireNonNull(tables.get(join)), range),
                                    range);
                    case Plan.Append _, Plan.Children _ ->
                            Executor.measured(
                                    plan,
                                    range.open(
                                            PlanTree.inputs(plan).stream()
                                                    .filter(input -> contains(input, scan))
                                                    .findFirst()
                                                    .orElseThrow()),
                                    range);
                    default -> Executor.open(plan, range);
                };
    }

    @SuppressWarnings("ReferenceEquality") // UNION ALL may have equal scans
    private static boolean contains(Plan plan, Plan scan) {
        return plan == scan
                || PlanTree.inputs(plan).stream().anyMatch(input -> contains(input, scan));
    }

    @Override
    public Rows openTop(Execution range) {
        return fragment.top() instanceof Plan.Aggregate aggregate
                ? AggregateRows.open(aggregate, true, () -> range.open(fragment.input()), range)
                : new SortRows((Plan.Sort) fragment.top(), range.open(fragment.input()), range);
    }
}
