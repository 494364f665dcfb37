package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The filter of an index scan, divided for EXPLAIN. The filter of an index that is no btree
/// repeats the index conditions, because such an index also finds rows that do not match.
///
/// @param recheck the part that repeats the index conditions
/// @param filter the rest
public record IndexRecheck(@Nullable Expr recheck, @Nullable Expr filter) {

    public static IndexRecheck of(Plan.IndexScan scan) {
        var repeated = new ArrayList<Expr>();
        var others = new ArrayList<Expr>();
        for (var part : Simplifier.conjuncts(scan.filter())) {
            boolean isRepeated =
                    scan.keys().stream()
                            .anyMatch(key ->
                                    key instanceof IndexCondition.Search search
                                            && repeats(part, search, scan));
            (isRepeated ? repeated : others).add(part);
        }
        return new IndexRecheck(all(repeated), repeated.isEmpty() ? scan.filter() : all(others));
    }

    private static boolean repeats(Expr part, IndexCondition.Search search, Plan.IndexScan scan) {
        int column = scan.index().parts().get(search.position()).column();
        var operand = search.operand();
        if (operand == null) {
            return part instanceof Expr.NullTest test
                    && !test.isNot()
                    && isKey(test.argument(), column, scan);
        }
        var value = operand.value();
        return switch (part) {
            case Expr.OperatorCall call when call.arguments().size() == 2 -> {
                var left = call.arguments().getFirst();
                var right = call.arguments().getLast();
                var operator = BuiltInOperators.of(call.operator());
                yield operator != null
                        && ((right.equals(value)
                                        && isKey(left, column, scan)
                                        && isNamed(call.operator(), search))
                                || (left.equals(value)
                                        && isKey(right, column, scan)
                                        && isNamed(operator.commutator(), search)));
            }
            case Expr.ScalarArrayCall call ->
                    !call.isAll()
                            && call.array().equals(value)
                            && isKey(call.scalar(), column, scan)
                            && isNamed(call.operator(), search);
            default -> false;
        };
    }

    private static boolean isNamed(int oid, IndexCondition.Search search) {
        var operator = BuiltInOperators.of(oid);
        return operator != null && operator.name().equals(search.operator());
    }

    /// @param column the indexed column, or 0 for an expression
    private static boolean isKey(Expr side, int column, Plan.IndexScan scan) {
        return Simplifier.withoutRelabel(side) instanceof Expr.Slot slot
                ? scan.columns()[slot.column()] == column
                : column == 0;
    }

    private static @Nullable Expr all(List<Expr> parts) {
        return switch (parts.size()) {
            case 0 -> null;
            case 1 -> parts.getFirst();
            default -> new Expr.Bool(Expr.BoolKind.AND, parts, -1);
        };
    }
}
