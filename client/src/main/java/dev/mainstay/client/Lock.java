package dev.mainstay.client;

import dev.mainstay.client.internal.Threads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A distributed lock, held until it is closed, its lease ends or its key is deleted. Acquire one
/// with [Database#lock]. Thread-safe.
///
/// **A lock cannot stop a holder that has not yet noticed the loss of its lease**, and a long pause
/// of the process is enough for that. Pass [#token] to the resource that the lock protects, and
/// have the resource reject any token smaller than one it has seen. In a transaction, use [#held]
/// as a condition.
///
/// The keys follow etcd's lock recipe, `name/<lease in hex>`, so etcd's clients can compete for the
/// same lock.
public final class Lock implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final KeyValueStore store;
    private final Lease lease;
    private final String key;
    private final long token;

    /// Completes with true when the lock is lost, or with false when it is closed.
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private Lock(KeyValueStore store, Lease lease, String key, long token) {
        this.store = store;
        this.lease = lease;
        this.key = key;
        this.token = token;
    }

    /// Returns the lock of a key that was just created, and starts to watch the key and the lease.
    @SuppressWarnings("FutureReturnValueIgnored") // The callbacks do not fail.
    static Lock watching(CallContext calls, Lease lease, String key, long token) {
        var lock = new Lock(new StoreCalls(calls), lease, key, token);
        var deletion = KeyDeletion.watch(calls, Bytes.of(key), token);
        var stopListening = lease.whenEnded(lock::lose);
        lock.ended.thenRun(() -> {
            stopListening.run();
            deletion.close();
        });
        deletion.happened.whenComplete((isDeleted, failure) -> {
            // Another client may have revoked the lease. A key that cannot be watched counts as
            // lost too, and stays until the lock is closed.
            if (lock.ended.complete(true)) {
                lease.verify();
            }
        });
        return lock;
    }

    void lose() {
        ended.complete(true);
    }

    /// Returns the fencing token, which grows with each new holder. It is the create revision of
    /// [#key].
    public long token() {
        return token;
    }

    /// Returns the key that exists while the lock is held.
    public String key() {
        return key;
    }

    /// Returns a transaction condition that is true only while this lock is held.
    public Compare held() {
        return Compare.createRevision(key).equalTo(token);
    }

    /// Returns true until the lock is closed or lost; it never becomes true again. The lock counts
    /// as lost before its lease can expire. If another client deletes the key or revokes the lease,
    /// this client learns of that from a watch, a moment later.
    public boolean isHeld() {
        return !ended.isDone() && !lease.isLost();
    }

    /// Runs `listener` once, on its own thread, if the lock ends other than by [#close]: its lease
    /// ends, its key is deleted, or its [Database] is closed. The listener runs at once if the lock
    /// is already lost.
    @SuppressWarnings("FutureReturnValueIgnored") // The callback does not fail.
    public void onLost(Runnable listener) {
        ended.thenAccept(isLost -> {
            if (isLost) {
                Threads.start("mainstay-lock", listener);
            }
        });
    }

    /// Releases the lock. A failed release is retried in the background until it succeeds or the
    /// lease ends.
    @Override
    public void close() {
        ended.complete(false);
        try {
            release(store, key, token);
        } catch (InterruptedException ignored) {
            Thread.currentThread().interrupt();
            retryInBackground(lease, () -> release(store, key, token));
        } catch (MainstayException ignored) {
            retryInBackground(lease, () -> release(store, key, token));
        }
    }

    interface Cleanup {
        void run() throws InterruptedException;
    }

    /// Retries `cleanup` in the background until it succeeds. An abandoned key would otherwise
    /// block all other waiters for as long as its lease is renewed.
    static void retryInBackground(Lease lease, Cleanup cleanup) {
        Threads.start(
                "mainstay-unlock",
                () -> {
                    try {
                        while (!lease.isLost() && !succeeds(cleanup)) {
                            Thread.sleep(PAUSE.toMillis());
                        }
                    } catch (InterruptedException ignored) {
                        Thread.currentThread().interrupt();
                    }
                });
    }

    private static boolean succeeds(Cleanup cleanup) throws InterruptedException {
        try {
            cleanup.run();
            return true;
        } catch (MainstayException ignored) {
            return false;
        }
    }

    static void release(KeyValueStore store, String key, long token) throws InterruptedException {
        store.transaction(
                Transaction.when(Compare.createRevision(key).equalTo(token))
                        .then(Operation.delete(key)));
    }
}
