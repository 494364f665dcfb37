package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.query.Expr;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Compiles planned expressions into [Evaluator]s, like PostgreSQL's `ExecInitExpr`. Columns must
/// be [Expr.Slot]s and subqueries [Expr.SubPlan]s.
public final class Evaluators {

    private static final Evaluator TRUE = new ConstantEvaluator(true);

    private Evaluators() {}

    public static Evaluator compile(Expr expression, Execution execution) {
        return new ExpressionCompiler(execution).compile(expression);
    }

    /// Returns an evaluator whose result may be an `UnreadValue`, for a caller that only hands the
    /// result on or tests it for NULL.
    public static Evaluator unread(Evaluator compiled) {
        return compiled instanceof ColumnEvaluator(int column)
                ? (left, _) -> left[column]
                : compiled;
    }

    /// Compiles an optional condition; a missing one is true.
    public static Evaluator condition(@Nullable Expr expression, Execution execution) {
        return expression == null ? TRUE : compile(expression, execution);
    }

    /// Compiles an optional condition, some parts of which have their evaluators already.
    public static Evaluator condition(
            @Nullable Expr expression, Map<Expr, Evaluator> known, Execution execution) {
        return expression == null
                ? TRUE
                : new ExpressionCompiler(execution).compile(expression, known);
    }

    public static Evaluator[] compile(List<Expr> expressions, Execution execution) {
        return new ExpressionCompiler(execution).compile(expressions);
    }

    /// Compiles a call that may return a set. Any other expression yields one row.
    public static SetEvaluator compileSet(Expr expression, Execution execution) {
        return compileSet(expression, List.of(), execution);
    }

    /// @param columns the query's column definition list, or empty
    public static SetEvaluator compileSet(
            Expr expression, List<RowColumn> columns, Execution execution) {
        return CallEvaluators.set(expression, new ExpressionCompiler(execution, columns));
    }

    /// Gives a call the collation with which the analyzer has marked its first argument.
    public static CallSite withCollation(CallSite call, List<Expr> arguments) {
        return !arguments.isEmpty()
                        && arguments.getFirst() instanceof Expr.Collate mark
                        && mark.input() != null
                ? call.withCollation(mark.collation(), mark.input())
                : call;
    }
}
