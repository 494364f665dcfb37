package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.PartitionPruning;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The locks of a statement that writes or locks rows, and chooses among too many partitions to
/// lock them all. Just before it runs, it locks those that its arguments leave. So it can still be
/// planned again if DDL has changed one of them.
///
/// @param modes the lock mode of each partition that the generic plan has
record PartitionLocks(Map<Integer, Integer> modes, PlannedStatement.Analysis statement) {

    /// Returns null if there is no such partition.
    static @Nullable PartitionLocks of(
            Map<Integer, Integer> modes, PlannedStatement.Analysis statement) {
        return modes.isEmpty() ? null : new PartitionLocks(Map.copyOf(modes), statement);
    }

    /// Takes the locks. Returns false if the catalog may have changed meanwhile. The execution's
    /// `Env` has the newest catalog then.
    boolean take(Plan.Statement plan, Execution execution) {
        var tables = execution.transaction().tables();
        long grants = tables.grants();
        int adopted = tables.adopted().size();
        lockBelow(plan.root(), execution);
        plan.subPlans().forEach(part -> lockBelow(part, execution));
        if (grants == tables.grants() && adopted == tables.adopted().size()) {
            return true;
        }
        var _ = tables.renewView();
        execution.env().overrideCatalog(execution.env().newestCatalog());
        return false;
    }

    private void lockBelow(Plan step, Execution execution) {
        switch (step) {
            case Plan.SeqScan scan -> lock(scan.table(), execution);
            case Plan.IndexScan scan -> lock(scan.table(), execution);
            case Plan.Children children ->
                    unpruned(children, execution).forEach(input -> lockBelow(input, execution));
            default -> PlanTree.inputs(step).forEach(input -> lockBelow(input, execution));
        }
    }

    private void lock(Relation leaf, Execution execution) {
        for (var table : InheritanceTree.withAncestors(execution.catalog(), leaf).reversed()) {
            var mode = modes.get(table.oid());
            if (mode != null) {
                var _ = execution.transaction().tables().lockForRows(table.oid(), mode);
            }
        }
    }

    private static List<Plan> unpruned(Plan.Children step, Execution execution) {
        var pruning = step.pruning();
        if (pruning == null || pruning.needsRows()) {
            return step.inputs();
        }
        var positions =
                new PartitionPruning(
                                pruning.map(),
                                value ->
                                        Evaluators.compile(value, execution)
                                                .value(Evaluator.NO_ROW, Evaluator.NO_ROW),
                                execution.formats().timeZone())
                        .tryMatching(pruning.filter());
        return positions == null
                ? step.inputs()
                : pruning.inputsAt(positions).mapToObj(step.inputs()::get).toList();
    }
}
