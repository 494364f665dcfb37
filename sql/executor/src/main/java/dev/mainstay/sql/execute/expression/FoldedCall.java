package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.function.Env;
import org.jspecify.annotations.Nullable;

/// A call of a user's immutable function on constants. PostgreSQL's planner replaces it by its
/// value, so it runs once, and with the definitions from the query's start.
final class FoldedCall implements Evaluator {

    private final Evaluator call;
    private final Env env;
    private boolean isKnown;
    private @Nullable Object content;

    FoldedCall(Evaluator call, Env env) {
        this.call = call;
        this.env = env;
    }

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        if (!isKnown) {
            env.runWithPlanCatalog(() -> content = call.value(left, right));
            isKnown = true;
        }
        return content;
    }

    static boolean isFolded(Evaluator evaluator) {
        return evaluator instanceof ConstantEvaluator || evaluator instanceof FoldedCall;
    }
}
