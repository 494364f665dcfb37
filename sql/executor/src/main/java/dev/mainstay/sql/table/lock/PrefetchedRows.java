package dev.mainstay.sql.table.lock;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.type.ValueSize;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The input of UPDATE and DELETE. When each lock costs a message to another node, it reads rows
/// ahead and waits for their locks together.
public final class PrefetchedRows {

    private static final int COUNT = Thresholds.of(200, 3);
    private static final long BYTES_MAX = 4 << 20;

    private final Rows input;
    private final int keyColumn;
    private final RowLockMode strength;
    private final Transaction transaction;
    private final ArrayDeque<@Nullable Object[]> rows = new ArrayDeque<>();

    /// @param keyColumn the position of the stored key in an input row
    public PrefetchedRows(
            Rows input, int keyColumn, RowLockMode strength, Transaction transaction) {
        this.input = input;
        this.keyColumn = keyColumn;
        this.strength = strength;
        this.transaction = transaction;
    }

    /// Returns the next row, which the caller may keep and change, or null at the end.
    public @Nullable Object @Nullable [] next() {
        if (rows.isEmpty()) {
            read();
        }
        return rows.poll();
    }

    private void read() {
        boolean isMore = true;
        long bytes = 0;
        while (isMore) {
            @Nullable Object @Nullable [] row = input.next();
            if (row == null) {
                break;
            }
            rows.add(row.clone());
            bytes += ValueSize.of(row);
            isMore =
                    rows.size() < COUNT
                            && bytes < BYTES_MAX
                            && row[keyColumn] instanceof byte[] key
                            && transaction.keyLocks().lockPipelined(key, strength, null);
        }
        transaction.keyLocks().awaitPipelined();
    }
}
