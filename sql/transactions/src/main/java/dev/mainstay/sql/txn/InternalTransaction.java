package dev.mainstay.sql.txn;

/// A transaction that the engine runs for itself, at READ COMMITTED and outside any session.
/// Closing it rolls it back, unless [#commit] was called. Belongs to one thread.
public final class InternalTransaction implements AutoCloseable {
    private final TransactionManager transactions;
    private final Transaction transaction;
    private boolean hasEnded;

    InternalTransaction(TransactionManager transactions, Transaction transaction) {
        this.transactions = transactions;
        this.transaction = transaction;
    }

    public Transaction transaction() {
        return transaction;
    }

    /// Commits as [TransactionManager#commit(Transaction)] does.
    public void commit() {
        hasEnded = true;
        transactions.commit(transaction);
    }

    @Override
    public void close() {
        if (!hasEnded) {
            hasEnded = true;
            transactions.rollback(transaction);
        }
    }
}
