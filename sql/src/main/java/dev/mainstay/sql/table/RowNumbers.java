package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.row.KeySink;
import dev.mainstay.sql.txn.Database;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Keyspace;

/// Numbers for rows of tables without a primary key: they go up, and none comes twice. Any thread.
public final class RowNumbers {

    private static final byte ROWS = CatalogPrefix.ROW_NUMBER_COUNTER;

    private final Database database;
    private final TableCounts counts = new TableCounts();

    public RowNumbers(Database database) {
        this.database = database;
    }

    /// How many rows were written, and what else is counted.
    TableCounts counts() {
        return counts;
    }

    long next(Relation table) {
        var counter =
                new KeySink().int1(Keyspace.CATALOG).int1(ROWS).int4(table.storage()).toByteArray();
        return database.take(counter, 1);
    }
}
