package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.store.ReplicatedStore;
import java.util.function.LongSupplier;

/// Decides on the leader when the markers of [RowMoves] are deleted. A marker stays while a
/// statement runs that began before the marker was written. The history has deleted markers too,
/// but its floor may pass the snapshot of a long statement, which would then skip a row that has
/// moved.
///
/// Used by one thread at a time.
final class MoveCleanup {
    private final ReplicatedStore store;
    private final long pauseNanos;

    /// Volatile: set by the thread that starts the node.
    private volatile LongSupplier oldestStatementNanos = () -> 0;

    private long dueNanos = System.nanoTime();

    /// The revision up to which markers are deleted next, and when it was the newest.
    private long revision;

    private long revisionNanos;

    /// Whether all statements with a snapshot older than `revision` have ended.
    private boolean isUnused = true;

    /// @param pauseNanos the time between two rounds, and the least time that a marker stays
    MoveCleanup(ReplicatedStore store, long pauseNanos) {
        this.store = store;
        this.pauseNanos = pauseNanos;
    }

    /// See [TransactionManager#setOldestStatement].
    void setOldestStatement(LongSupplier ageNanos) {
        oldestStatementNanos = ageNanos;
    }

    /// Deletes a batch of markers if they are due. Returns whether more may be due.
    boolean deleteBatch(Transaction transaction) {
        long now = System.nanoTime();
        if (now - dueNanos < 0) {
            return false;
        }
        // Half a pause allows for the lag of a follower's snapshots.
        isUnused =
                isUnused
                        || !RowMoves.hasMarkers(transaction)
                        || oldestStatementNanos.getAsLong() <= now - revisionNanos - pauseNanos / 2;
        if (isUnused && RowMoves.forget(transaction, revision)) {
            return true;
        }
        dueNanos = now + pauseNanos;
        if (isUnused) {
            try (var view = store.open()) {
                revision = view.position().revision();
            }
            revisionNanos = System.nanoTime();
            isUnused = false;
        }
        return false;
    }
}
