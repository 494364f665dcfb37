package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import org.jspecify.annotations.Nullable;

/// A value that stays the same for the whole statement.
record ConstantEvaluator(@Nullable Object value) implements Evaluator {

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        return value;
    }
}
