package dev.mainstay.sql.txn;

/// Whoever knows in which transaction the present statement of a session runs.
@FunctionalInterface
public interface CurrentTransaction {
    Transaction transaction();
}
