package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.query.Expr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Turns expressions into [Evaluator]s. Their columns are [Expr.Slot]s, their subqueries
/// [Expr.SubPlan]s.
public final class Evaluators {

    private static final Evaluator TRUE = new ConstantEvaluator(true);

    private Evaluators() {}

    public static Evaluator compile(Expr expression, Execution execution) {
        return new ExpressionCompiler(execution).compile(expression);
    }

    /// A condition that may be left out, which is true.
    public static Evaluator condition(@Nullable Expr expression, Execution execution) {
        return expression == null ? TRUE : compile(expression, execution);
    }

    public static Evaluator[] compile(List<Expr> expressions, Execution execution) {
        return new ExpressionCompiler(execution).compile(expressions);
    }

    /// A call that may return a set; one that does not gives one row.
    public static SetEvaluator compileSet(Expr expression, Execution execution) {
        return compileSet(expression, List.of(), execution);
    }

    /// @param columns of the rows that are wanted; empty if the query does not say
    public static SetEvaluator compileSet(
            Expr expression, List<RowColumn> columns, Execution execution) {
        return CallEvaluators.set(expression, new ExpressionCompiler(execution, columns));
    }
}
