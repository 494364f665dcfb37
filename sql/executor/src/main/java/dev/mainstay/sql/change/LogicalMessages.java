package dev.mainstay.sql.change;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.txn.ChangeRecord;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;

/// Stores the messages of `pg_logical_emit_message` in change logs.
public final class LogicalMessages {

    private LogicalMessages() {}

    /// Adds a message to a transaction. Returns an LSN that the transaction's commit will follow.
    public static long add(Transaction transaction, ChangeRecord.Message message) {
        if (!transaction.changeLog().emit(message) && ChangeLogSwitch.isIncomplete(transaction)) {
            throw SqlErrors.serializationFailure(
                    "cannot emit a message in a transaction that began during the upgrade");
        }
        return transaction.store().lsn();
    }

    /// Commits a message by itself, and returns its LSN.
    public static long commit(
            TransactionManager transactions, int database, ChangeRecord.Message message) {
        long before;
        long id;
        try (var internal = transactions.beginInternal(database, 0)) {
            before = add(internal.transaction(), message);
            internal.commit();
            id = internal.transaction().number();
        }
        try (var view = transactions.store().open();
                var commits = view.history().after(before)) {
            for (var one = commits.nextPart(); one != null; one = commits.nextPart()) {
                if (one.id().high() == 0 && one.id().low() == id) {
                    return one.lsn();
                }
            }
            return view.position().lsn();
        }
    }
}
