package dev.mainstay.sql.table;

import org.jspecify.annotations.Nullable;

/// Inserts rows one by one with all that an INSERT checks. One statement's thread.
final class RowLoader {

    private final TableWriter writer;
    private final ForeignKeyChecks foreignKeys;

    RowLoader(TableWriter writer, ForeignKeyChecks foreignKeys) {
        this.writer = writer;
        this.foreignKeys = foreignKeys;
    }

    /// @param row by attribute number − 1; generated columns are filled
    void add(@Nullable Object[] row) {
        writer.complete(row);
        writer.insert(row);
    }

    /// A row that the table had before, in another form: what it owed to foreign keys is settled.
    void addAgain(@Nullable Object[] row) {
        writer.completeAgain(row);
        writer.insertAgain(row);
    }

    /// The last row has come.
    void finish() {
        foreignKeys.settle();
    }
}
