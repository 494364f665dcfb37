package dev.mainstay.sql.table;

import dev.mainstay.sql.table.write.ForeignKeyChecks;
import dev.mainstay.sql.table.write.TableWriter;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Inserts rows that DDL produces, with the constraint checks of an INSERT. The caller builds the
/// secondary indexes afterwards. Belongs to one statement's thread.
public final class RowLoader {

    private final TableWriter writer;
    private final ForeignKeyChecks foreignKeys;

    RowLoader(TableWriter writer, ForeignKeyChecks foreignKeys) {
        this.writer = writer;
        writer.skipIndexes();
        this.foreignKeys = foreignKeys;
    }

    /// @param row indexed by attribute number − 1; generated columns are filled in
    public void add(@Nullable Object[] row) {
        writer.complete(row);
        writer.insert(row);
    }

    /// Encodes an existing row during a table rewrite, without checking its keys, and passes its
    /// key and value to `store`.
    public void addRewritten(@Nullable Object[] row, BiConsumer<byte[], byte[]> store) {
        writer.log.stop();
        writer.completeRewritten(row);
        writer.encodeRewritten(row, store);
    }

    /// Runs the checks that are due after the last row.
    public void finish() {
        foreignKeys.runQueued();
    }
}
