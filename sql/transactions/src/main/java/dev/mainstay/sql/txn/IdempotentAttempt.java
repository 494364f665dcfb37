package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.command.TxnId;

/// One attempt of a transaction with an idempotency key. However often the client sends such a
/// transaction, at most one attempt takes effect.
///
/// @param id the id under which the log records this attempt
/// @param isCommitted whether an earlier attempt has committed, so that this one will change
///   nothing
public record IdempotentAttempt(String key, TxnId id, boolean isCommitted) {

    /// Returns whether the log records the key of a transaction that changes nothing. A client opts
    /// out by a prefix of the key, which nodes of every release accept.
    boolean isRecordedWithoutChanges() {
        return !key.startsWith("ha.if_written:");
    }
}
