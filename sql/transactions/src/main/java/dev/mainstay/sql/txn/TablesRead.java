package dev.mainstay.sql.txn;

/// Checks that a transaction has had the ACCESS SHARE locks that its earlier reads rely on. The
/// transaction may lose those locks, and a session on a standby takes none. Not thread-safe.
public final class TablesRead {
    private final Transaction transaction;

    /// The LSN of the snapshot from which READ COMMITTED has first read a table.
    private long firstLsn = Long.MAX_VALUE;

    private boolean hasReadUnlocked;
    private boolean isSnapshotImported;

    TablesRead(Transaction transaction) {
        this.transaction = transaction;
    }

    /// Records that the current statement reads a table or view. Under READ COMMITTED, throws 40001
    /// if the statement could see changes under a lost lock. The first snapshot needs no lock, so a
    /// plain query never fails for one.
    public void noteRead() {
        hasReadUnlocked |= !transaction.tables().locksReads();
        if (transaction.isolation() == Isolation.READ_COMMITTED
                && !transaction.dryRun.isRunning()) {
            long lsn = transaction.snapshots().lsn();
            if (lsn > firstLsn) {
                transaction.locks.checkAfterRead(true);
            }
            firstLsn = Math.min(firstLsn, lsn);
        }
    }

    void noteImportedSnapshot() {
        isSnapshotImported = true;
    }

    /// Whether the transaction relies on the locks of another, as a worker of a parallel dump does.
    public boolean isSnapshotImported() {
        return isSnapshotImported;
    }

    /// Returns whether the transaction has itself locked all that it relies on. Throws 40001 if it
    /// has lost those locks.
    public boolean checkLocked() {
        transaction.locks.checkAfterRead(true);
        return !hasReadUnlocked && !isSnapshotImported;
    }
}
