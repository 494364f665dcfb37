package dev.mainstay.sql.execute.node;

import org.jspecify.annotations.Nullable;

/// One call of a window function, evaluated for each row of a partition in turn.
interface WindowFunction {

    /// @param row the current row's number; 0 begins a new partition
    @Nullable Object value(long row);

    /// Returns the first row that the function may still read after evaluating `row`.
    long needsFrom(long row);
}
