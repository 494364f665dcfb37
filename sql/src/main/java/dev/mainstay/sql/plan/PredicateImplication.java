package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.ConditionEquality;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Types;
import java.util.List;

/// Proves by simple rules that some conditions imply another, for partial indexes. PostgreSQL's
/// counterpart is `predtest.c`.
final class PredicateImplication {

    private PredicateImplication() {}

    static boolean follows(Expr condition, List<Expr> given) {
        if (condition instanceof Expr.Bool e) {
            if (e.kind() == Expr.BoolKind.AND) {
                return e.arguments().stream().allMatch(part -> follows(part, given));
            }
            if (e.kind() == Expr.BoolKind.OR
                    && e.arguments().stream().anyMatch(part -> follows(part, given))) {
                return true;
            }
        }
        for (var known : given) {
            if (follows(condition, known)) {
                return true;
            }
        }
        return false;
    }

    private static boolean follows(Expr condition, Expr known) {
        if (ConditionEquality.areEquivalent(condition, known)) {
            return true;
        }
        if (known instanceof Expr.Bool e && e.kind() == Expr.BoolKind.OR) {
            return e.arguments().stream().allMatch(part -> follows(condition, List.of(part)));
        }
        if (condition instanceof Expr.NullTest test && test.isNot() && !test.isRow()) {
            return needs(known, test.argument());
        }
        return condition instanceof Expr.OperatorCall wanted
                && known instanceof Expr.OperatorCall have
                && compares(wanted, have);
    }

    /// Returns whether `known` cannot be true if the expression is NULL.
    private static boolean needs(Expr known, Expr expression) {
        return switch (known) {
            case Expr.OperatorCall call ->
                    call.kind() == OperatorForm.PLAIN
                            && !OperatorFamilies.of(call.operator()).isEmpty()
                            && call.arguments().stream().anyMatch(a -> isOver(a, expression));
            case Expr.ScalarArrayCall call -> !call.isAll() && isOver(call.scalar(), expression);
            default -> false;
        };
    }

    private static boolean isOver(Expr argument, Expr expression) {
        return argument.equals(expression)
                || (argument instanceof Expr.Relabel label && isOver(label.argument(), expression));
    }

    /// Compares two bounds on the same expression: both `x > 10` and `x = 7` imply `x > 5`.
    private static boolean compares(Expr.OperatorCall wanted, Expr.OperatorCall have) {
        if (wanted.kind() != OperatorForm.PLAIN
                || have.kind() != OperatorForm.PLAIN
                || wanted.arguments().size() != 2
                || have.arguments().size() != 2
                || !wanted.arguments().getFirst().equals(have.arguments().getFirst())
                || !(wanted.arguments().getLast() instanceof Expr.Const bound)
                || !(have.arguments().getLast() instanceof Expr.Const value)
                || bound.type() != value.type()
                || ExprTree.contains(wanted, VolatilityCheck::isVolatileItself)) {
            return false;
        }
        var limit = bound.value();
        var known = value.value();
        var type = Types.of(bound.type());
        if (limit == null || known == null || type == null) {
            return false;
        }
        for (var member : OperatorFamilies.of(wanted.operator())) {
            int own = OperatorFamilies.strategy(have.operator(), member.family());
            if (own != 0) {
                return holds(member.strategy(), own, type.codec().compare(known, limit));
            }
        }
        return false;
    }

    /// @param order the result of comparing the known value with the wanted bound
    private static boolean holds(int wanted, int have, int order) {
        return switch (wanted) {
            case OperatorFamilies.LESS ->
                    have == OperatorFamilies.LESS ? order <= 0 : have <= 3 && order < 0;
            case OperatorFamilies.LESS_OR_EQUAL -> have <= 3 && order <= 0;
            case OperatorFamilies.EQUAL -> have == OperatorFamilies.EQUAL && order == 0;
            case OperatorFamilies.GREATER_OR_EQUAL -> have >= 3 && order >= 0;
            default -> have == OperatorFamilies.GREATER ? order >= 0 : have >= 3 && order > 0;
        };
    }
}
