package dev.mainstay.client;

/// The final outcome of a transaction, from [Database#outcome(TransactionId)].
///
/// @param revision the revision that the transaction created, or that it read if it changed
///   nothing; 0 unless it was committed
public record Outcome(State state, long revision) {

    public enum State {
        COMMITTED,
        /// The transaction was not executed, and never will be.
        ABORTED,
        /// The transaction is too old, and the cluster no longer remembers its outcome.
        EXPIRED
    }
}
