package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.RowBuffer;
import dev.mainstay.sql.execute.store.RowOrder;
import org.jspecify.annotations.Nullable;

/// The rows of the current partition, numbered from 0. They are read from the input on demand.
final class WindowPartition {

    private final Execution execution;
    private final Rows input;
    private final RowOrder partitions;
    private final RowOrder peers;
    private final RowBuffer rows;

    /// The first row of the next partition.
    private @Nullable Object @Nullable [] next;

    private @Nullable Object[] first = {};
    private boolean isWhole = true;
    private boolean hasBegun;

    WindowPartition(Rows input, RowOrder partitions, RowOrder peers, Execution execution) {
        this.input = input;
        this.partitions = partitions;
        this.peers = peers;
        this.execution = execution;
        rows = new RowBuffer(execution.memory().work());
    }

    /// Moves to the next partition. Returns false if there is none.
    boolean begin() {
        if (!hasBegun) {
            hasBegun = true;
            next = read();
        }
        while (!isWhole) {
            var _ = readInPartition();
        }
        rows.clear();
        if (next == null) {
            return false;
        }
        first = next;
        rows.add(next);
        next = null;
        isWhole = false;
        return true;
    }

    private @Nullable Object @Nullable [] read() {
        execution.checkCancelled();
        var row = input.next();
        return row == null ? null : row.clone();
    }

    /// Reads the partition's next row from the input. Returns null at the partition's end.
    private @Nullable Object @Nullable [] readInPartition() {
        var row = read();
        if (row != null && partitions.compare(first, row) == 0) {
            return row;
        }
        next = row;
        isWhole = true;
        return null;
    }

    boolean has(long number) {
        while (number >= rows.size() && !isWhole) {
            var row = readInPartition();
            if (row != null) {
                rows.add(row);
            }
        }
        return number >= 0 && number < rows.size();
    }

    long size() {
        has(Long.MAX_VALUE);
        return rows.size();
    }

    @Nullable Object[] row(long number) {
        return rows.row(number);
    }

    boolean arePeers(long a, long b) {
        return peers.compare(rows.row(a), rows.row(b)) == 0;
    }

    void discardBefore(long before) {
        rows.discardBefore(before);
    }

    void rewind() {
        input.rewind();
        rows.clear();
        next = null;
        isWhole = true;
        hasBegun = false;
    }

    void close() {
        rows.close();
        input.close();
    }
}
