package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.ArrayList;
import java.util.List;

/// Derives filters for single tables from an OR over several: `(a.x = 1 AND b.y = 2) OR (a.x = 3
/// AND b.y = 4)` implies `a.x = 1 OR a.x = 3`. PostgreSQL's counterpart is `orclauses.c`.
final class OrRestrictions {

    private OrRestrictions() {}

    /// Returns the implied filters. The condition itself must still be evaluated at the join.
    static List<Expr> of(Expr condition, QueryLevel level) {
        long tables = level.bits(condition);
        var filters = new ArrayList<Expr>();
        if (condition instanceof Expr.Bool
                && !TableSets.isSingle(tables)
                && !VolatilityCheck.isVolatile(condition)) {
            for (long rest = tables; rest != 0; rest &= rest - 1) {
                var filter = implied(condition, Long.lowestOneBit(rest), level);
                if (!filter.equals(Simplifier.TRUE)) {
                    filters.add(filter);
                }
            }
        }
        return filters;
    }

    /// Returns a condition on `table` that is true whenever `condition` is.
    private static Expr implied(Expr condition, long table, QueryLevel level) {
        if (condition instanceof Expr.Bool bool && bool.kind() != Expr.BoolKind.NOT) {
            var parts =
                    bool.arguments().stream()
                            .map(part -> implied(part, table, level))
                            .distinct()
                            .toList();
            return bool.kind() == Expr.BoolKind.AND
                    ? Simplifier.conjunction(parts)
                    : Simplifier.disjunction(parts);
        }
        return level.bits(condition) == table
                        && !ExprTree.contains(condition, part -> !isHarmless(part))
                ? condition
                : Simplifier.TRUE;
    }

    /// Returns whether a node is cheap and cannot fail, since the filter also meets rows that the
    /// join would have dropped.
    private static boolean isHarmless(Expr part) {
        return switch (part) {
            case Expr.Var _,
                    Expr.Const _,
                    Expr.Param _,
                    Expr.Relabel _,
                    Expr.NullTest _,
                    Expr.Bool _ ->
                    true;
            case Expr.OperatorCall call -> !OperatorFamilies.of(call.operator()).isEmpty();
            case Expr.ScalarArrayCall call -> !OperatorFamilies.of(call.operator()).isEmpty();
            default -> false;
        };
    }
}
