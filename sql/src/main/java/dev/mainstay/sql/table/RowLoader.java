package dev.mainstay.sql.table;

import org.jspecify.annotations.Nullable;

/// Inserts rows that DDL produces, with the constraint checks of an INSERT. Belongs to one
/// statement's thread.
final class RowLoader {

    private final TableWriter writer;
    private final ForeignKeyChecks foreignKeys;

    RowLoader(TableWriter writer, ForeignKeyChecks foreignKeys) {
        this.writer = writer;
        this.foreignKeys = foreignKeys;
    }

    /// @param row indexed by attribute number − 1; generated columns are filled in
    void add(@Nullable Object[] row) {
        writer.complete(row);
        writer.insert(row);
    }

    /// Inserts an existing row during a table rewrite, without checking its foreign keys again.
    void addRewritten(@Nullable Object[] row) {
        writer.completeRewritten(row);
        writer.insertRewritten(row);
    }

    /// Runs the checks that are due after the last row.
    void finish() {
        foreignKeys.runQueued();
    }
}
