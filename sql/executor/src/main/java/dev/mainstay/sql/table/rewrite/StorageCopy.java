package dev.mainstay.sql.table.rewrite;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.write.RowNumbers;
import dev.mainstay.sql.txn.Transaction;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;

/// Copies the rows, large values and index entries of a table to new storage numbers, without
/// decoding them.
record StorageCopy(TableRewrite.Context source, Transaction target) {

    void run(Relation from, Relation to) {
        var codec =
                new TableLayout(from, oid -> Objects.requireNonNull(source.catalog().type(oid)))
                        .codec();
        copy(
                TableLayout.prefix(from.storage()),
                TableLayout.prefix(to.storage()),
                row -> codec.moveLargeValues(row, to.storage()));
        copy(LargeValue.prefix(from.storage()), LargeValue.prefix(to.storage()), _ -> {});
        for (int i = 0; i < from.indexes().size(); i++) {
            if (!from.indexes().get(i).holdsRows()) {
                copy(
                        TableLayout.prefix(from.indexes().get(i).storage()),
                        TableLayout.prefix(to.indexes().get(i).storage()),
                        _ -> {});
            }
        }
        var counter = source.transaction().get(RowNumbers.counter(from.storage()));
        if (counter != null) {
            target.put(RowNumbers.counter(to.storage()), rest(counter.value(), counter.offset()));
        }
    }

    /// Copies the keys under one prefix to another of the same length.
    private void copy(byte[] from, byte[] to, Consumer<byte[]> adjustValue) {
        target.privateRanges().add(to, IndexKeys.endOfPrefix(to));
        try (var rows = source.transaction().scan(from, IndexKeys.endOfPrefix(from), false)) {
            while (rows.next()) {
                Interrupts.check();
                var key = rows.key().clone();
                System.arraycopy(to, 0, key, 0, to.length);
                var value = rest(rows.value(), rows.valueOffset());
                adjustValue.accept(value);
                target.put(key, value);
            }
        }
    }

    private static byte[] rest(byte[] bytes, int offset) {
        return Arrays.copyOfRange(bytes, offset, bytes.length);
    }
}
