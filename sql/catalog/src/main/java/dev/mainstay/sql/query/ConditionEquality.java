package dev.mainstay.sql.query;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import java.util.Objects;
import java.util.stream.IntStream;

/// Compares conditions, ignoring differences that cannot change which rows match.
public final class ConditionEquality {

    private ConditionEquality() {}

    /// Returns true if the conditions are equal, or differ only in the scale of the constants that
    /// they compare with: `> 0.0` equals `> 0.00`.
    public static boolean areEquivalent(Expr one, Expr other) {
        if (one instanceof Expr.Bool left && other instanceof Expr.Bool right) {
            var these = left.arguments();
            var those = right.arguments();
            return left.kind() == right.kind()
                    && these.size() == those.size()
                    && IntStream.range(0, these.size())
                            .allMatch(i -> areEquivalent(these.get(i), those.get(i)));
        }
        return one.equals(other)
                || (isComparison(one)
                        && one.equals(ExprTree.map(other, operand -> asIn(one, operand))));
    }

    /// Returns true for a built-in comparison. A user's operator could depend on a number's scale.
    private static boolean isComparison(Expr condition) {
        return switch (condition) {
            case Expr.OperatorCall call ->
                    call.type() == Oids.BOOL
                            && call.kind() != OperatorForm.NULLIF
                            && call.operator() < Oids.FIRST_USER_OID;
            case Expr.ScalarArrayCall call -> call.operator() < Oids.FIRST_USER_OID;
            default -> false;
        };
    }

    /// Returns the constant of `comparison` that equals `operand`, or else `operand`. Row constants
    /// are never replaced, because some operators compare rows by their bytes.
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
