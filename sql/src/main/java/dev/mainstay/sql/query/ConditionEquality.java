package dev.mainstay.sql.query;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import java.util.Objects;
import java.util.stream.IntStream;

/// Conditions that say the same.
public final class ConditionEquality {

    private ConditionEquality() {}

    /// Whether they are equal but for the scale of constants that they compare with: `> 0.0` is `>
    /// 0.00`.
    public static boolean areAlike(Expr one, Expr other) {
        if (one instanceof Expr.Bool left && other instanceof Expr.Bool right) {
            var these = left.arguments();
            var those = right.arguments();
            return left.kind() == right.kind()
                    && these.size() == those.size()
                    && IntStream.range(0, these.size())
                            .allMatch(i -> areAlike(these.get(i), those.get(i)));
        }
        return one.equals(other)
                || (isComparison(one)
                        && one.equals(ExprTree.map(other, operand -> asIn(one, operand))));
    }

    /// Not by an operator of users, which may look at the digits of a number.
    private static boolean isComparison(Expr condition) {
        return switch (condition) {
            case Expr.OperatorCall call ->
                    call.type() == Oids.BOOL
                            && call.kind() != OperatorForm.NULLIF
                            && call.operator() < Oids.FIRST_OF_USERS;
            case Expr.ScalarArrayCall call -> call.operator() < Oids.FIRST_OF_USERS;
            default -> false;
        };
    }

    /// A constant as `comparison` spells it, if that has an equal one. Rows can be compared by
    /// their bytes.
    private static Expr asIn(Expr comparison, Expr operand) {
        Expr[] spelled = {operand};
        if (operand instanceof Expr.Const given && !(given.value() instanceof PgRecord)) {
            ExprTree.each(
                    comparison,
                    own -> {
                        if (own instanceof Expr.Const known
                                && known.type() == given.type()
                                && Objects.equals(known.value(), given.value())) {
                            spelled[0] = known;
                        }
                    });
        }
        return spelled[0];
    }
}
