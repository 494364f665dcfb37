package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.txn.Database;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Keyspace;

/// Allocates ascending, unique numbers that serve as keys in tables without a primary key. Also
/// carries the tables' activity counters. Thread-safe.
public final class RowNumbers {

    private static final byte ROWS = CatalogPrefix.ROW_NUMBER_COUNTER;

    private final Database database;
    private final TableCounts counts = new TableCounts();

    public RowNumbers(Database database) {
        this.database = database;
    }

    TableCounts counts() {
        return counts;
    }

    long next(Relation table) {
        return next(table.storage());
    }

    /// Returns an id for a large value. All tables share one counter.
    long nextLargeValue() {
        return next(0);
    }

    private long next(int storage) {
        var counter =
                new KeyBuilder().int1(Keyspace.CATALOG).int1(ROWS).int4(storage).toByteArray();
        return database.allocate(counter, 1);
    }
}
