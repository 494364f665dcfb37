package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import org.jspecify.annotations.Nullable;

/// A condition, and where it can be asked. (PostgreSQL's `RestrictInfo`.)
final class Clause {

    final Expr expression;

    /// What must be joined before.
    final long tables;

    /// What it speaks of.
    final long referenced;

    /// 0 if rows that fail it go away. Else it belongs to an outer join and only decides who is
    /// whose partner; these are the tables whose rows stay in any case.
    final long preserved;

    /// Tables whose rows an outer join below may have replaced by nulls; the condition must see
    /// that.
    final long nullable;

    /// The tables of a comparison's operands; both 0 for other conditions.
    final long left;

    final long right;

    /// The class of equal expressions that it was derived from.
    final @Nullable EquivalenceClass source;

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

    /// Whether it can be asked while `table` is read, with rows of the others at hand.
    boolean canMoveTo(long table) {
        return TableSets.overlap(referenced, table)
                && !TableSets.overlap(preserved, table)
                && !TableSets.overlap(nullable, table);
    }

    /// Whether one of its operands is a value of these tables.
    boolean hasOperandIn(long tables) {
        return (left != 0 && TableSets.contains(tables, left))
                || (right != 0 && TableSets.contains(tables, right));
    }

    /// Whether it compares something of one side with something of the other.
    boolean joins(long a, long b) {
        return left != 0
                && right != 0
                && ((TableSets.contains(a, left) && TableSets.contains(b, right))
                        || (TableSets.contains(b, left) && TableSets.contains(a, right)));
    }
}
