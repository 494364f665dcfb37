package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Plans `min` and `max` as reading the first row in an index's order. PostgreSQL's counterpart is
/// `planagg.c`.
final class MinMaxByIndex {

    /// For each aggregate, the sort operator that puts its result first.
    private static final Map<Integer, Integer> SORTING = sorting();

    private static final Expr.Const ONE = new Expr.Const(Oids.INT8, -1, 1L, 0);

    private final QueryLevel level;
    private final Query query;
    private final ExpressionPreprocessor preprocessor;

    MinMaxByIndex(QueryLevel level, ExpressionPreprocessor preprocessor) {
        this.level = level;
        this.query = level.scope.query;
        this.preprocessor = preprocessor;
    }

    private static Map<Integer, Integer> sorting() {
        var sorting = new HashMap<Integer, Integer>();
        for (var row : Seed.of("pg_aggregate").rows()) {
            if (row.oid("aggsortop") != 0) {
                sorting.put(row.oid("aggfnoid"), row.oid("aggsortop"));
            }
        }
        return sorting;
    }

    /// Returns a subquery to replace each aggregate, or null if reading all rows is better.
    ///
    /// @param all the cost of reading all rows
    @Nullable Map<Expr, Expr> plan(Plan.Cost all) {
        if (!isSimple()) {
            return null;
        }
        var calls = new ArrayList<Expr.AggregateCall>();
        query.targets.forEach(target -> collect(target.expression(), calls));
        if (query.having != null) {
            collect(query.having, calls);
        }
        var steps = new ArrayList<PlanDraft>();
        double total = 0;
        for (var call : calls) {
            var step = first(call);
            if (step == null) {
                return null;
            }
            steps.add(step);
            total += step.plan().cost().total();
        }
        if (calls.isEmpty() || total > all.total()) {
            return null;
        }
        var values = new HashMap<Expr, Expr>();
        for (int i = 0; i < calls.size(); i++) {
            values.put(preprocessor.apply(calls.get(i)), value(calls.get(i), steps.get(i)));
        }
        return values;
    }

    private boolean isSimple() {
        return !(level.planning.isReplanning && hasSubquery())
                && query.groupBy.isEmpty()
                && query.groupingSets.isEmpty()
                && !query.hasWindows
                && !query.hasSetReturning
                && query.ctes.isEmpty()
                && !level.isVolatile
                && query.from.size() == 1
                && query.from.getFirst() instanceof Query.FromItem.Entry entry
                && entry.sample() == null
                && canReadAgain(query.range.get(entry.entry() - 1));
    }

    private boolean hasSubquery() {
        return query.hasSubLinks
                || query.range.stream().anyMatch(RangeEntry.Subquery.class::isInstance);
    }

    private static boolean canReadAgain(RangeEntry entry) {
        return entry instanceof RangeEntry.Table
                || (entry instanceof RangeEntry.Subquery source
                        && !RowLockPlanner.hasLockingClause(source.query()));
    }

    private static void collect(Expr expression, List<Expr.AggregateCall> calls) {
        if (expression instanceof Expr.AggregateCall call) {
            calls.add(call);
        } else {
            ExprTree.each(expression, child -> collect(child, calls));
        }
    }

    /// Plans reading the first value in sort order. Returns null unless an index provides that
    /// order.
    private @Nullable PlanDraft first(Expr.AggregateCall call) {
        var sorting = SORTING.get(call.function());
        if (sorting == null
                || call.arguments().size() != 1
                || call.filter() != null
                || call.levelsUp() != 0
                || ExprTree.contains(
                        call.arguments().getFirst(),
                        part ->
                                part instanceof Expr.SubLink
                                        || part instanceof Expr.AggregateCall)) {
            return null;
        }
        var inner =
                new QueryLevel(level.planning, level, ordered(call, sorting), level.scope.parent);
        // Aggregates inside are not tried in turn, or the work would multiply at each level.
        boolean wasReplanning = level.planning.isReplanning;
        level.planning.isReplanning = true;
        var step = Planner.plan(inner);
        level.planning.isReplanning = wasReplanning;
        return !inner.arguments().isEmpty() || hasSort(step.plan()) ? null : step;
    }

    private Query ordered(Expr.AggregateCall call, int plainSorting) {
        var collator = Expr.Collate.inputOf(call.arguments().getFirst());
        int sorting = CollatedOperators.of(plainSorting, collator);
        var argument = Expr.Collate.unmarked(call.arguments().getFirst());
        var ordered = new Query();
        ordered.range.addAll(query.range);
        ordered.from = query.from;
        var present = new Expr.NullTest(argument, true, false, 0);
        ordered.where =
                query.where == null
                        ? present
                        : new Expr.Bool(Expr.BoolKind.AND, List.of(query.where, present), 0);
        ordered.targets.add(new Query.Target(argument, "first", 1, false, 0, 0, 0));
        boolean isDescending = BuiltInOperators.get(sorting).name().equals(">");
        int type = BuiltInOperators.get(sorting).left();
        int family = OperatorFamilies.of(sorting).getFirst().family();
        int equality = OperatorFamilies.operator(family, type, type, OperatorFamilies.EQUAL);
        ordered.orderBy =
                List.of(new Query.GroupClause(1, equality, sorting, isDescending, isDescending));
        ordered.limit = ONE;
        ordered.hasSubLinks = query.hasSubLinks;
        return ordered;
    }

    private static boolean hasSort(Plan plan) {
        return plan instanceof Plan.Sort
                || PlanTree.inputs(plan).stream().anyMatch(MinMaxByIndex::hasSort);
    }

    private Expr value(Expr.AggregateCall call, PlanDraft step) {
        return new Expr.SubPlan(
                Expr.SubLinkKind.EXPR,
                null,
                level.planning.add(step.plan()),
                List.of(),
                List.of(),
                false,
                false,
                call.type(),
                -1,
                null);
    }
}
