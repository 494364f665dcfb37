package dev.mainstay.sql.txn;

/// The isolation level of a transaction.
public enum Isolation {
    READ_COMMITTED,
    REPEATABLE_READ,
    SERIALIZABLE
}
