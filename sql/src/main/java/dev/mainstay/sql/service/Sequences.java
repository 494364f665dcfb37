package dev.mainstay.sql.service;

/// The sequences, as a session uses them.
public interface Sequences {

    long next(int sequence);

    /// For an identity column: whoever may fill it needs no right to its sequence.
    long nextIdentity(int sequence);

    /// The value that [#next] gave last in this session; 55000 if it gave none.
    long current(int sequence);

    long last();

    /// Where it is, whatever session has moved it.
    State state(int sequence);

    /// @param last the value given last; without `isCalled` the one that comes next
    /// @param reserved how many more can be given without another commit
    record State(long last, int reserved, boolean isCalled) {}

    void set(int sequence, long value, boolean isCalled);
}
