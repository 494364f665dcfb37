package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.owner.OwnedLocks;
import java.util.ArrayList;
import java.util.List;

/// The savepoints of one transaction. Each is a mark in all parts of the transaction's state. Not
/// thread-safe.
final class Savepoints {

    private final WriteBuffer buffer;
    private final PrivateRanges privateRanges;
    private final DeferredChecks deferred;
    private final RowMoves moves;
    private final ReadSet readSet;
    private final OwnedLocks locks;
    private final TablesInUse tables;
    private final LargeObjectDescriptors largeObjects;
    private final List<Mark> marks = new ArrayList<>();

    private record Mark(
            WriteBuffer.State writes,
            int privateRanges,
            DeferredChecks.State deferred,
            long moves,
            ReadSet.State relied,
            long locks,
            long largeObjects) {}

    Savepoints(Transaction transaction, PrivateRanges privateRanges) {
        this.privateRanges = privateRanges;
        tables = transaction.tables();
        buffer = transaction.buffer;
        deferred = transaction.deferred();
        moves = transaction.moves();
        readSet = transaction.readSet();
        locks = transaction.locks;
        largeObjects = transaction.snapshots().largeObjects();
    }

    int mark() {
        privateRanges.settle();
        marks.add(
                new Mark(
                        buffer.mark(),
                        privateRanges.mark(),
                        deferred.mark(),
                        moves.mark(),
                        readSet.mark(),
                        locks.mark(),
                        largeObjects.mark()));
        return marks.size() - 1;
    }

    /// Rolls back everything but the locks.
    ///
    /// @param isReadRelied whether the reads made since the mark stay in the read set
    void rollbackTo(int number, boolean isReadRelied) {
        var mark = marks.get(number);
        buffer.rollbackTo(mark.writes);
        privateRanges.rollbackTo(mark.privateRanges);
        deferred.rollbackTo(mark.deferred);
        moves.rollbackTo(mark.moves);
        largeObjects.rollbackTo(mark.largeObjects);

        if (!isReadRelied) {
            // Other transactions may change what only the undone work depended on.
            readSet.rollbackTo(mark.relied);
        }
        release(number + 1);
    }

    void unlockSince(int number) {
        locks.rollbackTo(marks.get(number).locks);
        tables.forgetChecks();
    }

    /// Forgets a savepoint and all later ones.
    void release(int number) {
        marks.subList(Math.min(number, marks.size()), marks.size()).clear();
        privateRanges.keepBelow(marks.isEmpty() ? 0 : marks.getLast().privateRanges);
        if (marks.isEmpty()) {
            locks.forgetMarks();
        }
    }
}
