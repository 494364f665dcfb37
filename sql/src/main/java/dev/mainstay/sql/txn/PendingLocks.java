package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Pipelines row lock requests to a remote leader, so that a statement waits for a few round trips
/// instead of one per row. Not thread-safe.
final class PendingLocks {

    /// The most requests in flight before their replies are awaited.
    private static final int MAX = 1_000;

    private final ReplicatedStore store;
    private final OwnedLocks locks;

    /// For each key that is being inserted, the action to run if another transaction has stored it.
    private final Map<Key, Runnable> clashes = new HashMap<>();

    /// The number of requests in flight.
    private int count;

    PendingLocks(ReplicatedStore store, OwnedLocks locks) {
        this.store = store;
        this.locks = locks;
    }

    /// Sends a request. Returns false if the caller must take the lock synchronously instead.
    boolean add(Key key, RowLockMode strength, @Nullable Runnable clash) {
        if (!locks.takePipelined(new LockRequest(key, strength.mode()))) {
            return false;
        }
        if (clash != null) {
            clashes.put(key, clash);
        }
        count++;
        if (count == MAX) {
            settle();
        }
        return true;
    }

    /// Waits for all requested locks, and reports duplicate keys.
    void settle() {
        if (count == 0) {
            return;
        }
        count = 0;
        locks.awaitPipelined(true);
        for (var claim : clashes.entrySet()) {
            if (store.record(claim.getKey().bytes()) != null) {
                claim.getValue().run();
            }
        }
        clashes.clear();
    }

    /// Abandons the requests, because the writes that needed them are being rolled back.
    void giveUp() {
        clashes.clear();
        if (count > 0) {
            count = 0;
            locks.awaitPipelined(false);
        }
    }
}
