package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.TidLookup;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.RowId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the conditions that name a table's rows by `ctid`. PostgreSQL's counterpart is
/// `tidpath.c`.
final class TidMatcher {

    private static final int TID_EQUAL = 387;
    private static final int TID_LESS = 2799;
    private static final int TID_GREATER = 2800;
    private static final int TID_LESS_OR_EQUAL = 2801;
    private static final int TID_GREATER_OR_EQUAL = 2802;
    private static final int TID_LESS_FUNCTION = 2791;

    private TidMatcher() {}

    /// Returns a lookup for each such condition.
    static List<IndexUse> matches(BaseTable table, List<Clause> clauses) {
        return table.level.policies.forIndexes(table, clauses).stream()
                .<IndexUse>mapMulti((clause, to) -> {
                    var key = key(table, clause.expression);
                    if (key != null) {
                        to.accept(use(clause, key));
                    }
                })
                .toList();
    }

    /// Returns the one-time filter that a lower bound on `ctid` implies, or null. All rows lie in
    /// block 0, and without this filter each later range of a bulk reader would scan the table.
    static @Nullable Expr oneTimeFilter(Expr condition, QueryLevel level) {
        if (!(condition instanceof Expr.OperatorCall call) || call.kind() != OperatorForm.PLAIN) {
            return null;
        }
        var sides =
                switch (call.operator()) {
                    case TID_GREATER, TID_GREATER_OR_EQUAL -> call.arguments();
                    case TID_LESS, TID_LESS_OR_EQUAL -> call.arguments().reversed();
                    default -> null;
                };
        if (sides == null
                || !(sides.getFirst() instanceof Expr.Var ctid)
                || ctid.attribute() != TidLookup.CTID
                || level.bits(sides.getLast()) != 0
                || VolatilityCheck.isVolatile(sides.getLast())
                || ExprTree.contains(sides.getLast(), part -> part instanceof Expr.SubPlan)) {
            return null;
        }
        var end = new Expr.Const(Oids.TID, -1, RowId.AFTER_ALL, 0);
        var filter =
                Simplifier.simplify(
                        level.planning.context,
                        new Expr.OperatorCall(
                                OperatorForm.PLAIN,
                                TID_LESS,
                                TID_LESS_FUNCTION,
                                Oids.BOOL,
                                List.of(sides.getLast(), end),
                                0));
        return filter.equals(Simplifier.TRUE) ? null : filter;
    }

    /// The condition is not exact: the scan finds a row by its key, and the filter tests its
    /// version.
    private static IndexUse use(Clause clause, IndexCondition.Comparison key) {
        return new IndexUse(
                TidLookup.INDEX,
                List.of(),
                List.of(key),
                List.of(),
                List.of(),
                List.of(clause),
                false,
                !key.isAny(),
                IndexUse.Entries.UNUSED);
    }

    private static IndexCondition.@Nullable Comparison key(BaseTable table, Expr condition) {
        return switch (condition) {
            case Expr.OperatorCall call
                    when call.operator() == TID_EQUAL && call.kind() == OperatorForm.PLAIN -> {
                var left = call.arguments().getFirst();
                var right = call.arguments().getLast();
                var found = key(table, left, right, false);
                yield found != null ? found : key(table, right, left, false);
            }
            case Expr.ScalarArrayCall call when call.operator() == TID_EQUAL && !call.isAll() ->
                    key(table, call.scalar(), call.array(), true);
            default -> null;
        };
    }

    private static IndexCondition.@Nullable Comparison key(
            BaseTable table, Expr column, Expr value, boolean isAny) {
        boolean isKey =
                column instanceof Expr.Var ctid
                        && ctid.entry() == table.entry
                        && ctid.attribute() == TidLookup.CTID
                        && !TableSets.overlap(table.level.bits(value), table.bit)
                        && !VolatilityCheck.isVolatile(value);
        var operand = new IndexCondition.Operand(value, Oids.TID, Oids.TID);
        return isKey
                ? new IndexCondition.Comparison(IndexCondition.Strategy.EQUAL, operand, isAny)
                : null;
    }
}
