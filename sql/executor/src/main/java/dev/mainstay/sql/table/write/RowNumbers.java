package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.table.statistics.TableCounts;
import dev.mainstay.sql.txn.RelationCounts;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// Allocates ascending, unique numbers that serve as keys in tables without a primary key. Also
/// carries the tables' activity counters. Thread-safe.
public final class RowNumbers {

    private static final byte ROWS = CatalogPrefix.ROW_NUMBER_COUNTER;

    private static final long FEW = Thresholds.of(1_024, 2);
    private static final long BLOCK_MAX = 1 << 20;
    private static final long LOAD_BLOCK = 1 << 30;

    private final TransactionManager transactions;

    /// By the oid of the database.
    public final Map<Integer, TableCounts> counts = new ConcurrentHashMap<>();

    private final TableCounts.Counts uncounted = new TableCounts().of(0, new RelationCounts());

    public RowNumbers(TransactionManager transactions) {
        this.transactions = transactions;
    }

    public TableCounts counts(int databaseOid) {
        return counts.computeIfAbsent(databaseOid, _ -> new TableCounts());
    }

    /// Returns the counters for a transaction's use of a table or index.
    public TableCounts.Counts counts(Transaction transaction, int relation) {
        return transaction.dryRun.isRunning()
                ? uncounted
                : counts(transaction.databaseOid()).of(relation, transaction.counts);
    }

    /// Returns the numbers for the rows that one statement inserts. A statement that has inserted
    /// many rows reserves ever larger blocks, so that a load seldom waits for the log.
    ///
    /// @param isNew whether the storage is new in this transaction. A load of it reserves only one
    ///   large block, because each further commit would make the load yield as to another writer
    LongSupplier forStatement(Relation table, Transaction transaction, boolean isNew) {
        if (transaction.dryRun.isRunning()) {
            return transaction.dryRun::unusedNumber;
        }
        return new LongSupplier() {
            private long used;
            private long next;
            private long end;

            @Override
            public long getAsLong() {
                if (next == end) {
                    long count =
                            used < FEW ? 1 : isNew ? LOAD_BLOCK : Math.min(4 * used, BLOCK_MAX);
                    next = allocate(table.storage(), count);
                    end = next + count;
                }
                used++;
                return next++;
            }
        };
    }

    /// Returns an id for a large value. All tables share one counter.
    long nextLargeValue(Transaction transaction) {
        return transaction.dryRun.isRunning() ? transaction.dryRun.unusedNumber() : allocate(0, 1);
    }

    private long allocate(int storage, long count) {
        return transactions.allocate(counter(storage), count);
    }

    public static byte[] counter(int storage) {
        return new KeyBuilder().int1(Keyspace.CATALOG).int1(ROWS).int4(storage).toByteArray();
    }
}
