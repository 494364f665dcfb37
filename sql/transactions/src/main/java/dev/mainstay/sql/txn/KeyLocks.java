package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Takes the locks of a transaction on rows and other keys. Requests to a remote leader can be
/// pipelined, so that a statement waits for a few round trips instead of one per row. Not
/// thread-safe.
///
/// Pipelining can change which of two errors a statement gets. So a fixed snapshot and foreign key
/// checks use it only once the transaction has proved to be large.
public final class KeyLocks {

    /// The most requests in flight before their replies are awaited.
    private static final int MAX = Thresholds.of(1_000, 3);

    /// A transaction is large after so many round trips that pipelining would have saved.
    static final int LARGE = Thresholds.of(64, 1);

    private final Transaction transaction;
    private final ReplicatedStore store;

    /// For each request in flight, the check that runs once all are granted.
    private List<Runnable> checks = new ArrayList<>(0);

    private int roundTrips;

    KeyLocks(Transaction transaction, ReplicatedStore store) {
        this.transaction = transaction;
        this.store = store;
    }

    /// Locks a key until the transaction ends. Returns false only with [LockWait#NEVER]. Under
    /// REPEATABLE READ and SERIALIZABLE, fails with 40001 if the key has changed since the
    /// snapshot.
    public boolean lock(byte[] key, RowLockMode strength, LockWait wait) {
        if (transaction.privateRanges.contains(key)) {
            return true;
        }
        var request = new LockRequest(Key.wrap(key), strength.mode());
        if (transaction.locks.holds(request)) {
            return true;
        }
        transaction.checkCancelled();
        transaction.dryRun.noteRowLock(request);
        // As in PostgreSQL, a row that has changed already is not waited for.
        checkUnchanged(key, strength);
        boolean isTaken = transaction.locks.take(request, wait);
        if (isTaken) {
            checkUnchanged(key, strength);
        }
        return isTaken;
    }

    /// Catalog keys are exempt, because DDL compares catalog objects itself.
    void checkUnchanged(byte[] key, RowLockMode strength) {
        if (transaction.isolation() != Isolation.READ_COMMITTED
                && key[0] != Keyspace.CATALOG
                && !transaction.hasWritten(key)) {
            ReadSet.checkUnchanged(
                    store.record(key),
                    transaction.snapshots().current().view().record(key),
                    strength);
        }
    }

    /// Releases the lock of a key whose row is gone, so that others can insert the key. Does
    /// nothing if this transaction has written the key.
    public void release(byte[] key) {
        if (!transaction.isOwn(key)) {
            transaction.locks.reduce(Map.of(Key.wrap(key), 0));
        }
    }

    /// Requests the lock of a key that this transaction has not written, without waiting for the
    /// reply. Returns false and requests nothing if that would save no round trip.
    ///
    /// @param clash for a key that is being inserted: runs before [#awaitPipelined] returns if
    ///   another transaction has stored the key
    public boolean lockPipelined(byte[] key, RowLockMode strength, @Nullable Runnable clash) {
        boolean isFixed = transaction.isolation() != Isolation.READ_COMMITTED;
        return canPipeline()
                // A pipelined request takes no offer, and a speculative UPDATE has only one row.
                && !(strength == RowLockMode.REWRITE && transaction.predecessors().mayLockEarly())
                && (!isFixed || isLarge())
                && send(key, strength, clash == null ? () -> {} : () -> checkAbsent(key, clash));
    }

    /// Requests a row's lock without waiting for the reply. Returns false and requests nothing if
    /// that would save few round trips.
    ///
    /// @param check runs with the lock, before [#awaitPipelined] returns
    public boolean lockThenCheck(byte[] key, RowLockMode strength, Runnable check) {
        return canPipeline() && isLarge() && send(key, strength, check);
    }

    /// Requests locks without waiting for the replies. Returns false and requests nothing if that
    /// would save few round trips.
    ///
    /// @param check runs before [#awaitPipelined] returns, and must call [WriterLocks#lockAll],
    ///   since some requests may not have been sent
    public boolean requestAllThenCheck(List<WriterLocks.Wanted> wanted, Runnable check) {
        if (!canPipeline() || !isLarge()) {
            return false;
        }
        for (var one : wanted) {
            var _ = transaction.locks.takePipelined(one.request());
        }
        checks.add(check);
        if (checks.size() == MAX) {
            awaitPipelined();
        }
        return true;
    }

    /// While sequence values are drawn ahead, each row lock must pass [DryRun#noteRowLock].
    private boolean canPipeline() {
        return store.term() == 0
                && !transaction.dryRun.isRunning()
                && !transaction.dryRun.hasDrawn();
    }

    private boolean isLarge() {
        roundTrips = Math.min(roundTrips + 1, LARGE + 1);
        return roundTrips > LARGE;
    }

    private void checkAbsent(byte[] key, Runnable clash) {
        if (store.record(key) != null) {
            if (transaction.isolation() == Isolation.SERIALIZABLE) {
                // The transaction may have read that the key is free.
                throw ReadSet.readsChanged();
            }
            clash.run();
        }
    }

    /// Sends a request. Returns false if the caller must take the lock synchronously instead.
    private boolean send(byte[] key, RowLockMode strength, Runnable check) {
        if (transaction.isOwn(key)) {
            return false;
        }
        var whole = check;
        if (transaction.isolation() != Isolation.READ_COMMITTED) {
            var known = transaction.snapshots().current().view().record(key);
            if (ReadSet.revision(known) != ReadSet.revision(store.record(key))) {
                return false;
            }
            whole =
                    () -> {
                        check.run();
                        ReadSet.checkUnchanged(store.record(key), known, strength);
                    };
        }
        if (!transaction.locks.takePipelined(new LockRequest(Key.wrap(key), strength.mode()))) {
            return false;
        }
        checks.add(whole);
        if (checks.size() == MAX) {
            awaitPipelined();
        }
        return true;
    }

    /// Waits for all requested locks, and runs their checks. Must be called at the end of each
    /// statement.
    public void awaitPipelined() {
        if (!checks.isEmpty()) {
            var due = checks;
            checks = new ArrayList<>();
            transaction.locks.awaitPipelined(true);
            due.forEach(Runnable::run);
        }
    }

    /// Abandons the requests, because the writes that needed them are being rolled back.
    void giveUp() {
        transaction.locks.releasePrefetched();
        if (!checks.isEmpty()) {
            checks.clear();
            transaction.locks.awaitPipelined(false);
        }
    }
}
