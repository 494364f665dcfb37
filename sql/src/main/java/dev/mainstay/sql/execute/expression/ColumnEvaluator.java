package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import org.jspecify.annotations.Nullable;

/// A column of the left or only input.
record ColumnEvaluator(int column) implements Evaluator {

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        return left[column];
    }
}
