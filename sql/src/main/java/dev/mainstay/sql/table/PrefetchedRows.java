package dev.mainstay.sql.table;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.Transaction.Strength;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The rows that UPDATE and DELETE change. Where each lock takes a message to another node, some
/// are read ahead, so that their locks are waited for together.
final class PrefetchedRows {

    private static final int COUNT = 200;

    private final Rows input;
    private final int keyColumn;
    private final Strength strength;
    private final Transaction transaction;
    private final ArrayDeque<@Nullable Object[]> rows = new ArrayDeque<>();

    /// @param keyColumn where rows have their keys
    PrefetchedRows(Rows input, int keyColumn, Strength strength, Transaction transaction) {
        this.input = input;
        this.keyColumn = keyColumn;
        this.strength = strength;
        this.transaction = transaction;
    }

    /// A row of the caller's own, or null behind the last one.
    @Nullable Object @Nullable [] next() {
        if (rows.isEmpty()) {
            read();
        }
        return rows.poll();
    }

    private void read() {
        boolean isMore = true;
        while (isMore) {
            @Nullable Object @Nullable [] row = input.next();
            if (row == null) {
                break;
            }
            rows.add(row.clone());
            isMore =
                    rows.size() < COUNT
                            && row[keyColumn] instanceof byte[] key
                            && transaction.lockSoon(key, strength, null);
        }
        transaction.settleLocks();
    }
}
