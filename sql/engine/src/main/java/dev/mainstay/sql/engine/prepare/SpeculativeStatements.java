package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.effect.Effect;
import dev.mainstay.sql.plan.effect.Effect.Shortcut;
import dev.mainstay.sql.plan.effect.PlanEffects;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.txn.ReadProof;
import java.util.Arrays;

/// Finds the few statements that may run before the predecessors of their transaction have
/// committed: see `txn.Predecessors`. If such a statement succeeds, it shows its client only a row
/// count that no predecessor can change.
final class SpeculativeStatements {

    private SpeculativeStatements() {}

    /// @param proof is deferred only for a statement without triggers, subqueries and user code,
    ///   which inserts values or names one row by a unique key
    static boolean includes(Plan.Statement plan, PlanEffects effects, ReadProof proof) {
        return proof.isDeferred()
                && plan.root() instanceof Plan.Modify modify
                && modify.returning().isEmpty()
                && modify.rules().views().isEmpty()
                && !modify.table().rowSecurity().isEnabled()
                && modify.table().indexes().stream().allMatch(SpeculativeStatements::isPlain)
                && effects.allows(Shortcut.SPECULATION)
                // In an UPDATE, a value of the row could decide whether a sequence advances.
                && (isInsert(modify)
                        || (isUpdateByPrimaryKey(modify) && !effects.has(Effect.NEXTVAL)));
    }

    private static boolean isPlain(Index index) {
        return index.isValid()
                && !index.isComputed()
                && !index.isDeferrable()
                && !index.isExclusion();
    }

    /// The check of a foreign key would miss a parent that a predecessor has inserted.
    private static boolean isInsert(Plan.Modify modify) {
        return modify.command() == Query.Command.INSERT
                && modify.conflict() == null
                && modify.table().constraints().stream().allMatch(one -> one.foreign() == null);
    }

    /// With a further condition, the row count would tell something about the row.
    private static boolean isUpdateByPrimaryKey(Plan.Modify modify) {
        var input =
                modify.input() instanceof Plan.Project project ? project.input() : modify.input();
        return modify.command() == Query.Command.UPDATE
                && input instanceof Plan.IndexScan scan
                && scan.index().holdsRows()
                && scan.filter() == null
                && scan.range().isEmpty()
                && modify.rules().generated().isEmpty()
                && Arrays.stream(modify.updated()).noneMatch(one -> isKey(modify.table(), one));
    }

    /// Whether a column is part of an index or of a foreign key.
    private static boolean isKey(Relation table, int column) {
        for (var index : table.indexes()) {
            if (index.included().contains(column)
                    || index.parts().stream().anyMatch(part -> part.column() == column)) {
                return true;
            }
        }
        return table.constraints().stream()
                .anyMatch(one -> one.foreign() != null && one.columns().contains(column));
    }
}
