package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.command.TxnId;

/// A try of a transaction that its client has given a key, so that it is carried out once however
/// often it is sent.
///
/// @param id under which the log remembers this try
/// @param isCommitted whether an earlier try was carried out: this one will change nothing
public record IdempotentAttempt(String key, TxnId id, boolean isCommitted) {}
