package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The bounds of a [Plan.IndexScan] as expressions of the query. PostgreSQL's counterpart is the
/// `indexclauses` of an `IndexPath`.
///
/// @param exact conditions that the bounds enforce completely; all others are checked on each row
/// @param bounding all conditions that the bounds come from
record IndexUse(
        Relation.Index index,
        List<Expr> equal,
        @Nullable Expr anyOf,
        Plan.@Nullable Bound from,
        Plan.@Nullable Bound to,
        List<Clause> exact,
        List<Clause> bounding,
        boolean isBackward,
        boolean isUnique) {

    boolean isBounded() {
        return !equal.isEmpty() || anyOf != null || from != null || to != null;
    }

    IndexUse backward() {
        return new IndexUse(index, equal, anyOf, from, to, exact, bounding, !isBackward, isUnique);
    }
}
