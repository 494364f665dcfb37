package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.service.TableActivity.Event;
import dev.mainstay.sql.service.TableSizes;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.mvcc.Keyspace;

/// Estimates table sizes: bytes from the node's store, and row counts from the last ANALYZE.
public final class StoredSizes implements TableSizes {

    private static final int PAGE_BYTES = 8_192;

    /// The most rows that are read when the store's estimate is not enough.
    private static final int SAMPLE_ROWS = 10_000;

    private static final int SAMPLE_BYTES = 8 << 20;

    /// The store compresses, so a row count derived from a table's size may be off by this factor.
    private static final int ERROR_FACTOR = 10;

    /// The count and size of the first rows of a key range.
    private record Sample(long rows, long bytes, boolean isWhole) {}

    private final TransactionManager transactions;
    private final StoredTables tables;
    private final Env env;

    public StoredSizes(TransactionManager transactions, StoredTables tables, Env env) {
        this.tables = tables;
        this.transactions = transactions;
        this.env = env;
    }

    @Override
    public Size size(Relation relation) {
        return size(relation.oid(), relation.storage());
    }

    /// A primary key has no entries of its own, so it reports the table's size.
    @Override
    public Size size(Relation relation, Index index) {
        return size(relation.oid(), index.holdsRows() ? relation.storage() : index.storage());
    }

    private Size size(int table, int storage) {
        int pages = pages(TableLayout.prefix(storage));
        var known = env.catalog().statistics(table);
        return new Size(known == null ? -1 : known.rows(), pages, (long) pages * PAGE_BYTES);
    }

    @Override
    public long largeValueBytes(Relation table) {
        return (long) pages(LargeValue.prefix(table.storage())) * PAGE_BYTES;
    }

    @Override
    public long roughBytes(Relation table) {
        var prefix = TableLayout.prefix(table.storage());
        return transactions.store().sizeOf(prefix, IndexKeys.endOfPrefix(prefix));
    }

    @Override
    public long catalogBytes() {
        return (long) Math.max(1, pages(new byte[] {Keyspace.CATALOG})) * PAGE_BYTES;
    }

    private int pages(byte[] prefix) {
        long bytes = transactions.store().sizeOf(prefix, IndexKeys.endOfPrefix(prefix));
        if (bytes == 0) {
            // The estimate overlooks small ranges.
            bytes = sample(prefix).bytes;
        }
        return Math.toIntExact(Math.ceilDiv(bytes, PAGE_BYTES));
    }

    @Override
    public long liveRows(Relation table) {
        var prefix = TableLayout.prefix(table.storage());
        var sample = sample(prefix);
        if (sample.isWhole) {
            return sample.rows;
        }
        var activity = env.engine().activity();
        var analyzed = env.catalog().statistics(table.oid());
        long counted =
                (analyzed == null ? 0 : Math.max(0, analyzed.rows()))
                        + activity.countSince(table.oid(), Kind.INSERTED, Event.ANALYZE)
                        - activity.countSince(table.oid(), Kind.DELETED, Event.ANALYZE);
        long bySize = (long) pages(prefix) * PAGE_BYTES / (sample.bytes / sample.rows);
        // This node has not counted what was written elsewhere, or before it started.
        boolean isPlausible = counted >= sample.rows && counted >= bySize / ERROR_FACTOR;
        return isPlausible ? counted : Math.max(sample.rows, bySize);
    }

    @Override
    public long modifiedRows(Relation table) {
        var _ = tables.modified.catchUp();
        return tables.modifiedRows(
                table, env.catalog().statistics(table.oid()), () -> liveRows(table));
    }

    /// Reads outside the transaction, so that these rows stay out of its read set.
    private Sample sample(byte[] prefix) {
        long rows = 0;
        long bytes = 0;
        try (var view = transactions.store().open();
                var cursor = view.records(prefix, IndexKeys.endOfPrefix(prefix), false)) {
            while (rows <= SAMPLE_ROWS && bytes < SAMPLE_BYTES && cursor.next()) {
                rows++;
                bytes += cursor.key().length + cursor.value().length;
            }
        }
        return new Sample(rows, bytes, rows <= SAMPLE_ROWS && bytes < SAMPLE_BYTES);
    }
}
