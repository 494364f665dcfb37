package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.owner.OwnedLocks;
import java.util.ArrayList;
import java.util.List;

/// The savepoints of one transaction. Each is a mark in all parts of the transaction's state. Not
/// thread-safe.
public final class Savepoints {

    private final Transaction transaction;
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
            long writes,
            int privateRanges,
            DeferredChecks.State deferred,
            long moves,
            ChangeLog.State changes,
            ReadSet.State relied,
            long locks,
            long largeObjects) {}

    Savepoints(Transaction transaction) {
        this.transaction = transaction;
        privateRanges = transaction.privateRanges;
        tables = transaction.tables();
        buffer = transaction.buffer;
        deferred = transaction.deferred();
        moves = transaction.moves();
        readSet = transaction.readSet();
        locks = transaction.locks;
        largeObjects = transaction.snapshots().largeObjects();
    }

    /// Sets a savepoint, to which [#rollbackTo] restores the writes, the read set and the locks.
    /// Savepoints nest.
    public int mark() {
        // Lock requests in flight belong to the work before the savepoint.
        transaction.keyLocks().awaitPipelined();
        privateRanges.settle();
        marks.add(
                new Mark(
                        buffer.mark(),
                        privateRanges.mark(),
                        deferred.mark(),
                        moves.mark(),
                        transaction.changeLog().mark(),
                        readSet.mark(),
                        locks.mark(),
                        largeObjects.mark()));
        return marks.size() - 1;
    }

    boolean isEmpty() {
        return marks.isEmpty();
    }

    public void rollbackTo(int number) {
        restartAt(number);
        unlockSince(number);
    }

    /// Like [#rollbackTo], but keeps the locks, for a statement that restarts.
    public void restartAt(int number) {
        transaction.keyLocks().giveUp();
        var mark = marks.get(number);
        buffer.rollbackTo(mark.writes);
        privateRanges.rollbackTo(mark.privateRanges);
        deferred.rollbackTo(mark.deferred);
        moves.rollbackTo(mark.moves);
        transaction.changeLog().rollbackTo(mark.changes);
        largeObjects.rollbackTo(mark.largeObjects);

        if (transaction.isolation() != Isolation.SERIALIZABLE || transaction.dryRun.isRunning()) {
            // Other transactions may change what only the undone work depended on.
            readSet.rollbackTo(mark.relied);
        }
        release(number + 1);
    }

    /// Releases the locks taken since a savepoint. Only [#rollbackTo] may follow.
    public void unlockSince(int number) {
        transaction.keyLocks().giveUp();
        locks.rollbackTo(marks.get(number).locks);
        tables.forgetChecks();
    }

    /// Forgets a savepoint and all later ones, and keeps the work done since.
    public void release(int number) {
        marks.subList(Math.min(number, marks.size()), marks.size()).clear();
        privateRanges.keepBelow(marks.isEmpty() ? 0 : marks.getLast().privateRanges);
        if (marks.isEmpty()) {
            locks.forgetMarks();
        }
    }
}
