package dev.mainstay.client;

import dev.mainstay.client.internal.Threads;
import java.time.Duration;
import java.util.Optional;

/// A distributed lock, held until it is closed or its lease is lost. Acquire one with
/// [Database#lock].
///
/// **A lock cannot stop a holder that has not yet noticed the loss of its lease**, and a long pause
/// of the process is enough for that. Pass [#token] to the resource that the lock protects, and
/// have the resource reject any token smaller than one it has seen. In a transaction, use [#held]
/// as a condition.
///
/// The keys follow etcd's lock recipe, `name/<lease in hex>`, so etcd's clients can compete for the
/// same lock.
public final class Lock implements AutoCloseable {

    private static final long NOT_QUEUED = 0;
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Database database;
    private final Lease lease;
    private final String key;
    private final long token;

    private Lock(Database database, Lease lease, String key, long token) {
        this.database = database;
        this.lease = lease;
        this.key = key;
        this.token = token;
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

    /// Returns true if the lock's lease is certainly still alive.
    public boolean isHeld() {
        return lease.remaining().compareTo(Duration.ZERO) > 0;
    }

    /// Releases the lock. A failed release is retried in the background until it succeeds or the
    /// lease ends.
    @Override
    public void close() {
        try {
            release(database, key, token);
        } catch (InterruptedException ignored) {
            Thread.currentThread().interrupt();
            retryInBackground(lease, () -> release(database, key, token));
        } catch (MainstayException ignored) {
            retryInBackground(lease, () -> release(database, key, token));
        }
    }

    /// Joins the lock's queue, and waits at most `patience` to reach its head.
    static Optional<Lock> acquire(Database database, String name, Lease lease, Duration patience)
            throws InterruptedException {
        long deadline = System.nanoTime() + Mainstay.nanos(patience);
        var key = "%s/%x".formatted(name, lease.id());
        long token = enqueue(database, key, lease, deadline);
        if (token == NOT_QUEUED) {
            return Optional.empty();
        }
        boolean isMine = false;
        try {
            isMine = awaitTurn(database, name, key, token, deadline);
        } finally {
            if (!isMine) {
                new Lock(database, lease, key, token).close();
            }
        }
        return isMine ? Optional.of(new Lock(database, lease, key, token)) : Optional.empty();
    }

    /// Creates this lease's key in the queue, and returns its revision. A lease has only one key,
    /// so a second caller with the same lease waits until the first has released it.
    private static long enqueue(Database database, String key, Lease lease, long deadline)
            throws InterruptedException {
        while (true) {
            var result = createKey(database, key, lease);
            if (result.succeeded()) {
                return result.revision();
            }
            if (!awaitDelete(database, Bytes.of(key), result.revision() + 1, deadline)) {
                return NOT_QUEUED;
            }
        }
    }

    /// Creates the key if it is absent. Its value identifies this attempt, because another holder
    /// may share the lease.
    private static TransactionResult createKey(Database database, String key, Lease lease)
            throws InterruptedException {
        var id = database.newTransactionId();
        var owner = Bytes.of(id.toString());
        var options = PutOptions.DEFAULT.withLease(lease.id());
        try {
            return database.transaction(
                    Transaction.when(Compare.absent(key))
                            .then(Operation.put(Bytes.of(key), owner, options))
                            .withId(id));
        } catch (InterruptedException e) {
            retryInBackground(lease, () -> deleteOwnKey(database, key, id, owner));
            throw e;
        } catch (MainstayException e) {
            if (e.isMaybeCommitted()) {
                retryInBackground(lease, () -> deleteOwnKey(database, key, id, owner));
            }
            throw e;
        }
    }

    private static void deleteOwnKey(Database database, String key, TransactionId id, Bytes owner)
            throws InterruptedException {
        // Settle the outcome first: after that the transaction can no longer write the key.
        if (database.outcome(id).state() != Outcome.State.ABORTED) {
            var isOurs = Compare.value(key).equalTo(owner);
            var unused = database.transaction(Transaction.when(isOurs).then(Operation.delete(key)));
        }
    }

    private interface Cleanup {
        void run() throws InterruptedException;
    }

    /// Retries `cleanup` in the background until it succeeds. An abandoned key would otherwise
    /// block all other waiters for as long as its lease is renewed.
    private static void retryInBackground(Lease lease, Cleanup cleanup) {
        Threads.start(
                "mainstay-unlock",
                () -> {
                    try {
                        while (!lease.isOver() && !succeeds(cleanup)) {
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

    private static long ownRevision(Database database, String key) throws InterruptedException {
        return database.get(key)
                .entry()
                .map(KeyValue::createRevision)
                .orElseThrow(
                        () -> new LeaseNotFoundException("the lease of " + key + " ran out", null));
    }

    /// Waits until no earlier key is left. Each waiter watches only its predecessor, so an unlock
    /// wakes one waiter.
    private static boolean awaitTurn(
            Database database, String name, String key, long token, long deadline)
            throws InterruptedException {
        var before =
                RangeOptions.DEFAULT
                        .createRevisions(0, token - 1)
                        .descending(RangeOptions.SortBy.CREATE_REVISION)
                        .limit(1);
        while (true) {
            var found = database.getAll(KeyRange.prefix(name + "/"), before);
            if (found.entry().isEmpty()) {
                return ownRevision(database, key) == token;
            }
            var predecessor = found.entry().get().key();
            if (!awaitDelete(database, predecessor, found.revision() + 1, deadline)) {
                return false;
            }
        }
    }

    /// Waits until `key` is deleted, and returns false if `deadline` comes first. Also returns true
    /// if the history has been compacted; the caller then reads again.
    private static boolean awaitDelete(Database database, Bytes key, long from, long deadline)
            throws InterruptedException {
        var options = WatchOptions.DEFAULT.startingAt(from).withoutPuts();
        try (var watch = database.watch(KeyRange.key(key), options)) {
            return watch.next(Duration.ofNanos(deadline - System.nanoTime())).isPresent();
        } catch (CompactedException ignored) {
            return true;
        }
    }

    private static void release(Database database, String key, long token)
            throws InterruptedException {
        var unused =
                database.transaction(
                        Transaction.when(Compare.createRevision(key).equalTo(token))
                                .then(Operation.delete(key)));
    }
}
