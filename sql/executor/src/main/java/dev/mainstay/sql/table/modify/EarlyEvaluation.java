package dev.mainstay.sql.table.modify;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.plan.effect.Effect;
import dev.mainstay.sql.plan.effect.Effect.Shortcut;
import dev.mainstay.sql.plan.effect.PlanEffects;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.stream.Stream;

/// Decides which parts of a plan may be evaluated early or twice, in order to predict locks, and
/// may run while locks are prefetched. They must have no effects, and wait for nothing.
public final class EarlyEvaluation {
    private EarlyEvaluation() {}

    /// Returns whether the steps of a statement may read their inputs ahead.
    public static boolean allowsReadAhead(Plan.Statement statement, CatalogView catalog) {
        var parts =
                Stream.concat(Stream.of(statement.root()), statement.subPlans().stream())
                        .map(plan -> new PlanEffects(catalog).addPlan(plan))
                        .toList();
        // Two INSERTs may share a sequence, and then take turns row by row.
        long drawing = parts.stream().filter(part -> part.has(Effect.DRAW)).count();
        boolean seesDraws = parts.stream().anyMatch(part -> part.has(Effect.SEES_DRAWS));
        return parts.stream().allMatch(part -> part.allows(Shortcut.READ_AHEAD))
                && (drawing == 0 || (drawing == 1 && !seesDraws));
    }

    /// Returns whether the input of an INSERT may draw sequence values early, because it reads only
    /// the statement's snapshot.
    @SuppressWarnings("ReferenceEquality") // an equal step would be another INSERT
    static boolean allowsEarlyDraws(Plan.Modify insert, Execution execution) {
        var effects = new PlanEffects(execution.catalog()).addPlan(insert.input());
        execution.subPlans().stream().filter(plan -> plan != insert).forEach(effects::addPlan);
        return effects.allows(Shortcut.EARLY_DRAWS);
    }
}
