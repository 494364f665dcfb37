package dev.mainstay.client;

/// Thrown if a transaction was sent but its outcome is unknown, usually because the deadline passed
/// before a response arrived. The transaction may have been executed, may be executed shortly, or
/// may never be. It runs at most once.
///
/// Call [Database#outcome(TransactionId)] with [#id] to settle it. It is also safe to send the same
/// transaction again with [Transaction#withId].
public final class OutcomeUnknownException extends MainstayException {

    private static final long serialVersionUID = 1;

    private final transient TransactionId id;

    OutcomeUnknownException(String message, TransactionId id, Throwable cause) {
        super(message, cause);
        this.id = id;
    }

    public TransactionId id() {
        return id;
    }

    @Override
    public boolean isMaybeCommitted() {
        return true;
    }
}
