package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.kind.FrameBound;
import dev.mainstay.sql.kind.FrameExclusion;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A condition of the enclosing query, such as `row_number() OVER (…) <= 10`, that stays false for
/// the rest of a partition once it is false. The window step may then skip those rows; the
/// enclosing query still checks the others. PostgreSQL's counterpart is
/// `find_window_run_conditions`.
///
/// @param rows an estimate of how many rows of a partition pass
record RunCondition(Expr condition, Expr rows) {
    private static final int COUNT_ROWS = 2803;
    private static final Set<String> RISING_FUNCTIONS =
            Set.of("window_row_number", "window_rank", "window_dense_rank");

    /// Returns a run condition on one of the calls, or null.
    ///
    /// @param results the level's result columns
    static @Nullable RunCondition find(
            QueryLevel level, List<Expr.WindowCall> calls, List<Expr> results) {
        var query = level.scope.query;
        if (query.limit != null
                || query.offset != null
                || !query.distinct.isEmpty()
                || PlanDraft.any(results, VolatilityCheck::isVolatile)) {
            return null;
        }
        for (var pushed : level.pushed) {
            if (pushed.condition instanceof Expr.OperatorCall
                    && pushed.over(results) instanceof Expr.OperatorCall call
                    && call.kind() == OperatorForm.PLAIN
                    && call.arguments().size() == 2) {
                var found =
                        of(
                                calls.contains(call.arguments().getFirst())
                                        ? call
                                        : OperatorFamilies.commuted(call),
                                calls,
                                query);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private static @Nullable RunCondition of(
            Expr.@Nullable OperatorCall call, List<Expr.WindowCall> calls, Query query) {
        if (call == null
                || !(call.arguments().getFirst() instanceof Expr.WindowCall window)
                || !calls.contains(window)
                || !isRising(window, query.windows.get(window.window()))
                || !SortOrders.isConstant(call.arguments().getLast())) {
            return null;
        }
        var members = OperatorFamilies.of(call.operator());
        if (members.isEmpty() || members.getFirst().strategy() > OperatorFamilies.EQUAL) {
            return null;
        }
        var member = members.getFirst();
        int strategy = Math.min(member.strategy(), OperatorFamilies.LESS_OR_EQUAL);
        int operator =
                OperatorFamilies.operator(member.family(), member.left(), member.right(), strategy);
        var bound = call.arguments().getLast();
        return new RunCondition(
                new Expr.OperatorCall(
                        OperatorForm.PLAIN,
                        operator,
                        BuiltInOperators.get(operator).function(),
                        Oids.BOOL,
                        call.arguments(),
                        0),
                bound instanceof Expr.Const known && known.value() instanceof Number count
                        ? new Expr.Const(Oids.INT8, -1, count.longValue(), 0)
                        : bound);
    }

    private static boolean isRising(Expr.WindowCall call, Query.Window window) {
        if (call.isAggregate()) {
            // `count(*)` rises while its frame loses no row.
            return call.function() == COUNT_ROWS
                    && call.filter() == null
                    && window.start() == FrameBound.UNBOUNDED_PRECEDING
                    && window.exclusion() == FrameExclusion.NO_OTHERS;
        }
        return RISING_FUNCTIONS.contains(BuiltInProcedures.get(call.function()).source());
    }
}
