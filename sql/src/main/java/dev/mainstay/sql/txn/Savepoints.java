package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import java.util.ArrayList;
import java.util.List;

/// The marks of one transaction, to which it can return. One thread.
final class Savepoints {

    private final WriteBuffer buffer;
    private final DeferredChecks deferred;
    private final RowMoves moves;
    private final ReadSet reliance;
    private final OwnedLocks locks;
    private final TablesInUse tables;
    private final List<Mark> marks = new ArrayList<>();

    /// Marks before this one can no longer be returned to.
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
            ReadSet reliance,
            OwnedLocks locks,
            TablesInUse tables) {
        this.tables = tables;
        this.buffer = buffer;
        this.deferred = deferred;
        this.moves = moves;
        this.reliance = reliance;
        this.locks = locks;
    }

    int mark() {
        marks.add(
                new Mark(
                        buffer.mark(),
                        deferred.mark(),
                        moves.mark(),
                        reliance.mark(),
                        locks.mark()));
        return marks.size() - 1;
    }

    /// The locks stay.
    ///
    /// @param isReadRelied whether what was read since counts all the same
    void rollbackTo(int number, boolean isReadRelied) {
        var mark = marks.get(number);
        buffer.rollbackTo(mark.writes);
        deferred.rollbackTo(mark.deferred);
        moves.rollbackTo(mark.moves);

        if (!isReadRelied) {
            // What nobody relies on any more, others may change.
            reliance.rollbackTo(mark.relied);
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

    /// No mark so far can be returned to; answers what [#restore] needs to take that back.
    int makeVoid() {
        int before = voidMarks;
        voidMarks = marks.size();
        return before;
    }

    void restore(int before) {
        voidMarks = before;
    }
}
