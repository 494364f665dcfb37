package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;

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
                return Simplifier.disjunction(branches);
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
}
