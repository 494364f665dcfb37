package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import org.jspecify.annotations.Nullable;

/// A condition, and where in the join order it can be evaluated. PostgreSQL's `RestrictInfo`.
final class Clause {

    final Expr expression;

    /// The tables that must be joined before the condition is evaluated.
    final long tables;

    /// The tables that the expression references.
    final long referenced;

    /// For the ON condition of an outer join, the tables whose rows are preserved without a match.
    /// 0 for a filter, which drops the rows that fail it.
    final long preserved;

    /// The referenced tables that a lower outer join may null. The condition must be evaluated
    /// above that join.
    final long nullable;

    /// The tables of a comparison's left operand, and below of its right one. Both are 0 for other
    /// conditions.
    final long left;

    final long right;

    /// The equivalence class that the condition was derived from, or null.
    final @Nullable EquivalenceClass source;

    /// Whether the condition comes from row level security: see [PolicyConditions].
    boolean isPolicy;

    Clause(
            QueryLevel level,
            Expr expression,
            long tables,
            long preserved,
            long nullable,
            @Nullable EquivalenceClass source) {
        this.expression = expression;
        this.tables = tables;
        this.referenced = level.bits(expression);
        this.preserved = preserved;
        this.nullable = nullable;
        this.source = source;
        boolean isComparison =
                expression instanceof Expr.OperatorCall call
                        && call.kind() == OperatorForm.PLAIN
                        && call.arguments().size() == 2;
        left = isComparison ? level.bits(operand(0)) : 0;
        right = isComparison ? level.bits(operand(1)) : 0;
    }

    Expr operand(int index) {
        return ((Expr.OperatorCall) expression).arguments().get(index);
    }

    boolean isFilter() {
        return preserved == 0;
    }

    /// Returns whether the condition can be evaluated in a parameterized scan of `table`.
    boolean canMoveTo(long table) {
        return TableSets.overlap(referenced, table)
                && !TableSets.overlap(preserved, table)
                && !TableSets.overlap(nullable, table);
    }

    /// Returns whether one operand is computed from these tables alone.
    boolean hasOperandIn(long tables) {
        return (left != 0 && TableSets.contains(tables, left))
                || (right != 0 && TableSets.contains(tables, right));
    }

    /// Returns whether one operand belongs to `a` and the other to `b`.
    boolean joins(long a, long b) {
        return left != 0
                && right != 0
                && ((TableSets.contains(a, left) && TableSets.contains(b, right))
                        || (TableSets.contains(b, left) && TableSets.contains(a, right)));
    }
}
