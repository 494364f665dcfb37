package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.workload.ListSteps.Step;
import java.sql.SQLException;
import java.util.List;

/// One client of a [ListRewriteWorkload]. It has no retry code, and is used by one thread.
interface ListClient extends AutoCloseable {

    /// Runs the body in a serializable transaction, and commits.
    Object transact(Body body) throws InterruptedException;

    /// Appends with one statement outside a transaction, and returns the new list.
    List<Long> appendReturning(Step step) throws InterruptedException;

    /// Returns whether the list is a row, as [#appendReturning] requires.
    default boolean isRow(long key) {
        return true;
    }

    @Override
    default void close() {}

    /// The lists as one transaction sees them.
    interface Lists {
        List<Long> read(long key) throws SQLException, InterruptedException;

        void write(long key, List<Long> list) throws SQLException, InterruptedException;
    }

    /// The work of a transaction, which may run more than once.
    @FunctionalInterface
    interface Body {
        Object in(Lists lists) throws SQLException, InterruptedException;
    }
}
