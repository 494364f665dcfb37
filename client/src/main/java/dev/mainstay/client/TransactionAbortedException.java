package dev.mainstay.client;

/// Thrown if [Database#outcome(TransactionId)] aborted the transaction's id before the transaction
/// arrived. Nothing was changed, and nothing ever will be under this id.
public final class TransactionAbortedException extends MainstayException {

    private static final long serialVersionUID = 1;

    TransactionAbortedException(String message, Throwable cause) {
        super(message, cause);
    }
}
