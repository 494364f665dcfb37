package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import org.jspecify.annotations.Nullable;

/// A constant expression that is evaluated on first use, and not before, because it may fail in a
/// branch that is never reached.
final class LazyConstant implements Evaluator {

    private final Evaluator expression;
    private boolean isKnown;
    private @Nullable Object content;

    LazyConstant(Evaluator expression) {
        this.expression = expression;
    }

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        if (!isKnown) {
            content = expression.value(left, right);
            isKnown = true;
        }
        return content;
    }

    static boolean areConstant(Evaluator... evaluators) {
        for (var evaluator : evaluators) {
            if (!(evaluator instanceof ConstantEvaluator || evaluator instanceof LazyConstant)) {
                return false;
            }
        }
        return true;
    }
}
