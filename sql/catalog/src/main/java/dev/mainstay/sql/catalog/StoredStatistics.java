package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.PastState;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import org.jspecify.annotations.Nullable;

/// Reads the statistics of columns from the store. They can be a thousand times as large as their
/// table's descriptor, so a catalog in memory has only their [TableStatistics#summary].
public final class StoredStatistics {

    private StoredStatistics() {}

    /// Returns the whole statistics of which a catalog has the summary. The transaction's snapshot
    /// keeps them, whatever ANALYZE has stored since. Returns null if the catalog is newer than the
    /// snapshot, and the statistics have been replaced once more.
    public static @Nullable TableStatistics read(
            TableStatistics summary, CatalogView catalog, Transaction transaction) {
        var key = CatalogKeys.stored(catalog.databaseOid(), summary.key());
        TableStatistics found = null;
        if (catalog.pastRevision() != 0) {
            try (var past = PastState.open(transaction, catalog.pastRevision())) {
                var version = past.view().get(key, past.revision());
                found = version == null ? null : whole(summary, version.value(), 0);
            }
        } else if (transaction.tables().hasWritten(key.bytes())) {
            found = whole(summary, transaction.get(key.bytes()));
        }
        found = found != null ? found : whole(summary, transaction.getCommitted(key.bytes()));
        return found != null ? found : whole(summary, transaction.getNewest(key.bytes()));
    }

    /// Returns a table's newest statistics, also those of the running statement, or null.
    public static @Nullable TableStatistics newest(int table, Transaction transaction) {
        var key = CatalogKeys.object(CatalogPrefix.STATISTICS, table);
        var row = transaction.getNewest(CatalogKeys.stored(transaction.databaseOid(), key).bytes());
        return row == null ? null : CatalogCodec.decodeStatistics(row.value(), row.offset());
    }

    private static @Nullable TableStatistics whole(
            TableStatistics summary, @Nullable StoredValue row) {
        return row == null ? null : whole(summary, row.value(), row.offset());
    }

    private static @Nullable TableStatistics whole(
            TableStatistics summary, byte[] value, int offset) {
        var stored = CatalogCodec.decodeStatistics(value, offset);
        return stored.summary().equals(summary) ? stored : null;
    }
}
