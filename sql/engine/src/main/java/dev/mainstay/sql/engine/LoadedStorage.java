package dev.mainstay.sql.engine;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.table.StorageSwap;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.session.Engine;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.rewrite.StorageTransfer;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.function.Supplier;

/// The new storage that a large COPY fills in place of an empty table's own. Belongs to the
/// session's thread.
///
/// @param original the table's descriptor, which the COPY has locked for writing
/// @param table the same descriptor with the new storage
record LoadedStorage(
        Relation original,
        Relation table,
        StoredTables tables,
        DdlContext ddl,
        Supplier<Execution> executions)
        implements Engine.NewStorage {

    /// Returns false if the table has rows, or if its storage is new in this transaction anyway.
    static boolean canReplace(Relation table, Transaction transaction) {
        return !TableLayout.isPrivate(table, transaction)
                && StorageTransfer.isEmpty(table, transaction);
    }

    static LoadedStorage of(
            Relation table, StoredTables tables, DdlContext ddl, Supplier<Execution> executions) {
        return new LoadedStorage(table, StorageSwap.prepare(table, ddl), tables, ddl, executions);
    }

    @Override
    public boolean tryInstall(Runnable beginStatement) {
        var transaction = ddl.transaction();
        int mark = transaction.savepoints().mark();
        boolean isInstalled = false;
        if (transaction.tables().lock(original.oid(), TableLockMode.EXCLUSIVE, LockWait.NEVER)) {
            beginStatement.run();
            isInstalled =
                    StorageTransfer.isEmpty(original, transaction)
                            && StorageSwap.install(original, table, ddl);
        }
        if (!isInstalled) {
            transaction.savepoints().rollbackTo(mark);
        }
        transaction.savepoints().release(mark);
        return isInstalled;
    }

    @Override
    public void insertRows() {
        try (var execution = executions.get()) {
            StorageTransfer.insertAll(tables, table, original, execution);
        }
    }

    @Override
    public void discard() {
        StorageSwap.discard(table, ddl);
    }
}
