package dev.mainstay.sql.execute;

import org.jspecify.annotations.Nullable;

/// An executor node: a stream of rows that its owner pulls, like PostgreSQL's `PlanState`. Opening
/// it does no work; that begins with the first [#next].
public interface Rows extends AutoCloseable {

    /// Returns the next row, or null at the end and ever after.
    ///
    /// The array is read-only, and valid until the next call of any method here, so a caller that
    /// keeps a row must copy it. The values in it are immutable and may be kept.
    @Nullable Object @Nullable [] next();

    /// Passes over the next row, as OFFSET does, and returns false at the end. A node may save the
    /// work that only produces values.
    default boolean skip() {
        return next() != null;
    }

    /// Tells the node that its owner will pull so many more rows, if there are that many. A node
    /// that locks rows may then ask for their locks together.
    default void expect(long count) {}

    /// Tells the node, before its first row, that its owner accepts an `UnreadValue` in any column.
    /// The owner must read such a column through an [Evaluator], and must not keep the reference
    /// unless it is a copy, because a reference keeps the value that it has read.
    default void allowUnread() {}

    /// Restarts with the current execution parameters, like PostgreSQL's `ExecReScan`. Results that
    /// depend on no changed parameter may be reused.
    void rewind();

    /// Frees memory and files. May be called twice, and never fails.
    @Override
    void close();

    /// Rows that nobody reads twice, such as those whose reading changes a table.
    interface Once extends Rows {
        @Override
        default void rewind() {
            throw new IllegalStateException("the rows can be read only once");
        }
    }
}
