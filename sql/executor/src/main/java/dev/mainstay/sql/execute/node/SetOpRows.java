package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.HashPartitions;
import dev.mainstay.sql.execute.store.HashableEquality;
import dev.mainstay.sql.execute.store.KeyTable;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.SetOperator;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Runs INTERSECT and EXCEPT by counting the right rows in a hash table. If the table is full, both
/// sides are split into batches by hash.
final class SetOpRows implements Rows {

    private static final int FIRST_SIZE = 16;

    /// Replaces the count of a row that was returned and must not be returned again.
    private static final long RETURNED = -1;

    private final Execution execution;
    private final boolean isIntersect;
    private final boolean isAll;
    private final int width;
    private final Rows left;
    private final Rows right;
    private final KeyTable table;

    /// The right rows of a batch have their count as an extra column.
    private final Deque<SpilledBatch> waiting = new ArrayDeque<>();

    private long[] counts = new long[FIRST_SIZE];
    private @Nullable SpilledBatch current;
    private RowSource leftRows = RowSource.NONE;
    private int level;
    private boolean hasBegun;

    SetOpRows(Plan.SetOp operation, Execution execution) {
        this.execution = execution;
        isIntersect = operation.kind() == SetOperator.INTERSECT;
        isAll = operation.isAll();
        width = operation.width();
        left = execution.open(operation.left());
        right = execution.open(operation.right());
        table = new KeyTable(HashableEquality.of(operation.equalities(), execution::type));
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            hasBegun = true;
            leftRows = left::next;
            fill(right::next);
        }
        do {
            for (var row = leftRows.next(); row != null; row = leftRows.next()) {
                execution.checkCancelled();
                if (isIntersect ? isCommon(row) : isRest(row)) {
                    return row;
                }
                if (!isAll && !isIntersect && isFull()) {
                    split(RowSource.NONE);
                }
            }
        } while (advance());
        return null;
    }

    private boolean isFull() {
        return table.bytes() > execution.memory().hashWork() && level < HashPartitions.MAX_LEVEL;
    }

    private void count(@Nullable Object[] row, long times) {
        execution.checkCancelled();
        int number = table.add(row);
        if (number == counts.length) {
            counts = Arrays.copyOf(counts, number * 2);
        }
        counts[number] = times == RETURNED ? RETURNED : counts[number] + times;
    }

    private boolean isCommon(@Nullable Object[] row) {
        int number = table.find(row);
        if (number < 0 || counts[number] <= 0) {
            return false;
        }
        counts[number] = isAll ? counts[number] - 1 : RETURNED;
        return true;
    }

    private boolean isRest(@Nullable Object[] row) {
        int number = table.find(row);
        if (isAll) {
            return number < 0 || counts[number]-- <= 0;
        }
        if (number >= 0) {
            return false;
        }
        count(row, RETURNED);
        return true;
    }

    /// Spills the table and all remaining rows to files.
    ///
    /// @param moreRight right rows that are not in the table yet
    private void split(RowSource moreRight) {
        try (var lefts = new HashPartitions(level);
                var rights = new HashPartitions(level)) {
            for (int i = 0; i < table.size(); i++) {
                put(table.key(i), counts[i], rights);
            }
            for (var row = moreRight.next(); row != null; row = moreRight.next()) {
                put(row, times(row), rights);
            }
            for (var row = leftRows.next(); row != null; row = leftRows.next()) {
                execution.checkCancelled();
                lefts.add(table.hash(row), row);
            }
            for (int i = 0; i < HashPartitions.count(); i++) {
                waiting.push(new SpilledBatch(lefts.take(i), rights.take(i), level + 1));
            }
        }
        leftRows = RowSource.NONE;
        clear();
    }

    private void put(@Nullable Object[] row, long times, HashPartitions into) {
        execution.checkCancelled();
        @Nullable Object[] counted = Arrays.copyOf(row, width + 1);
        counted[width] = times;
        into.add(table.hash(row), counted);
    }

    /// Loads the next batch that has left rows. Returns false if there is none.
    private boolean advance() {
        closeCurrent();
        for (var batch = waiting.poll(); batch != null; batch = waiting.poll()) {
            current = batch;
            if (batch.left() != null) {
                clear();
                level = batch.level();
                leftRows = RowSource.of(batch.left());
                fill(RowSource.of(batch.right()));
                return true;
            }
            closeCurrent();
        }
        return false;
    }

    private void fill(RowSource rows) {
        for (var row = rows.next(); row != null; row = rows.next()) {
            count(row, times(row));
            if (isFull()) {
                split(rows);
                return;
            }
        }
    }

    private long times(@Nullable Object[] row) {
        return level > 0 && row[width] instanceof Long times ? times : 1;
    }

    private void clear() {
        table.clear();
        counts = new long[FIRST_SIZE];
    }

    private void closeCurrent() {
        if (current != null) {
            current.close();
            current = null;
        }
    }

    @Override
    public void rewind() {
        if (hasBegun) {
            end();
            right.rewind();
            hasBegun = false;
        }
        left.rewind();
    }

    private void end() {
        closeCurrent();
        waiting.forEach(SpilledBatch::close);
        waiting.clear();
        clear();
        level = 0;
        leftRows = RowSource.NONE;
    }

    @Override
    public void close() {
        end();
        left.close();
        right.close();
    }
}
