package dev.mainstay.sql.table.rewrite;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.service.Progress;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.table.layout.IndexEntryBuilder;
import dev.mainstay.sql.table.write.PartitionRouter;
import dev.mainstay.sql.table.write.TableWriter;
import java.util.function.BiConsumer;

/// Fills a table whose storage is new in this transaction, as a table rewrite does: it sorts the
/// rows by their primary key, and builds the other indexes afterwards. Neither triggers nor foreign
/// keys see the rows, and a duplicate key is found only at the end.
public final class SortedLoad {
    private SortedLoad() {}

    /// Returns the number of rows.
    ///
    /// @param rows indexed by attribute number − 1
    public static long run(
            StoredTables tables,
            TableRewrite rewrite,
            Relation table,
            Rows rows,
            Execution execution) {
        var transaction = execution.transaction();
        var layout = tables.layout(table, execution);
        var rules = execution.env().engine().tableRules().of(table);
        var writer = tables.writer(table, rules, execution);
        var primary = layout.primary();
        var router = new PartitionRouter(layout, execution.catalog(), execution);
        long count;
        if (primary == null) {
            count = encode(rows, writer, router, transaction::put);
        } else {
            try (var build =
                    new IndexBuild(
                            layout, new IndexEntryBuilder(primary, rules, execution), execution)) {
                count = encode(rows, writer, router, build::addRow);
                build.finish((key, value) -> layout.decode(key, value, 0, transaction));
            }
        }
        writer.countInserted(count);
        var progress = execution.env().session().progress();
        progress.begin(
                new Progress.Task(
                        "CREATE INDEX", table.oid(), 0, "building index: scanning table"));
        rewrite.buildIndexes(
                new TableRewrite.Context(transaction, execution.catalog(), execution.env()), table);
        return count;
    }

    private static long encode(
            Rows rows,
            TableWriter writer,
            PartitionRouter router,
            BiConsumer<byte[], byte[]> store) {
        long count = 0;
        for (var row = rows.next(); row != null; row = rows.next()) {
            Interrupts.check();
            writer.complete(row);
            if (!router.fits(row)) {
                throw writer.violations.partition(writer.layout().table(), row);
            }
            writer.encodeRewritten(row, store);
            count++;
        }
        return count;
    }
}
