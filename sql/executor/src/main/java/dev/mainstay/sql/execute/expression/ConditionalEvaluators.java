package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.store.RowOrder;
import dev.mainstay.sql.query.Expr;

/// Compiles the expressions that choose one of several values: CASE, COALESCE, GREATEST and LEAST.
final class ConditionalEvaluators {

    private ConditionalEvaluators() {}

    static Evaluator choose(Expr.Case choice, ExpressionCompiler compiler) {
        var cell = new PlaceholderEvaluator();
        int count = choice.whens().size();
        var conditions = new Evaluator[count];
        var results = new Evaluator[count];
        for (int i = 0; i < count; i++) {
            var when = choice.whens().get(i);
            conditions[i] =
                    choice.operand() == null
                            ? compiler.compile(when.condition())
                            : compiler.compileWith(cell, when.condition());
            results[i] = compiler.compile(when.result());
        }
        var otherwise =
                choice.otherwise() == null
                        ? new ConstantEvaluator(null)
                        : compiler.compile(choice.otherwise());
        Evaluator chosen =
                (left, right) -> {
                    for (int i = 0; i < count; i++) {
                        if (conditions[i].isTrue(left, right)) {
                            return results[i].value(left, right);
                        }
                    }
                    return otherwise.value(left, right);
                };
        if (choice.operand() == null) {
            return chosen;
        }
        var operand = compiler.compile(choice.operand());
        return (left, right) -> {
            cell.content = operand.value(left, right);
            return chosen.value(left, right);
        };
    }

    static Evaluator coalesce(Expr.Coalesce coalesce, ExpressionCompiler compiler) {
        var arguments = compiler.compile(coalesce.arguments());
        return (left, right) -> {
            for (var argument : arguments) {
                var value = argument.value(left, right);
                if (value != null) {
                    return value;
                }
            }
            return null;
        };
    }

    /// Compiles GREATEST or LEAST, which ignore NULLs.
    static Evaluator minMax(Expr.MinMax minMax, ExpressionCompiler compiler) {
        var arguments = compiler.compile(minMax.arguments());
        var order =
                RowOrder.of(
                        Expr.Collate.inputOf(minMax.arguments().getFirst())
                                .applyTo(compiler.type(minMax.type())));
        int sign = minMax.isGreatest() ? 1 : -1;
        return (left, right) -> {
            Object best = null;
            for (var argument : arguments) {
                var value = argument.value(left, right);
                if (value != null
                        && (best == null
                                || sign * Integer.signum(order.compare(value, best)) > 0)) {
                    best = value;
                }
            }
            return best;
        };
    }
}
