package dev.mainstay.sql.execute.expression;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// A compiled call of a set-returning function.
@FunctionalInterface
public interface SetEvaluator {

    /// Returns the set's values, which are computed on demand.
    Iterator<@Nullable Object> values(@Nullable Object[] left, @Nullable Object[] right);
}
