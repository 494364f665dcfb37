package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import java.util.ArrayList;
import java.util.List;

/// The savepoints of one transaction. Each is a mark in all parts of the transaction's state. Not
/// thread-safe.
final class Savepoints {

    private final WriteBuffer buffer;
    private final DeferredChecks deferred;
    private final RowMoves moves;
    private final ReadSet readSet;
    private final OwnedLocks locks;
    private final TablesInUse tables;
    private final List<Mark> marks = new ArrayList<>();

    /// Rolling back to a mark below this index is no longer possible.
    private int voidMarks;

    private record Mark(
            int writes,
            DeferredChecks.State deferred,
            int moves,
            ReadSet.State relied,
            int locks) {}

    Savepoints(
            WriteBuffer buffer,
            DeferredChecks deferred,
            RowMoves moves,
            ReadSet readSet,
            OwnedLocks locks,
            TablesInUse tables) {
        this.tables = tables;
        this.buffer = buffer;
        this.deferred = deferred;
        this.moves = moves;
        this.readSet = readSet;
        this.locks = locks;
    }

    int mark() {
        marks.add(
                new Mark(
                        buffer.mark(),
                        deferred.mark(),
                        moves.mark(),
                        readSet.mark(),
                        locks.mark()));
        return marks.size() - 1;
    }

    /// Rolls back everything but the locks.
    ///
    /// @param isReadRelied whether the reads made since the mark stay in the read set
    void rollbackTo(int number, boolean isReadRelied) {
        var mark = marks.get(number);
        buffer.rollbackTo(mark.writes);
        deferred.rollbackTo(mark.deferred);
        moves.rollbackTo(mark.moves);

        if (!isReadRelied) {
            // Other transactions may change what only the undone work depended on.
            readSet.rollbackTo(mark.relied);
        }
        marks.subList(number + 1, marks.size()).clear();
    }

    void unlockSince(int number) {
        locks.rollbackTo(marks.get(number).locks);
        tables.forgetChecks();
    }

    void check(int number) {
        if (number < voidMarks) {
            throw SqlException.unsupported("returning to a savepoint before rows were loaded");
        }
    }

    /// Invalidates all existing marks. Returns the argument for [#restore], which undoes that.
    int invalidateAll() {
        int before = voidMarks;
        voidMarks = marks.size();
        return before;
    }

    void restore(int before) {
        voidMarks = before;
    }
}
