package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.plan.tree.Plan;
import org.jspecify.annotations.Nullable;

/// Reads the [WorkTable]: a recursive query's reference to itself.
final class WorkTableRows implements Rows {

    private final WorkTable table;
    private RowStore.@Nullable Reader reader;

    WorkTableRows(Plan.WorkTableScan scan, Execution execution) {
        table = WorkTable.of(scan.union(), execution);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (reader == null) {
            reader = table.rows.read();
        }
        return reader.next();
    }

    @Override
    public void rewind() {
        reader = null;
    }

    @Override
    public void close() {}
}
