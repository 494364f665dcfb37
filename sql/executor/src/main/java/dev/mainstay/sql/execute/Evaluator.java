package dev.mainstay.sql.execute;

import org.jspecify.annotations.Nullable;

/// A compiled expression. Belongs to one [Execution] and its thread: it may keep state between
/// calls, so calls must not overlap.
@FunctionalInterface
public interface Evaluator {

    /// The row to pass where an expression has no input.
    @Nullable Object[] NO_ROW = {};

    /// @param left the row of input 0
    /// @param right the row of input 1
    @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right);

    /// Returns whether the expression is true; NULL is not.
    default boolean isTrue(@Nullable Object[] left, @Nullable Object[] right) {
        return value(left, right) instanceof Boolean truth && truth;
    }
}
