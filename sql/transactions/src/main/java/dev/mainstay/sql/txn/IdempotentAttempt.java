package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.command.TxnId;

/// One attempt of a transaction with an idempotency key. However often the client sends such a
/// transaction, at most one attempt takes effect.
///
/// @param id the id under which the log records this attempt
/// @param isCommitted whether an earlier attempt has committed, so that this one will change
///   nothing
public record IdempotentAttempt(String key, TxnId id, boolean isCommitted) {}
