package dev.mainstay.sql.txn;

import java.util.HashSet;
import java.util.Set;

/// Records what a transaction has read, and so relies on ACCESS SHARE locks for. The transaction
/// may lose those locks, and a session on a standby takes none. Not thread-safe.
public final class TablesRead {
    private final Transaction transaction;

    /// The tables and views that were read under a fixed snapshot.
    private final Set<Integer> relations = new HashSet<>(0);

    private boolean hasRead;
    private boolean hasReadUnlocked;
    private boolean isSnapshotImported;

    TablesRead(Transaction transaction) {
        this.transaction = transaction;
    }

    /// Records that a statement reads a table or view, or that LOCK TABLE has named it.
    public void add(int relation) {
        hasRead = true;
        hasReadUnlocked |= !transaction.tables().locksReads();
        if (transaction.isolation() != Isolation.READ_COMMITTED) {
            relations.add(relation);
        }
    }

    boolean isEmpty() {
        return !hasRead;
    }

    /// Returns whether a fixed snapshot has read a relation. An imported snapshot counts as having
    /// read all, because the workers of a parallel dump rely on the locks of the exporter.
    public boolean contains(int relation) {
        return isSnapshotImported || relations.contains(relation);
    }

    void noteImportedSnapshot() {
        isSnapshotImported = true;
    }

    /// Returns whether the transaction has locked all that it [#contains]. Throws 40001 if it has
    /// lost those locks.
    public boolean checkLocked() {
        transaction.locks.checkAfterRead(true);
        return !hasReadUnlocked && !isSnapshotImported;
    }
}
