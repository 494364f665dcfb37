package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Locks that are on their way from another node while a transaction goes on: so a statement waits
/// for that node a few times, not for each row. One thread.
final class PendingLocks {

    /// So many are asked for before anybody looks at the answers.
    private static final int MAX = 1_000;

    private final ReplicatedStore replica;
    private final OwnedLocks locks;

    /// Of keys that are to be inserted: what runs if somebody else has stored them.
    private final Map<Key, Runnable> clashes = new HashMap<>();

    /// How many are on their way.
    private int count;

    PendingLocks(ReplicatedStore replica, OwnedLocks locks) {
        this.replica = replica;
        this.locks = locks;
    }

    /// False if the lock must be taken here and now.
    boolean add(Key key, Strength strength, @Nullable Runnable clash) {
        if (!locks.takeSoon(new LockRequest(key, strength.mode()))) {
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

    /// Waits for all of them.
    void settle() {
        if (count == 0) {
            return;
        }
        count = 0;
        locks.awaitTaken(true);
        for (var claim : clashes.entrySet()) {
            if (replica.record(claim.getKey().bytes()) != null) {
                claim.getValue().run();
            }
        }
        clashes.clear();
    }

    /// What was written under them is taken back.
    void giveUp() {
        clashes.clear();
        if (count > 0) {
            count = 0;
            locks.awaitTaken(false);
        }
    }
}
