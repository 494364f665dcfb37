package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// FROM and WHERE, after simple subqueries were merged and EXISTS and IN became joins. PostgreSQL's
/// counterpart is a query's `jointree`.
sealed interface JoinTree {

    /// An entry of the level's range table that is scanned.
    record Leaf(int entry) implements JoinTree {}

    /// An inner join of the items, in any order, with its conditions.
    record Inner(List<JoinTree> items, List<Condition> conditions) implements JoinTree {}

    /// A LEFT, FULL, SEMI or ANTI join. With `isNullable`, an ANTI join was reduced from an outer
    /// join and must produce the right side's columns as NULLs.
    record Outer(
            Query.JoinKind kind,
            JoinTree left,
            JoinTree right,
            List<Condition> conditions,
            boolean isNullable)
            implements JoinTree {

        Outer withSides(JoinTree newLeft, JoinTree newRight) {
            return new Outer(kind, newLeft, newRight, conditions, isNullable);
        }
    }

    /// A condition as written. It is preprocessed lazily, once all subqueries that it can reference
    /// are merged.
    final class Condition {

        private final NameScope scope;
        private final Expr written;
        private @Nullable List<Expr> parts;

        /// Wraps conditions that are already preprocessed.
        static Condition ready(NameScope scope, List<Expr> parts) {
            var ready = new Condition(scope, Simplifier.TRUE);
            ready.parts = parts;
            return ready;
        }

        Condition(NameScope scope, Expr written) {
            this.scope = scope;
            this.written = written;
        }

        /// Returns the preprocessed conjuncts.
        List<Expr> parts() {
            var ready = parts;
            if (ready == null) {
                ready =
                        new ArrayList<>(
                                Simplifier.conjuncts(
                                        OrFactoring.factor(
                                                new ExpressionPreprocessor(scope.level, scope)
                                                        .apply(written))));
                parts = ready;
            }
            return ready;
        }
    }

    static List<Expr> parts(List<Condition> conditions) {
        if (conditions.size() == 1) {
            return conditions.getFirst().parts();
        }
        var parts = new ArrayList<Expr>();
        for (var condition : conditions) {
            parts.addAll(condition.parts());
        }
        return parts;
    }
}
