package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.HashableEquality;
import dev.mainstay.sql.execute.store.KeyTable;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.plan.tree.Plan;
import org.jspecify.annotations.Nullable;

/// Runs WITH RECURSIVE: the non-recursive term, then the recursive term over the previous
/// iteration's rows, until an iteration produces none.
final class RecursiveRows implements Rows {

    private final Plan.RecursiveUnion union;
    private final Execution execution;
    private final Rows first;
    private final Rows next;
    private final WorkTable table;

    /// All rows so far, if duplicates are removed; else null.
    private final @Nullable KeyTable seen;

    private RowStore found;
    private boolean isFirstOver;
    private boolean hasNextBegun;
    private long reserved;

    RecursiveRows(Plan.RecursiveUnion union, Execution execution) {
        this.union = union;
        this.execution = execution;
        table = WorkTable.of(union.id(), execution);
        first = execution.open(union.first());
        next = execution.open(union.next());
        seen =
                union.isAll()
                        ? null
                        : new KeyTable(HashableEquality.of(union.equalities(), execution::type));
        found = new RowStore(execution.memory().work());
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            execution.checkCancelled();
            var row = isFirstOver ? next.next() : first.next();
            if (row == null) {
                isFirstOver = true;
                if (!beginRound()) {
                    return null;
                }
            } else if (isNew(row)) {
                found.add(row);
                return row;
            }
        }
    }

    /// Starts the next iteration. Returns false if the last one produced no rows.
    private boolean beginRound() {
        if (found.size() == 0) {
            return false;
        }
        table.rows.close();
        table.rows = found;
        found = new RowStore(execution.memory().work());
        execution.changeWorkTable(union.id());
        if (hasNextBegun) {
            next.rewind();
        }
        hasNextBegun = true;
        return true;
    }

    private boolean isNew(@Nullable Object[] row) {
        if (seen == null) {
            return true;
        }
        int size = seen.size();
        if (seen.add(row) < size) {
            return false;
        }
        execution.memory().reserve(seen.bytes() - reserved);
        reserved = seen.bytes();
        return true;
    }

    @Override
    public void rewind() {
        first.rewind();
        isFirstOver = false;
        found.clear();
        if (seen != null) {
            seen.clear();
            execution.memory().release(reserved);
            reserved = 0;
        }
    }

    @Override
    public void close() {
        first.close();
        next.close();
        found.close();
        table.rows.close();
    }
}
