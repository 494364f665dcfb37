package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.function.Env;
import org.jspecify.annotations.Nullable;

/// A constant expression that is evaluated on first use, and not before, because it may fail in a
/// branch that is never reached. The value is valid for one [Env#stateVersion], because PostgreSQL
/// evaluates a stable expression for each row.
final class LazyConstant implements Evaluator {

    private final Evaluator expression;
    private final Env env;
    private boolean isKnown;
    private int version;
    private @Nullable Object content;

    LazyConstant(Evaluator expression, ExpressionCompiler compiler) {
        env = compiler.execution.env();
        this.expression = expression;
    }

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        if (!isKnown || version != env.stateVersion()) {
            content = expression.value(left, right);
            isKnown = true;
            version = env.stateVersion();
        }
        return content;
    }

    static boolean areConstant(Evaluator... evaluators) {
        for (var evaluator : evaluators) {
            if (!(FoldedCall.isFolded(evaluator) || evaluator instanceof LazyConstant)) {
                return false;
            }
        }
        return true;
    }
}
