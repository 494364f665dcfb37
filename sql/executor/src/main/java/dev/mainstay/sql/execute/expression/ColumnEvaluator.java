package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.type.UnreadValue;
import org.jspecify.annotations.Nullable;

/// A column of the left or only input.
record ColumnEvaluator(int column) implements Evaluator {

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        return UnreadValue.resolve(left[column]);
    }
}
