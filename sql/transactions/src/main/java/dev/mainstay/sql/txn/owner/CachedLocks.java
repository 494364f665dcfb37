package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.ConvoyFreeLock;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/// The weak table locks that other nodes cache for their transactions, as the leader knows them.
/// They correspond to PostgreSQL's fast-path locks. Thread-safe.
///
/// The invariant: no request in the lock table waits for a cache. A strong request first stops new
/// grants that conflict with it, and recalls the existing ones. The node then names the
/// transactions that use the lock, and these become ordinary holders. So the queue order, the
/// search for deadlocks and the views of locks see only transactions.
public final class CachedLocks {
    /// How long a node may take to answer a recall, before that counts as a wait for the lock.
    private static final Duration ANSWER = Duration.ofSeconds(1);

    /// How often a wait for an answer checks whether it was cancelled.
    private static final long CHECK_MILLIS = 10;

    /// The most time that one such wait counts for, so that a pause of this process fails nobody.
    private static final long CHECK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    /// Guards the fields below and those of the caches. Taken before the lock table's monitor.
    private final ReentrantLock monitor = new ConvoyFreeLock();

    private final Condition returned = monitor.newCondition();
    private final List<Cache> caches = new ArrayList<>();

    /// The strong requests that have begun, and are neither granted nor given up.
    private final List<StrongRequest> strong = new ArrayList<>();

    /// @param isQueued whether the request waits in the lock table
    private record StrongRequest(LockRequest request, BooleanSupplier isQueued) {

        /// A wait for holders notes them before it queues, and ignores later ones.
        boolean forbids(LockRequest weak) {
            return request.conflictsWith(weak.key(), weak.bit())
                    && !(request.isWaitForHolders() && isQueued.getAsBoolean());
        }
    }

    /// The locks of one node in one term. One thread calls its methods, in the order of the node's
    /// messages.
    public final class Cache {
        private final LeaderLockOwner owner;
        private final Consumer<Key> recall;
        private final Map<Key, Integer> granted = new HashMap<>();
        private final Set<Key> recalled = new HashSet<>();

        private Cache(LeaderLockOwner owner, Consumer<Key> recall) {
            this.owner = owner;
            this.recall = recall;
        }

        /// Returns the owner that holds the cached locks in the lock table.
        public LeaderLockOwner owner() {
            return owner;
        }

        /// Lets the node cache a weak lock. Returns false if the lock is not free or is wanted.
        public boolean grant(LockRequest request) {
            monitor.lock();
            try {
                boolean isGranted =
                        strong.stream().noneMatch(one -> one.forbids(request))
                                && owner.takeNow(request);
                if (isGranted) {
                    granted.merge(request.key(), request.bit(), (a, b) -> a | b);
                }
                return isGranted;
            } finally {
                monitor.unlock();
            }
        }

        /// Ends the node's locks on a table. Each transaction that uses them must first get its
        /// own, by [LeaderLockOwner#inherit], and the leader must have applied what the node has
        /// committed.
        public void takeBack(Key table) {
            owner.reduceApplied(Map.of(table, 0));
            change(() -> {
                granted.remove(table);
                recalled.remove(table);
            });
        }

        /// Forgets the cache, once its owner is revoked.
        public void close() {
            change(() -> caches.remove(this));
        }

        private void recall(Key table) {
            assert monitor.isHeldByCurrentThread() && granted.containsKey(table)
                    : table + " is recalled from a node that may have returned it";
            if (recalled.add(table)) {
                recall.accept(table);
            }
        }
    }

    /// @param recall asks the node to return a table's locks, and must not block
    Cache open(LeaderLockOwner owner, Consumer<Key> recall) {
        var cache = new Cache(owner, recall);
        change(() -> caches.add(cache));
        return cache;
    }

    /// Runs a strong request once no cache conflicts with it. If a node does not answer, the
    /// request ends as if the node held the lock.
    ///
    /// @param check throws if the request is cancelled or its term is over
    /// @param acquire takes the lock in the lock table, with the timeout that is left
    boolean take(
            LockRequest request,
            LeaderLockOwner owner,
            boolean isWaiting,
            long timeoutNanos,
            Runnable check,
            LongPredicate acquire) {
        assert request.isStrong() : request + " conflicts with no cached lock";
        long waited = 0;
        long limit =
                isWaiting && timeoutNanos == 0
                        ? Long.MAX_VALUE
                        : Math.max(ANSWER.toNanos(), isWaiting ? timeoutNanos : 0);
        long term = owner.tenure().term();
        var pending = new StrongRequest(request, () -> owner.awaited() != null);
        change(() -> strong.add(pending));
        try {
            for (long began = System.nanoTime();
                    !awaitReturn(() -> recallConflicting(request, term));
                    began = System.nanoTime()) {
                check.run();
                waited += Math.min(System.nanoTime() - began, CHECK_NANOS_MAX);
                if (waited > limit) {
                    if (isWaiting) {
                        throw LockTable.timedOut();
                    }
                    return false;
                }
            }
            long left = Math.max(1, timeoutNanos - waited);
            return acquire.test(timeoutNanos == 0 ? 0 : left);
        } finally {
            change(() -> strong.remove(pending));
        }
    }

    /// Returns whether no cache has a lock that conflicts with a request.
    private boolean recallConflicting(LockRequest request, long term) {
        boolean isFree = true;
        for (var cache : cachesOf(term)) {
            for (var lock : cache.granted.entrySet()) {
                if (request.conflictsWith(lock.getKey(), lock.getValue())) {
                    cache.recall(lock.getKey());
                    isFree = false;
                }
            }
        }
        return isFree;
    }

    /// Recalls all locks, so that the lock table shows who uses them. Gives up on a node that does
    /// not answer.
    void recallAll(long term) {
        change(() ->
                cachesOf(term).forEach(cache -> cache.granted.keySet().forEach(cache::recall)));
        var end = Deadline.in(ANSWER);
        boolean isDone = false;
        while (!isDone && !end.hasPassed()) {
            isDone =
                    awaitReturn(() ->
                            cachesOf(term).stream().allMatch(cache -> cache.recalled.isEmpty()));
        }
    }

    private List<Cache> cachesOf(long term) {
        return caches.stream().filter(cache -> cache.owner.tenure().term() == term).toList();
    }

    /// Waits briefly until returned locks make a condition true, and returns whether it is.
    private boolean awaitReturn(BooleanSupplier condition) {
        monitor.lock();
        try {
            long left = TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS);
            while (!condition.getAsBoolean()) {
                if (left <= 0) {
                    return false;
                }
                left = returned.awaitNanos(left);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw LockTable.cancelled();
        } finally {
            monitor.unlock();
        }
    }

    private void change(Runnable work) {
        monitor.lock();
        try {
            work.run();
            returned.signalAll();
        } finally {
            monitor.unlock();
        }
    }
}
