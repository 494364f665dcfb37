package dev.mainstay.sql.table.rewrite;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.Transaction;

/// Reads the newest rows of a table's storage, for a load that fills another storage first.
public final class StorageTransfer {

    private StorageTransfer() {}

    public static boolean isEmpty(Relation table, Transaction transaction) {
        try (var rows = scan(table, transaction)) {
            return !rows.next();
        }
    }

    /// Inserts the rows of one storage of a table into another, with the locks and the checks of
    /// unique keys that an INSERT needs. The rows have passed all other checks.
    public static void insertAll(
            StoredTables tables, Relation from, Relation to, Execution execution) {
        var transaction = execution.transaction();
        var source = tables.layout(from, execution);
        var foreignKeys = tables.foreignKeys(execution);
        var writer = foreignKeys.childWriter(to, false);
        writer.log.stop();
        try (var rows = scan(from, transaction)) {
            while (rows.next()) {
                execution.checkCancelled();
                var row = source.decode(rows.key(), rows.value(), rows.valueOffset(), transaction);
                writer.insert(LargeValue.resolve(row, _ -> true));
                // The first storage's writer has counted the row.
                writer.countInserted(-1);
            }
        } catch (SqlException e) {
            throw transaction.writerLocks().inOrder(e);
        }
        transaction.keyLocks().awaitPipelined();
        foreignKeys.runQueued();
    }

    private static KeyCursor scan(Relation table, Transaction transaction) {
        var from = TableLayout.prefix(table.storage());
        return transaction.scanNewest(from, IndexKeys.endOfPrefix(from));
    }
}
