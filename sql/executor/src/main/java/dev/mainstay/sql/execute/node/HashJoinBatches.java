package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.HashKeys;
import dev.mainstay.sql.execute.store.HashPartitions;
import dev.mainstay.sql.execute.store.HashableEquality;
import dev.mainstay.sql.execute.store.JoinTable;
import dev.mainstay.sql.execute.store.KeyTable;
import dev.mainstay.sql.memory.WorkArea;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query.JoinKind;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Splits a hash join into batches. If the right side fits into memory there is one batch.
/// Otherwise both sides are spilled to files by the hash of their keys, so that matching rows land
/// in files of the same number, and each pair of files is a batch.
final class HashJoinBatches {

    private final Execution execution;
    private final RowSource left;
    private final RowSource right;
    private final Evaluator[] leftKeys;
    private final Evaluator[] rightKeys;
    private final @Nullable Object[] key;
    private final boolean isNullAware;
    private final boolean keepsLeft;
    private final boolean keepsRight;
    private final boolean peeksLeft;
    private final KeyTable keys;
    private final JoinTable table;
    private final boolean isShared;

    /// The keys of right rows that contain a NULL, for NOT IN.
    private final KeyTable nullKeys;

    private final Deque<SpilledBatch> waiting = new ArrayDeque<>();
    private @Nullable SpilledBatch current;
    private RowSource leftRows = RowSource.NONE;
    private long reserved;
    private boolean hasNull;
    private boolean isSingleBatch = true;

    /// @param shared the table of [#buildShared], which is then only read; else null
    HashJoinBatches(
            Plan.HashJoin join,
            Execution execution,
            RowSource left,
            RowSource right,
            @Nullable JoinTable shared) {
        isShared = shared != null;
        this.execution = execution;
        this.left = left;
        this.right = right;
        leftKeys = HashKeys.compile(join.leftKeys(), join.equalities(), true, execution);
        rightKeys = HashKeys.compile(join.rightKeys(), join.equalities(), false, execution);
        key = new @Nullable Object[leftKeys.length];
        isNullAware = join.isNullAware();
        var kind = join.kind();
        keepsLeft = kind == JoinKind.LEFT || kind == JoinKind.FULL || kind == JoinKind.ANTI;
        keepsRight = OuterLoopRows.isFor(kind);
        peeksLeft =
                !isShared
                        && !keepsRight
                        && (keepsLeft
                                || join.left().cost().startup() < join.right().cost().total());
        var equalities = HashableEquality.of(join.equalities(), execution::type);
        keys = new KeyTable(equalities);
        table = shared == null ? new JoinTable(keys) : shared;
        nullKeys = new KeyTable(equalities);
    }

    /// Builds the table of a join that keeps no unmatched right rows, for several threads to read.
    /// Returns null if the table is empty or does not fit into memory.
    static @Nullable JoinTable buildShared(Plan.HashJoin join, Execution execution) {
        var batches = new HashJoinBatches(join, execution, RowSource.NONE, RowSource.NONE, null);
        var area = new WorkArea(execution.memory().hashWork());
        try (var rows = execution.open(join.right())) {
            for (var row = rows.next(); row != null; row = rows.next()) {
                execution.checkCancelled();
                if (!batches.evaluate(batches.rightKeys, row)) {
                    batches.table.add(batches.key, row);
                }
                if (area.isExceededBy(batches.table.bytes())) {
                    return null;
                }
            }
        }
        return batches.table.size() == 0 ? null : batches.table;
    }

    JoinTable table() {
        return table;
    }

    /// Returns whether the table has all right rows, so that it can be reused after a rewind.
    boolean isSingleBatch() {
        return isSingleBatch;
    }

    /// Builds the table, unless there turns out to be no left row. Like PostgreSQL, it looks for
    /// one first if that is cheap, or if the left rows are needed anyway.
    void begin() {
        isSingleBatch = true;
        leftRows = left;
        if (peeksLeft) {
            var first = left.next();
            if (first == null) {
                isSingleBatch = false;
                leftRows = RowSource.NONE;
                return;
            }
            leftRows =
                    () -> {
                        leftRows = left;
                        return first;
                    };
        }
        if (!isShared && !build(right, 0)) {
            isSingleBatch = false;
            advance();
        }
    }

    /// Loads the next batch. Returns false if there is none.
    boolean advance() {
        while (true) {
            closeCurrent();
            var batch = waiting.poll();
            if (batch == null) {
                return false;
            }
            current = batch;
            leftRows = RowSource.of(batch.left());
            if (build(RowSource.of(batch.right()), batch.level())) {
                return true;
            }
        }
    }

    /// Fills the hash table. Returns false if the rows did not fit and were split into further
    /// batches.
    private boolean build(RowSource rows, int level) {
        table.clear();
        nullKeys.clear();
        reserve(0);
        for (var row = rows.next(); row != null; row = rows.next()) {
            execution.checkCancelled();
            boolean isOpen = evaluate(rightKeys, row);
            if (!isOpen) {
                table.add(key, row);
            } else if (keepsRight) {
                table.add(null, row);
            } else if (isNullAware) {
                nullKeys.add(key);
            }
            if (table.bytes() > execution.memory().hashWork()) {
                if (level < HashPartitions.MAX_LEVEL && !isNullAware) {
                    split(rows, level);
                    return false;
                }
                reserve(table.bytes());
            }
        }
        if (table.size() == 0 && !keepsLeft) {
            leftRows = RowSource.NONE;
        }
        return true;
    }

    private void reserve(long bytes) {
        execution.memory().reserve(bytes - reserved);
        reserved = bytes;
    }

    private void split(RowSource moreRight, int level) {
        try (var rights = new HashPartitions(level);
                var lefts = new HashPartitions(level)) {
            for (int i = 0; i < table.size(); i++) {
                split(table.row(i), rightKeys, keepsRight, rights);
            }
            table.clear();
            for (var row = moreRight.next(); row != null; row = moreRight.next()) {
                split(row, rightKeys, keepsRight, rights);
            }
            for (var row = leftRows.next(); row != null; row = leftRows.next()) {
                split(row, leftKeys, keepsLeft, lefts);
            }
            for (int i = 0; i < HashPartitions.count(); i++) {
                waiting.push(new SpilledBatch(lefts.take(i), rights.take(i), level + 1));
            }
        }
    }

    private void split(
            @Nullable Object[] row, Evaluator[] by, boolean isKept, HashPartitions into) {
        execution.checkCancelled();
        if (!evaluate(by, row) || isKept) {
            into.add(keys.hash(key), row);
        }
    }

    /// Computes a row's key, and returns whether it contains a NULL, so that nothing equals it.
    private boolean evaluate(Evaluator[] by, @Nullable Object[] row) {
        hasNull = false;
        for (int i = 0; i < by.length; i++) {
            key[i] = by[i].value(row, Evaluator.NO_ROW);
            hasNull |= key[i] == null;
        }
        return hasNull;
    }

    /// Returns the batch's next left row, and makes its key the one to look up.
    @Nullable Object @Nullable [] nextLeft() {
        var row = leftRows.next();
        if (row != null) {
            evaluate(leftKeys, row);
        }
        return row;
    }

    /// Returns the first right row whose key equals that of the current left row, or -1.
    int firstMatch() {
        return hasNull ? -1 : table.first(key);
    }

    /// Returns whether NULLs make it unknown if the current left row has a match. NOT IN drops such
    /// a row.
    boolean mayHaveMatch() {
        return isNullAware && (nullKeys.mayHave(key) || (hasNull && keys.mayHave(key)));
    }

    void clear() {
        closeCurrent();
        for (var batch : waiting) {
            batch.close();
        }
        waiting.clear();
        if (!isShared) {
            table.clear();
        }
        nullKeys.clear();
        reserve(0);
    }

    private void closeCurrent() {
        if (current != null) {
            current.close();
            current = null;
        }
    }
}
