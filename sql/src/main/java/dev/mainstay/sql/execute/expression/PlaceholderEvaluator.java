package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import org.jspecify.annotations.Nullable;

/// A value that the expression around sets before it asks.
final class PlaceholderEvaluator implements Evaluator {

    @Nullable Object content;

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        return content;
    }
}
