package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.catalog.NewestCatalog;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.NewerIndexes;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.function.Supplier;

/// Keeps a transaction's own rewrite from moving its fixed snapshot, where PostgreSQL does not
/// rewrite the table, as for a new primary key.
///
/// A rewrite copies the newest rows, and the copies count as the transaction's own writes. If the
/// snapshot has other rows, the transaction can no longer read the table. The rewrite itself
/// succeeds, so that a migration can commit although the table had writers.
public final class OwnRewrites {
    private OwnRewrites() {}

    /// Notes that the transaction has copied the rows of `before` to `after`.
    public static void note(Relation before, Relation after, Transaction transaction) {
        if (transaction.isolation() != Isolation.READ_COMMITTED
                && differsFromSnapshot(before, transaction)) {
            transaction.tables().storagesAfterSnapshot.add(after.storage());
        }
    }

    private static boolean differsFromSnapshot(Relation table, Transaction transaction) {
        var from = TableLayout.prefix(table.storage());
        if (transaction.privateRanges().contains(from)) {
            return transaction.tables().storagesAfterSnapshot.contains(table.storage());
        }
        // The DDL may run under a snapshot of its own, so the active view is not enough.
        var snapshot = transaction.snapshots().oldestView();
        var key = transaction.descriptorKey(table.oid());
        var seen = FixedSnapshotScans.decode(key, StoredValue.of(snapshot.record(key)));
        try (var newest = transaction.store().open()) {
            if (seen != null && seen.storage() == table.storage()) {
                return NewerIndexes.differ(snapshot, newest, from, IndexKeys.endOfPrefix(from));
            }
            return hasRows(table, newest)
                    || (seen != null
                            && NewestCatalog.isRewritten(seen, table)
                            && hasRows(seen, snapshot));
        }
    }

    private static boolean hasRows(Relation table, ReadView view) {
        var from = TableLayout.prefix(table.storage());
        try (var rows = view.records(from, IndexKeys.endOfPrefix(from), false)) {
            return rows.next();
        }
    }

    /// Runs work that may read a rewritten table's newest rows, as ANALYZE does.
    public static <T> T readNewest(Relation table, Transaction transaction, Supplier<T> work) {
        var storages = transaction.tables().storagesAfterSnapshot;
        boolean isNewer = storages.remove(table.storage());
        try {
            return work.get();
        } finally {
            if (isNewer) {
                storages.add(table.storage());
            }
        }
    }

    /// Throws 40001 if a rewrite has replaced the snapshot's rows of a table by newer ones.
    public static void checkReadable(Relation table, Transaction transaction) {
        var storages = transaction.tables().storagesAfterSnapshot;
        if (!storages.isEmpty() && storages.contains(table.storage())) {
            throw FixedSnapshotScans.rewritten(table)
                    .withDetail(
                            "This transaction rewrote the table after another one had changed its"
                                    + " rows.")
                    .withHint("Run the transaction again, and begin it with LOCK TABLE.");
        }
    }
}
