package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Pipelines row lock requests to a remote leader, so that a statement waits for a few round trips
/// instead of one per row. Not thread-safe.
///
/// Pipelining can change which of two errors a statement gets. So a fixed snapshot and foreign key
/// checks use it only once the transaction has proved to be large.
final class PendingLocks {

    /// The most requests in flight before their replies are awaited.
    private static final int MAX = Thresholds.of(1_000, 3);

    /// A transaction is large after so many round trips that pipelining would have saved.
    static final int LARGE = Thresholds.of(64, 1);

    private final Transaction transaction;
    private final ReplicatedStore store;

    /// Whether the transaction has written a key, or the key lies in one of its [PrivateRanges].
    private final Predicate<byte[]> isOwn;

    /// For each request in flight, the check that runs once all are granted.
    private List<Runnable> checks = new ArrayList<>(0);

    private int roundTrips;

    PendingLocks(Transaction transaction, ReplicatedStore store, Predicate<byte[]> isOwn) {
        this.transaction = transaction;
        this.store = store;
        this.isOwn = isOwn;
    }

    /// See [Transaction#lockPipelined].
    boolean add(byte[] key, RowLockMode strength, @Nullable Runnable clash) {
        boolean isFixed = transaction.isolation() != Isolation.READ_COMMITTED;
        return store.term() == 0
                && (!isFixed || isLarge())
                && send(key, strength, clash == null ? () -> {} : () -> checkAbsent(key, clash));
    }

    /// See [WriterLocks#lockThenCheck].
    boolean addIfLarge(byte[] key, RowLockMode strength, Runnable check) {
        return store.term() == 0 && isLarge() && send(key, strength, check);
    }

    /// See [WriterLocks#requestAllThenCheck].
    boolean addAllIfLarge(List<LockRequest> requests, Runnable check) {
        if (store.term() != 0 || !isLarge()) {
            return false;
        }
        for (var request : requests) {
            var _ = transaction.locks.takePipelined(request);
        }
        checks.add(check);
        if (checks.size() == MAX) {
            settle();
        }
        return true;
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
        if (isOwn.test(key)) {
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
            settle();
        }
        return true;
    }

    /// Waits for all requested locks, and runs their checks.
    void settle() {
        if (!checks.isEmpty()) {
            var due = checks;
            checks = new ArrayList<>();
            transaction.locks.awaitPipelined(true);
            due.forEach(Runnable::run);
        }
    }

    /// Abandons the requests, because the writes that needed them are being rolled back.
    void giveUp() {
        if (!checks.isEmpty()) {
            checks.clear();
            transaction.locks.awaitPipelined(false);
        }
    }
}
