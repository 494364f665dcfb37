package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import org.jspecify.annotations.Nullable;

/// A value that the enclosing expression sets before it evaluates its child, such as the operand of
/// CASE.
final class PlaceholderEvaluator implements Evaluator {

    @Nullable Object content;

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        return content;
    }
}
