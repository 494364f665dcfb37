package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.List;

/// A condition on the result of a subquery, offered to that subquery so that rows are dropped
/// early. See [Pushdown].
final class PushedCondition {

    /// An expression of the enclosing query, which references only columns of `entry`.
    final Expr condition;

    private final int entry;

    /// Whether the subquery evaluates the condition, so that the enclosing query need not.
    boolean isTaken;

    private PushedCondition(Expr condition, int entry) {
        this.condition = condition;
        this.entry = entry;
    }

    static boolean canPush(Expr condition) {
        return !ExprTree.contains(
                condition,
                part ->
                        (part instanceof Expr.SubPlan subquery && !isInitPlan(subquery))
                                || VolatilityCheck.isVolatileItself(part)
                                || (part instanceof Expr.Var column && column.attribute() <= 0));
    }

    /// Returns whether the subquery has one result for all rows, which its copies share.
    static boolean isInitPlan(Expr.SubPlan subquery) {
        return subquery.test() == null && subquery.arguments().isEmpty();
    }

    static PushedCondition of(Expr condition, int entry) {
        return new PushedCondition(condition, entry);
    }

    /// Returns the condition for an operand of a UNION, whose columns may have other types.
    PushedCondition to(int operand, List<? extends Expr> columns) {
        return new PushedCondition(converted(condition, columns), operand);
    }

    private Expr converted(Expr expression, List<? extends Expr> columns) {
        if (expression instanceof Expr.Var column && column.entry() == entry) {
            return ImplicitConversion.convert(
                    columns.get(column.attribute() - 1), column.type(), column.typmod());
        }
        return ExprTree.map(expression, child -> converted(child, columns));
    }

    /// Returns the condition with each column replaced by the subquery's expression for it.
    Expr over(List<? extends Expr> results) {
        return over(condition, results);
    }

    private Expr over(Expr expression, List<? extends Expr> results) {
        if (expression instanceof Expr.Var column && column.entry() == entry) {
            return results.get(column.attribute() - 1);
        }
        return ExprTree.map(expression, child -> over(child, results));
    }

    /// Returns whether the condition references a result column whose expression passes `test`.
    boolean references(List<? extends Expr> results, java.util.function.Predicate<Expr> test) {
        return ExprTree.contains(
                condition,
                part ->
                        part instanceof Expr.Var column
                                && column.entry() == entry
                                && test.test(results.get(column.attribute() - 1)));
    }

    /// Returns how many nodes the condition gains when `results` replace its columns.
    long growth(List<Expr> results) {
        return Expansion.nodes(over(results)) - Expansion.nodes(condition);
    }
}
