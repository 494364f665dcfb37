package dev.mainstay.sql.txn;

/// Supplies the transaction in which a session's current statement runs.
@FunctionalInterface
public interface CurrentTransaction {
    Transaction transaction();
}
