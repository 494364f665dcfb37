package dev.mainstay.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// One caller's wait in the queue of a lock or an election. By etcd's recipe, each contender has
/// the key `name/<lease in hex>`, and the oldest key holds the lock. Used by one thread.
final class LockQueue {

    private final CallContext calls;
    private final StoreCalls store;
    private final String name;
    private final Lease lease;
    private final String key;
    private final long deadline;

    /// Completes when this caller's lease or key is gone, so that waiting is useless.
    private final CompletableFuture<Boolean> lost = new CompletableFuture<>();

    LockQueue(CallContext calls, String name, Lease lease, Duration patience) {
        this.calls = calls;
        this.store = new StoreCalls(calls);
        this.name = name;
        this.lease = lease;
        this.key = "%s/%x".formatted(name, lease.id());
        this.deadline = System.nanoTime() + Mainstay.nanos(patience);
    }

    /// Joins the queue, and waits to reach its head. Returns empty if the patience ends first.
    Optional<Lock> acquire(Bytes value) throws InterruptedException {
        var stopListening = lease.whenEnded(() -> lost.complete(true));
        try {
            checkNotLost();
            var created = createKey(value);
            // A lease has only one key, so a second caller with the lease waits for the first.
            while (!created.succeeded()) {
                if (!awaitDelete(Bytes.of(key), created.revision())) {
                    return Optional.empty();
                }
                created = createKey(value);
            }
            return awaitTurn(Lock.watching(calls, lease, key, created.revision()));
        } finally {
            stopListening.run();
        }
    }

    private TransactionResult createKey(Bytes value) throws InterruptedException {
        var id = calls.newIdForCaller();
        var put = Operation.put(Bytes.of(key), value, PutOptions.DEFAULT.withLease(lease.id()));
        var creation = Transaction.when(Compare.absent(key)).then(put).withId(id);
        try {
            return store.transaction(creation);
        } catch (InterruptedException | OutcomeUnknownException e) {
            Lock.retryInBackground(lease, () -> undo(creation, id));
            throw e;
        }
    }

    /// Deletes the key if `creation` has written it, and not another caller with the same lease.
    private void undo(Transaction creation, TransactionId id) throws InterruptedException {
        // Once the outcome is settled, a repetition only fetches the stored result.
        if (CallFuture.await(store.outcomeAsync(id)).state() == Outcome.State.COMMITTED) {
            var created = store.transaction(creation);
            if (created.succeeded()) {
                Lock.release(store, key, created.revision());
            }
        }
    }

    private Optional<Lock> awaitTurn(Lock lock) throws InterruptedException {
        boolean isFirst = false;
        try {
            lock.onLost(() -> lost.complete(true));
            isFirst = awaitPredecessors(lock.token());
            return isFirst ? Optional.of(lock) : Optional.empty();
        } finally {
            if (!isFirst) {
                lock.close();
            }
        }
    }

    /// Waits until no earlier key is left. Each waiter watches only its predecessor, so an unlock
    /// wakes one waiter.
    private boolean awaitPredecessors(long token) throws InterruptedException {
        var ownAndPrevious =
                RangeOptions.DEFAULT
                        .createRevisions(0, token)
                        .descending(RangeOptions.SortBy.CREATE_REVISION)
                        .limit(2);
        while (true) {
            var found = store.getAll(KeyRange.prefix(name + "/"), ownAndPrevious);
            if (found.entry().filter(own -> own.createRevision() == token).isEmpty()) {
                lost.complete(true);
            }
            checkNotLost();
            if (found.entries().size() == 1) {
                return true;
            }
            if (!awaitDelete(found.entries().get(1).key(), found.revision())) {
                return false;
            }
        }
    }

    /// Waits until `other` is deleted, and returns false if the deadline comes first.
    private boolean awaitDelete(Bytes other, long seenAt) throws InterruptedException {
        try (var deletion = KeyDeletion.watch(calls, other, seenAt)) {
            CompletableFuture.anyOf(lost, deletion.happened)
                    .get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw CallFuture.unwrap(e);
        }
        checkNotLost();
        return true;
    }

    private void checkNotLost() {
        if (calls.cluster().isClosed()) {
            throw new ClosedException(false, null);
        }
        if (lost.isDone() || lease.isLost()) {
            throw new LeaseNotFoundException("the key " + key + " or its lease is gone", null);
        }
    }
}
