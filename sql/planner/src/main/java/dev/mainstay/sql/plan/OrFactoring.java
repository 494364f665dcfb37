package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Factors out what all branches of an OR have in common: `(a AND b) OR (a AND c)` becomes `a AND
/// (b OR c)`, and `a` may then use an index. PostgreSQL's counterpart is `find_duplicate_ors`.
final class OrFactoring {

    private OrFactoring() {}

    static Expr factor(Expr condition) {
        if (!(condition instanceof Expr.Bool e) || e.kind() == Expr.BoolKind.NOT) {
            return condition;
        }
        var parts = new ArrayList<Expr>(e.arguments().size());
        for (var part : e.arguments()) {
            parts.add(factor(part));
        }
        return e.kind() == Expr.BoolKind.AND ? Simplifier.conjunction(parts) : alternatives(parts);
    }

    private static Expr alternatives(List<Expr> branches) {
        var shared = new LinkedHashSet<>(Simplifier.conjuncts(branches.getFirst()));
        for (var branch : branches) {
            shared.retainAll(new HashSet<>(Simplifier.conjuncts(branch)));
            if (shared.isEmpty()) {
                var either = Simplifier.disjunction(branches);
                var bound = sharedBound(branches);
                return bound == null ? either : Simplifier.conjunction(List.of(bound, either));
            }
        }
        var rest = new ArrayList<Expr>(branches.size());
        for (var branch : branches) {
            var left = new ArrayList<>(Simplifier.conjuncts(branch));
            left.removeAll(shared);
            rest.add(Simplifier.conjunction(left));
        }
        var all = new ArrayList<>(shared);
        all.add(Simplifier.disjunction(rest));
        return Simplifier.conjunction(all);
    }

    /// Returns the `a >= 1` that follows from `a > 1 OR (a = 1 AND b > 2)`, which is how many
    /// programs ask for the next page. Returns null for other branches.
    private static @Nullable Expr sharedBound(List<Expr> branches) {
        for (var branch : branches) {
            if (branch instanceof Expr.OperatorCall strict
                    && strict.kind() == OperatorForm.PLAIN
                    && strict.arguments().size() == 2
                    && Simplifier.withoutRelabel(strict.arguments().getFirst()) instanceof Expr.Var
                    && SortOrders.isConstant(strict.arguments().getLast())) {
                var inclusive =
                        related(
                                strict,
                                strategy ->
                                        strategy == OperatorFamilies.LESS
                                                ? OperatorFamilies.LESS_OR_EQUAL
                                                : strategy == OperatorFamilies.GREATER
                                                        ? OperatorFamilies.GREATER_OR_EQUAL
                                                        : 0);
                var equal = related(strict, _ -> OperatorFamilies.EQUAL);
                if (inclusive != null
                        && equal != null
                        && branches.stream()
                                .allMatch(other ->
                                        other.equals(strict)
                                                || Simplifier.conjuncts(other).contains(equal))) {
                    return inclusive;
                }
            }
        }
        return null;
    }

    /// Returns the comparison with another operator of its btree family, or null if there is none.
    private static @Nullable Expr related(Expr.OperatorCall call, IntUnaryOperator strategy) {
        var members = OperatorFamilies.of(call.operator());
        var types = BuiltInOperators.get(call.operator());
        int oid =
                members.isEmpty()
                        ? 0
                        : OperatorFamilies.operator(
                                members.getFirst().family(),
                                types.left(),
                                types.right(),
                                strategy.applyAsInt(members.getFirst().strategy()));
        return oid == 0
                ? null
                : call.with()
                        .operator(oid)
                        .function(BuiltInOperators.get(oid).function())
                        .location(0)
                        .build();
    }
}
