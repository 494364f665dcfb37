package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.Relation;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The sequence operations of one session: `nextval`, `currval`, `lastval` and `setval`.
public interface Sequences {

    long next(int sequence);

    /// Returns the next value for an identity column, which needs no privilege on the sequence.
    long nextIdentity(int sequence);

    /// Work that may get sequence values before it asks for them, to save round trips to the
    /// leader.
    interface Batch extends AutoCloseable {

        <T extends @Nullable Object> T run(Supplier<T> work);

        /// Gives back the unused values. May be called twice, and never fails.
        @Override
        void close();
    }

    /// @param isAllowed is asked only after several draws. It must return false if the work can see
    ///   what another transaction commits meanwhile, since that one may have drawn later values
    Batch newBatch(BooleanSupplier isAllowed);

    /// Returns the value that [#next] last returned in this session. Fails with 55000 if there is
    /// none.
    long current(int sequence);

    long last();

    /// Forgets the values of `currval` and `lastval`, for DISCARD.
    void discard();

    /// Returns what `currval` and `lastval` would return, for a session that continues this one.
    byte[] currentValues();

    void restoreCurrentValues(byte[] values);

    /// Returns the sequence's state, whichever session advanced it.
    State state(int sequence);

    /// @param last the last value returned or, if `isCalled` is false, the next value
    /// @param reserved how many more values are available without another commit
    record State(long last, int reserved, boolean isCalled) {}

    void set(int sequence, long value, boolean isCalled);

    /// Gives a new sequence the state of one in any database, within the session's transaction.
    void copy(Relation from, Relation to);
}
