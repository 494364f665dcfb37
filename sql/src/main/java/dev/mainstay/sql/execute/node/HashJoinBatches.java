package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.store.HashPartitions;
import dev.mainstay.sql.execute.store.HashableEquality;
import dev.mainstay.sql.execute.store.JoinTable;
import dev.mainstay.sql.execute.store.KeyTable;
import dev.mainstay.sql.execute.store.SpillFile;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query.JoinKind;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// The two sides of a hash join, as one part if the right side fits into memory. Else both are
/// split into files by the hash of their keys, so that partners stand in files of the same number,
/// and each pair of files is a part.
final class HashJoinBatches {

    /// As `hash_mem_multiplier`.
    private static final int SHARES_OF_WORK = 2;

    /// Two files that wait for their turn; a missing one is empty.
    private record Part(@Nullable SpillFile left, @Nullable SpillFile right, int level) {}

    private final Execution execution;
    private final RowSource left;
    private final RowSource right;
    private final Evaluator[] leftKeys;
    private final Evaluator[] rightKeys;
    private final @Nullable Object[] key;
    private final boolean isNullAware;
    private final boolean keepsLeft;
    private final boolean keepsRight;
    private final KeyTable keys;
    private final JoinTable table;

    /// Keys of right rows with a null in them, for NOT IN.
    private final KeyTable open;

    private final Deque<Part> waiting = new ArrayDeque<>();
    private @Nullable Part present;
    private RowSource leftRows = RowSource.NONE;
    private long reserved;
    private boolean hasNull;
    private boolean isWhole = true;

    HashJoinBatches(Plan.HashJoin join, Execution execution, RowSource left, RowSource right) {
        this.execution = execution;
        this.left = left;
        this.right = right;
        leftKeys = Evaluators.compile(join.leftKeys(), execution);
        rightKeys = Evaluators.compile(join.rightKeys(), execution);
        key = new @Nullable Object[leftKeys.length];
        isNullAware = join.isNullAware();
        var kind = join.kind();
        keepsLeft = kind == JoinKind.LEFT || kind == JoinKind.FULL || kind == JoinKind.ANTI;
        keepsRight = OuterLoopRows.isFor(kind);
        var equalities = HashableEquality.of(join.equalities());
        keys = new KeyTable(equalities);
        table = new JoinTable(keys);
        open = new KeyTable(equalities);
    }

    JoinTable table() {
        return table;
    }

    /// Whether there is one part only, whose table may be used again.
    boolean isWhole() {
        return isWhole;
    }

    void begin() {
        isWhole = true;
        leftRows = left;
        if (!build(right, 0)) {
            isWhole = false;
            advance();
        }
    }

    /// Goes on to the next part; false if there is none.
    boolean advance() {
        while (true) {
            closePresent();
            var part = waiting.poll();
            if (part == null) {
                return false;
            }
            present = part;
            leftRows = RowSource.of(part.left());
            if (build(RowSource.of(part.right()), part.level())) {
                return true;
            }
        }
    }

    /// Fills the table. False if the rows were too many and have become parts of their own.
    private boolean build(RowSource rows, int level) {
        table.clear();
        open.clear();
        reserve(0);
        for (var row = rows.next(); row != null; row = rows.next()) {
            execution.checkCancelled();
            boolean isOpen = evaluate(rightKeys, row);
            if (!isOpen) {
                table.add(key, row);
            } else if (keepsRight) {
                table.add(null, row);
            } else if (isNullAware) {
                open.add(key);
            }
            if (table.bytes() > execution.memory().work() * SHARES_OF_WORK) {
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
                waiting.push(new Part(lefts.take(i), rights.take(i), level + 1));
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

    /// Computes the key of a row; answers whether it has a null, so that nothing equals it.
    private boolean evaluate(Evaluator[] by, @Nullable Object[] row) {
        hasNull = false;
        for (int i = 0; i < by.length; i++) {
            key[i] = by[i].value(row, Evaluator.NO_ROW);
            hasNull |= key[i] == null;
        }
        return hasNull;
    }

    /// The next left row of this part, whose key is looked up from now on.
    @Nullable Object @Nullable [] nextLeft() {
        var row = leftRows.next();
        if (row != null) {
            evaluate(leftKeys, row);
        }
        return row;
    }

    /// The first right row whose key equals that of the present left row, or -1.
    int firstPartner() {
        return hasNull ? -1 : table.first(key);
    }

    /// Whether nulls leave it open if the present left row has a partner, which is enough for NOT
    /// IN to leave it out.
    boolean mayHavePartner() {
        return isNullAware && (open.mayHave(key) || (hasNull && keys.mayHave(key)));
    }

    void clear() {
        closePresent();
        for (var part : waiting) {
            close(part);
        }
        waiting.clear();
        table.clear();
        open.clear();
        reserve(0);
    }

    private void closePresent() {
        if (present != null) {
            close(present);
            present = null;
        }
    }

    private static void close(Part part) {
        if (part.left() != null) {
            part.left().close();
        }
        if (part.right() != null) {
            part.right().close();
        }
    }
}
