package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Plans subqueries inside expressions, like PostgreSQL's `make_subplan`. Such a subquery runs
/// whenever its value is needed, unless its parameters are unchanged since the last run.
final class SubPlanPlanner {

    /// How many EXISTS with subqueries inside are planned twice, which doubles the work at each
    /// level.
    private static final int HASHED_EXISTS_MAX = 32;

    /// A few lookups are never worth the risk that the hash table is larger than estimated.
    private static final double HASHING_COST_MIN = 4;

    private static final int CORRELATED_RUNS_MAX = Thresholds.of(Integer.MAX_VALUE, 2);

    /// How many rows the hash table of an EXISTS is expected to hold before it spills.
    private static final double UNSPILLED_ROWS = 200_000;

    /// The cost of adding or looking up a spilled key.
    private static final double SPILLED_KEY_COST = 0.5;

    /// The share of its rows that ANY or ALL is expected to read, as in PostgreSQL.
    private static final double COMPARED_FRACTION = 0.5;

    private final QueryLevel level;
    private final NameScope scope;

    SubPlanPlanner(QueryLevel level, NameScope scope) {
        this.level = level;
        this.scope = scope;
    }

    Expr plan(Expr.SubLink link, ExpressionPreprocessor preprocessor) {
        var in =
                link.kind() == Expr.SubLinkKind.ALL && link.test() instanceof Expr.OperatorCall call
                        ? OperatorFamilies.negator(call)
                        : null;
        if (canHash(in)) {
            // `<> ALL` is NOT IN.
            return Simplifier.negated(
                    plan(link.withKind(Expr.SubLinkKind.ANY).withTest(in), preprocessor));
        }
        int firstPlan = level.planning.subPlans.size();
        var planned = subPlan(link, preprocessor, false);
        var test = planned.test();
        if (link.kind() == Expr.SubLinkKind.ROW_COMPARE
                && test != null
                && planned.arguments().isEmpty()
                && !ExprTree.contains(test, Expr.SubPlan.class::isInstance)) {
            return comparedWithFields(planned, test);
        }
        return link.kind() == Expr.SubLinkKind.EXISTS
                ? withHashed(link, planned, preprocessor, planned.plan() > firstPlan)
                : planned;
    }

    /// Plans a correlated EXISTS as a hashed IN too. How often an expression will be evaluated is
    /// unknown, so the hash table is built only when the correlated runs have cost twice as much as
    /// it will. That is at most a few times the cost of the better choice.
    private Expr withHashed(
            Expr.SubLink link,
            Expr.SubPlan correlated,
            ExpressionPreprocessor preprocessor,
            boolean hasSubPlans) {
        var in =
                correlated.isVolatile() || correlated.arguments().isEmpty()
                        ? null
                        : ExistsAsIn.of(link.query());
        var hashed =
                in == null || (hasSubPlans && level.planning.hashedExists++ >= HASHED_EXISTS_MAX)
                        ? null
                        : subPlan(in, preprocessor, true);
        if (hashed == null || !hashed.isHashed()) {
            return correlated;
        }
        double rows = Math.max(1, cost(hashed).rows());
        double spilling = SPILLED_KEY_COST * Math.max(0, 1 - UNSPILLED_ROWS / rows);
        if (spilling > cost(correlated).total()) {
            return correlated;
        }
        double filling = cost(hashed).total() + rows * (Costs.TUPLE + spilling);
        // An outer row without a partner pays for a whole run.
        double runs =
                (2 * filling + HASHING_COST_MIN)
                        / Math.max(IndexPaths.SEEK, cost(correlated).total());
        return correlated.withAlternative(
                new Expr.SubPlan.Alternative(
                        hashed, Math.clamp((long) runs, 1, CORRELATED_RUNS_MAX)));
    }

    private Plan.Cost cost(Expr.SubPlan subPlan) {
        return level.planning.subPlans.get(subPlan.plan()).cost();
    }

    /// @param isFilledOnce whether a hash table must serve the whole statement
    private Expr.SubPlan subPlan(
            Expr.SubLink link, ExpressionPreprocessor preprocessor, boolean isFilledOnce) {
        var test = preprocessor.optional(link.test());
        boolean isNested =
                link.kind() == Expr.SubLinkKind.ARRAY
                        && link.query().targets.getFirst().expression().type() == link.type();
        var inner = new QueryLevel(level.planning, level, link.query(), scope);
        var step =
                switch (link.kind()) {
                    case EXISTS -> new QueryPlanner(inner).planExistence();
                    // The first row that decides a comparison ends the run.
                    case ANY, ALL -> {
                        var steps = new QueryPlanner(inner).plan();
                        yield isHashed(link, inner, test)
                                ? Candidates.cheapest(steps)
                                : Candidates.least(
                                        steps, cost -> Costs.fraction(cost, COMPARED_FRACTION));
                    }
                    default -> Planner.plan(inner);
                };
        var arguments = inner.arguments();
        level.isVolatile |= inner.isVolatile;
        boolean isHashed = isHashed(link, inner, test) && (!isFilledOnce || inner.isUncorrelated());
        boolean isReadAgain = test != null && !isHashed && hasSameRows(inner);
        return new Expr.SubPlan(
                isNested ? Expr.SubLinkKind.NESTED_ARRAY : link.kind(),
                test,
                level.planning.add(
                        isReadAgain
                                ? new Plan.Materialize(step.plan(), step.plan().cost())
                                : step.plan()),
                new ArrayList<>(arguments.keySet()),
                new ArrayList<>(arguments.values()),
                isHashed,
                inner.isVolatile,
                link.type(),
                link.typmod(),
                null);
    }

    private static boolean isHashed(Expr.SubLink link, QueryLevel inner, @Nullable Expr test) {
        return hasSameRows(inner) && link.kind() == Expr.SubLinkKind.ANY && canHash(test);
    }

    /// Returns whether the subquery has the same rows for all rows of one run of this level.
    private static boolean hasSameRows(QueryLevel inner) {
        return inner.isUncorrelated()
                || (inner.arguments().isEmpty()
                        && !inner.isVolatile
                        && !RowLockPlanner.hasLockingClause(inner.scope.query));
    }

    /// Rewrites `(a, b) > (SELECT x, y)` to compare with the fields of a row that is computed once,
    /// so that the comparison can bound an index scan.
    private Expr comparedWithFields(Expr.SubPlan compared, Expr test) {
        var types = new TreeMap<Integer, Expr>();
        ExprTree.contains(
                test,
                part -> {
                    if (part instanceof Expr.Param p && isColumn(p)) {
                        types.put(
                                -p.number(),
                                new Expr.Slot(0, -p.number() - 1, p.type(), p.typmod()));
                    }
                    return false;
                });
        var fields = List.copyOf(types.values());
        var names = types.keySet().stream().map(number -> "f" + number).toList();
        var input = level.planning.subPlans.get(compared.plan());
        level.planning.subPlans.set(
                compared.plan(),
                new Plan.Project(
                        input, List.of(new Expr.Row(Oids.RECORD, fields, names, 0)), input.cost()));
        var row =
                new Expr.SubPlan(
                        Expr.SubLinkKind.EXPR,
                        null,
                        compared.plan(),
                        List.of(),
                        List.of(),
                        false,
                        compared.isVolatile(),
                        Oids.RECORD,
                        -1,
                        null);
        return withFields(test, row, List.copyOf(types.keySet()));
    }

    /// @param columns the subquery's columns that the row's fields hold
    private static Expr withFields(Expr test, Expr row, List<Integer> columns) {
        return test instanceof Expr.Param p && isColumn(p)
                ? new Expr.Field(row, columns.indexOf(-p.number()) + 1, p.type(), p.typmod(), 0)
                : ExprTree.map(test, child -> withFields(child, row, columns));
    }

    /// Returns whether the test only equates the subquery's columns with values that do not depend
    /// on them.
    private static boolean canHash(@Nullable Expr test) {
        for (var part : Simplifier.conjuncts(test)) {
            if (!(part instanceof Expr.OperatorCall call)
                    || call.kind() != OperatorForm.PLAIN
                    || !HashedOperators.canHash(call.operator())
                    || !isCastColumn(call.arguments().getLast())
                    || ExprTree.contains(call.arguments().getFirst(), SubPlanPlanner::isColumn)) {
                return false;
            }
        }
        return test != null;
    }

    private static boolean isColumn(Expr expression) {
        return expression instanceof Expr.Param p && p.isExecution() && p.number() < 0;
    }

    private static boolean isCastColumn(Expr expression) {
        return switch (Simplifier.withoutRelabel(expression)) {
            case Expr.FunctionCall call ->
                    !call.isVolatile()
                            && call.arguments().size() == 1
                            && isCastColumn(call.arguments().getFirst());
            case Expr.CoerceViaText cast -> isCastColumn(cast.argument());
            case Expr.CoerceArray cast -> isCastColumn(cast.argument());
            case Expr.Collate collate -> isCastColumn(collate.argument());
            case Expr other -> isColumn(other);
        };
    }
}
