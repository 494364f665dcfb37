package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.QueuedCommit;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.CommitResult;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/// Commits a transaction, and lets the next writers on this node have its updated rows as soon as
/// the command is queued for the log. [Predecessors] is the side of those writers. Thread-safe.
///
/// A successor fails with its predecessor. So only a commit that cannot conflict releases its rows
/// early.
final class EarlyLockRelease {

    /// The storage number that begins the keys of the chunks of large values.
    private static final int CHUNKS = 1;

    /// Larger commits are rare, and finding their rows would take time.
    private static final int WRITES_MAX = 256;

    private final ReplicatedStore store;

    /// How many commands have failed after they had released rows. Each failure ends all chains of
    /// writers, because a chain that begins with a failed command could otherwise grow for ever.
    private final AtomicLong failures = new AtomicLong();

    EarlyLockRelease(ReplicatedStore store) {
        this.store = store;
    }

    /// Commits like [ReplicatedStore#commitForClient]. The caller must end
    /// [Transaction#queuedCommit] if this method has set it.
    CommitResult commit(Transaction transaction, Effects effects) {
        // Read first, so that it misses no failure that the predecessors do not know of.
        long failuresBefore = failures.get();
        Map<Key, byte[]> rows =
                mayRelease(transaction, effects) ? updatedRows(transaction, effects) : Map.of();
        if (rows.isEmpty()) {
            return store.commitForClient(effects);
        }
        var commit = new QueuedCommit(effects.id(), rows, () -> failures.get() == failuresBefore);
        transaction.queuedCommit = commit;
        boolean isCommitted = false;
        try {
            Runnable offer = () -> transaction.locks.releaseEarly(commit, effects.lockTerm());
            var result = store.commitForClient(effects, offer);
            isCommitted = result == CommitResult.COMMITTED;
            return result;
        } finally {
            if (!isCommitted) {
                failures.incrementAndGet();
            }
        }
    }

    private boolean mayRelease(Transaction transaction, Effects effects) {
        return transaction.queuedCommit == null
                && effects.writes().size() <= WRITES_MAX
                && effects.lockTerm() != 0
                && transaction.predecessors().areUndoubted()
                && AsyncCommits.hasLockedReadSet(transaction, effects);
    }

    /// Returns the new values of the rows that keep their unique keys. Returns none if the commit
    /// also writes what a successor would need to read them: the catalog, or large values.
    private static Map<Key, byte[]> updatedRows(Transaction transaction, Effects effects) {
        var rows = new HashMap<Key, byte[]>();
        for (var write : effects.writes()) {
            var key = write.key();
            if (AsyncCommits.isRow(key) && !isChunk(key.bytes())) {
                int modes = transaction.locks.modes(key) & LockRequest.WRITE_MODES;
                if (modes == 1 << RowLockMode.REWRITE.mode() && write instanceof Write.Put put) {
                    rows.put(key, put.value());
                }
            } else if (!key.equals(ChangeLogKeys.head(transaction.databaseOid()))
                    && !CommitReceipts.owns(key)) {
                return Map.of();
            }
        }
        return rows;
    }

    /// Whether a key of a table is that of a chunk of a large value.
    private static boolean isChunk(byte[] key) {
        return key.length > Integer.BYTES && ByteBuffer.wrap(key).getInt(1) == CHUNKS;
    }
}
