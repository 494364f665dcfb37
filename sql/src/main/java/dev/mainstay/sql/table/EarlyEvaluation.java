package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Set;

/// Decides which parts of a plan may be evaluated early or twice, in order to predict locks, and
/// may run while locks are prefetched. They must have no effects, and wait for nothing.
public final class EarlyEvaluation {
    /// `random` is not among them: after `setseed`, the number and order of its calls matter.
    private static final Set<String> GENERATORS =
            Set.of("gen_random_uuid", "uuid_generate_v4", "clock_timestamp");

    private EarlyEvaluation() {}

    /// Returns whether the steps of a statement may read their inputs ahead.
    public static boolean allowsReadAhead(Plan.Statement statement) {
        return isHarmless(statement.root())
                && statement.subPlans().stream().allMatch(EarlyEvaluation::isHarmless);
    }

    /// Tests a step and its inputs.
    private static boolean isHarmless(Plan plan) {
        var expressions = new ArrayList<Expr>();
        PlanTree.expressions(plan, expressions::add);
        return expressions.stream().allMatch(EarlyEvaluation::isHarmless)
                && (!(plan instanceof Plan.Modify modify) || hasHarmlessChecks(modify))
                && PlanTree.inputs(plan).stream().allMatch(EarlyEvaluation::isHarmless);
    }

    /// Tests what a step does with a new row before it locks the row's keys.
    private static boolean hasHarmlessChecks(Plan.Modify modify) {
        var rules = modify.rules();
        var expressions = new ArrayList<>(rules.generated().values());
        expressions.addAll(rules.checks().values());
        rules.views().forEach(check -> expressions.add(check.condition()));
        for (var index : rules.indexes().values()) {
            index.parts().stream().filter(Objects::nonNull).forEach(expressions::add);
            if (index.predicate() != null) {
                expressions.add(index.predicate());
            }
        }
        return modify.table().kind() == RelationKind.TABLE
                && modify.table().triggers().stream().noneMatch(Trigger::firesBeforeWrite)
                && expressions.stream().allMatch(EarlyEvaluation::isHarmless);
    }

    /// The check of a domain may call a user's function, and the input of a user's type may check a
    /// domain.
    private static boolean isHarmless(Expr expression) {
        return !ExprTree.contains(
                expression,
                part ->
                        switch (part) {
                            case Expr.NextValue _, Expr.CoerceToDomain _ -> true;
                            case Expr.CoerceViaText cast -> CatalogKeys.isUserDefined(cast.type());
                            default -> hasEffects(ExprTree.function(part));
                        });
    }

    private static boolean hasEffects(int oid) {
        if (oid == 0) {
            return false;
        }
        var function = BuiltInProcedures.of(oid);
        return function == null
                || (function.volatility() == Volatility.VOLATILE
                        && !GENERATORS.contains(function.name()));
    }
}
