package dev.mainstay.sql.table.modify;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// Decides which parts of a plan may be evaluated early or twice, in order to predict locks, and
/// may run while locks are prefetched. They must have no effects, and wait for nothing.
public final class EarlyEvaluation {
    /// `random` is not among them: after `setseed`, the number and order of its calls matter.
    private static final Set<String> GENERATORS =
            Set.of("gen_random_uuid", "uuid_generate_v4", "clock_timestamp");

    /// The other volatile functions that neither wait nor read a table.
    private static final Set<String> DRAWS =
            Set.of("nextval", "currval", "random", "uuidv4", "uuidv7");

    private EarlyEvaluation() {}

    /// Returns whether the steps of a statement may read their inputs ahead.
    public static boolean allowsReadAhead(Plan.Statement statement) {
        var plans =
                Stream.concat(Stream.of(statement.root()), statement.subPlans().stream()).toList();
        if (!plans.stream().allMatch(plan -> isHarmless(plan, false))) {
            return false;
        }
        // Two INSERTs may share a sequence, and then take turns row by row.
        long drawing =
                plans.stream().filter(plan -> steps(plan).anyMatch(EarlyEvaluation::draws)).count();
        return drawing == 0
                || (drawing == 1
                        && plans.stream()
                                .flatMap(EarlyEvaluation::steps)
                                .noneMatch(EarlyEvaluation::maySeeDraws));
    }

    private static Stream<Plan> steps(Plan plan) {
        return Stream.concat(
                Stream.of(plan), PlanTree.inputs(plan).stream().flatMap(EarlyEvaluation::steps));
    }

    private static boolean draws(Plan step) {
        var expressions = new ArrayList<Expr>();
        PlanTree.expressions(step, expressions::add);
        return expressions.stream()
                .anyMatch(one ->
                        ExprTree.contains(
                                one, part -> part instanceof Expr.NextValue || isNextval(part)));
    }

    /// Returns whether a step may look at a sequence between two rows: by a scan of the sequence,
    /// or in the WHEN clause of a trigger, which is evaluated as each row is written.
    private static boolean maySeeDraws(Plan step) {
        return switch (step) {
            case Plan.SystemScan scan -> CatalogKeys.isUserDefined(scan.relation());
            case Plan.Modify modify ->
                    modify.table().triggers().stream()
                            .anyMatch(trigger -> trigger.condition() != null);
            default -> false;
        };
    }

    /// Returns whether the input of an INSERT may draw sequence values early, because it reads only
    /// the statement's snapshot.
    @SuppressWarnings("ReferenceEquality") // an equal step would be another INSERT
    static boolean allowsEarlyDraws(Plan.Modify insert, Execution execution) {
        var catalog = execution.catalog();
        return readsOnlySnapshot(insert.input(), catalog)
                && execution.subPlans().stream()
                        .allMatch(plan -> plan == insert || readsOnlySnapshot(plan, catalog));
    }

    private static boolean readsOnlySnapshot(Plan plan, CatalogView catalog) {
        var expressions = new ArrayList<Expr>();
        PlanTree.expressions(plan, expressions::add);
        return !(plan instanceof Plan.LockRows || plan instanceof Plan.Modify)
                && expressions.stream().allMatch(one -> readsOnlySnapshot(one, catalog))
                && PlanTree.inputs(plan).stream().allMatch(one -> readsOnlySnapshot(one, catalog));
    }

    /// Tests an expression that has no subquery, or whose subqueries are tested too.
    public static boolean readsOnlySnapshot(Expr expression, CatalogView catalog) {
        return !ExprTree.contains(
                expression,
                part -> {
                    int oid = ExprTree.function(part);
                    var routine = catalog.routine(oid);
                    if (routine != null && routine.volatility() != Volatility.VOLATILE) {
                        return false;
                    }
                    var builtIn = BuiltInProcedures.of(oid);
                    return hasEffects(oid) && (builtIn == null || !DRAWS.contains(builtIn.name()));
                });
    }

    /// Tests a step and its inputs.
    ///
    /// @param mayDraw whether the step feeds an INSERT, which takes all its rows. An early sequence
    ///   value is then wasted only if the statement fails
    private static boolean isHarmless(Plan plan, boolean mayDraw) {
        var expressions = new ArrayList<Expr>();
        PlanTree.expressions(plan, expressions::add);
        boolean mayInputDraw =
                plan instanceof Plan.Modify modify
                        ? modify.command() == Query.Command.INSERT
                        : mayDraw && !(plan instanceof Plan.LockRows);
        return expressions.stream().allMatch(one -> isHarmless(one, mayDraw))
                && (!(plan instanceof Plan.Modify modify) || hasHarmlessChecks(modify))
                && PlanTree.inputs(plan).stream().allMatch(one -> isHarmless(one, mayInputDraw));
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
                && expressions.stream().allMatch(one -> isHarmless(one, false));
    }

    /// The check of a domain may call a user's function, and the input of a user's type may check a
    /// domain.
    private static boolean isHarmless(Expr expression, boolean mayDraw) {
        return !ExprTree.contains(
                expression,
                part ->
                        switch (part) {
                            case Expr.NextValue _ -> !mayDraw;
                            case Expr.CoerceToDomain _ -> true;
                            case Expr.CoerceViaText cast -> CatalogKeys.isUserDefined(cast.type());
                            default ->
                                    hasEffects(ExprTree.function(part))
                                            && !(mayDraw && isNextval(part));
                        });
    }

    private static boolean isNextval(Expr call) {
        var function = BuiltInProcedures.of(ExprTree.function(call));
        return function != null && function.name().equals("nextval");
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
