package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.DryRun.Prediction;
import dev.mainstay.sql.txn.lock.LockBatch;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Asks a remote leader for the row locks that a statement is about to take, so that taking them
/// costs no round trip. A wrong prediction costs only time. Belongs to the session's thread.
public final class LockPrefetch {
    private final Transaction transaction;
    private final ReplicatedStore store;

    LockPrefetch(Transaction transaction, ReplicatedStore store) {
        this.transaction = transaction;
        this.store = store;
    }

    /// Whether another node grants the locks.
    public boolean isUseful() {
        return store.term() == 0;
    }

    /// Whether a step may read rows ahead for [#fetch], because no dry run covers its next row.
    public boolean wantsReadAhead() {
        return !transaction.dryRun.isRunning()
                && !transaction.locks.prefetched().hasPredictedRows();
    }

    /// Adds the lock of a key to a list, unless the transaction can take it without a request.
    public void add(byte[] key, RowLockMode strength, List<LockRequest> requests) {
        var request = new LockRequest(Key.wrap(key), strength.mode());
        if (!transaction.locks.holds(request) && !transaction.isOwn(key)) {
            requests.add(request);
        }
    }

    /// Prefetches locks in one round trip, and returns how many of them the leader has tried.
    ///
    /// @param skipUntil see [LockBatch]
    public int fetch(List<LockRequest> requests, int skipUntil) {
        var batch = new LockBatch(requests, skipUntil, LockBatch.Proof.NONE, List.of());
        return send(batch, false).taken().size();
    }

    private LockBatch.Reply send(LockBatch batch, boolean isPrediction) {
        transaction.checkCancelled();
        transaction.keyLocks().awaitPipelined();
        return transaction.locks.prefetch(batch, isPrediction);
    }

    /// Prefetches the locks and sequence values of a statement that has begun without a proof, and
    /// in the same round trip makes this node as fresh as the transaction's recency demands.
    ///
    /// @param isSnapshotNew false if the statement keeps the snapshot of an earlier one
    /// @param dryRun see [DryRun#run]; null to predict nothing
    public void prove(boolean isSnapshotNew, @Nullable Runnable dryRun) {
        // A savepoint would send the rows of a private range, and cut a load into small commands.
        var predicted =
                dryRun == null || !transaction.privateRanges.isEmpty()
                        ? Prediction.NONE
                        : transaction.dryRun.run(dryRun, isSnapshotNew);
        var reply = LockBatch.Reply.NONE;
        if (isWorthSending(predicted)) {
            reply = send(new LockBatch(predicted.requests(), 0, proof(), predicted.draws()), true);
        }
        if (!reply.isProven()) {
            store.open(transaction.recency()).close();
        }
        transaction.nextCommand();
        if (isSnapshotNew) {
            transaction.renewSnapshot();
            transaction.tables().noteSnapshot();
        }
        if (!reply.drawn().isEmpty() && !wasLeaderDeposed()) {
            transaction.dryRun.keep(reply.drawn());
        }
    }

    /// The leader draws before the proof, and so may have missed a `setval` of its successor.
    private boolean wasLeaderDeposed() {
        try (var view = store.open()) {
            return view.position().term() > transaction.locks.prefetched().batchTerm();
        }
    }

    /// If the proof needs no message, an ordinary request for a lock waits its turn sooner. A
    /// writer without any request would have to announce its commit.
    private boolean isWorthSending(Prediction predicted) {
        boolean isProofFree = proof() == LockBatch.Proof.LEASED && store.holdsReadLease();
        var requests = predicted.requests();
        if (!predicted.draws().isEmpty() || requests.size() > 1) {
            return true;
        }
        return requests.isEmpty()
                ? predicted.writes() && !transaction.hasId()
                : !isProofFree || LockBatch.isProbe(requests.getFirst());
    }

    /// Brings this node up to date for a statement that keeps an earlier snapshot, because the
    /// statement uses the newest functions, privileges and partitions. A read lease does not say
    /// that this node has applied them, and a leader may have been deposed.
    public void proveCatalog() {
        if (transaction.recency().isLinearizable()) {
            store.open(transaction.recency()).close();
        }
    }

    private LockBatch.Proof proof() {
        return transaction.recency().mode() == Recency.Mode.LEASED
                ? LockBatch.Proof.LEASED
                : LockBatch.Proof.STRICT;
    }
}
