package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// FROM and WHERE, after simple subqueries were merged and EXISTS became a join.
sealed interface JoinTree {

    /// An entry of the level's range table that is read as such.
    record Leaf(int entry) implements JoinTree {}

    /// Inner joins, in any order, with all that must hold for their rows.
    record Inner(List<JoinTree> items, List<Condition> conditions) implements JoinTree {}

    /// LEFT, FULL, SEMI or ANTI. With `isNullable` an ANTI join came from an outer one: the right
    /// side's columns are there, and null.
    record Outer(
            Query.JoinKind kind,
            JoinTree left,
            JoinTree right,
            List<Condition> conditions,
            boolean isNullable)
            implements JoinTree {}

    /// A condition as written, which is prepared once all that it can speak of is known.
    final class Condition {

        private final NameScope scope;
        private final Expr written;
        private @Nullable List<Expr> parts;

        /// One that is prepared.
        static Condition ready(NameScope scope, List<Expr> parts) {
            var ready = new Condition(scope, Simplifier.TRUE);
            ready.parts = parts;
            return ready;
        }

        Condition(NameScope scope, Expr written) {
            this.scope = scope;
            this.written = written;
        }

        /// What must be true, one by one.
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
