package dev.mainstay.server.sql.remote;

import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.sql.txn.lock.LockOwner.Tenure;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.QueuedCommit;
import dev.mainstay.sql.txn.owner.LeaderLockOwner;
import dev.mainstay.sql.txn.owner.LeaderLocks;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Represents a transaction of another node in this leader's lock table. The real owner is created
/// by the first request that needs it.
final class ProxyLockOwner {

    private final LeaderLocks locks;
    private final Object stream;

    /// Held during a request, so that [#end] can wait until none is running.
    private final ReentrantLock use = new ReentrantLock();

    /// Volatile, like the next two: a cancel comes from another thread than the requests.
    private volatile @Nullable LeaderLockOwner owner;

    private volatile boolean isCancelled;
    private volatile boolean isOver;

    /// Volatile, like the next field: a request that may wait runs on another thread.
    private volatile long deadlockMillis = LockOwner.DEFAULT_DEADLOCK_MILLIS;

    private volatile @Nullable Long firstAskedNanos;

    /// Guarded by `this`, like the next field.
    private long term;

    private int session;

    /// Completes when the latest request of [#inTurn] has ended. Belongs to the stream's thread.
    private CompletableFuture<Boolean> lastQueued = CompletableFuture.completedFuture(true);

    /// The ids under which the owner may commit without further notice. Guarded by `this`.
    private final List<TxnId> commitIds = new ArrayList<>(1);

    /// Ends the wait for the owner's commit. Volatile: the release may come from another thread.
    private volatile Runnable stopWatching = () -> {};

    /// @param stream see [LeaderLockOwner#setStream]
    ProxyLockOwner(LeaderLocks locks, Object stream) {
        this.stream = stream;
        this.locks = locks;
    }

    @Nullable LeaderLockOwner owner() {
        return owner;
    }

    synchronized void describe(long believedTerm, int processId) {
        term = believedTerm;
        session = processId;
    }

    /// Guards an id, at the latest with the next request for a lock.
    synchronized void expectCommit(TxnId id) {
        commitIds.add(id);
    }

    /// Notes how to end the wait for the owner's commit, and ends an earlier wait.
    void setCommitWatch(Runnable stop) {
        stopWatching.run();
        stopWatching = stop;
    }

    /// Takes over modes of a table from the node's cache, even while a request waits.
    void inherit(LeaderLockOwner cache, Key table, int modes) {
        create(() -> cache.newSibling(session)).inherit(table, modes);
    }

    void setTimes(long deadlockMillis, long waitedNanos) {
        this.deadlockMillis = deadlockMillis;
        firstAskedNanos = waitedNanos == 0 ? null : System.nanoTime() - waitedNanos;
    }

    private synchronized LeaderLockOwner open() {
        if (isOver) {
            throw new LostException();
        }
        var current = create(() -> locks.openForeign(term, session));
        commitIds.forEach(current::commitUnder);
        commitIds.clear();
        return current;
    }

    private synchronized LeaderLockOwner create(Supplier<LeaderLockOwner> creation) {
        var current = owner;
        if (current == null) {
            current = creation.get();
            current.setStream(stream);
            owner = current;
            if (isCancelled) {
                current.cancel();
            }
        }
        return current;
    }

    /// Throws [LostException] unless this node leads in the owner's term.
    void checkOpen() {
        if (open().isLost()) {
            throw new LostException();
        }
    }

    /// Takes a lock without waiting. Returns false if it is not free, or an earlier request has not
    /// ended.
    boolean takeNow(LockRequest request) {
        if (!lastQueued.isDone() || !use.tryLock()) {
            return false;
        }
        try {
            return open().takeNow(request);
        } finally {
            use.unlock();
        }
    }

    /// Returns a request that first waits for the end of all earlier ones. The caller must run it.
    /// A statement that got its rows out of order would deadlock with others that keep the order.
    Supplier<byte[]> inTurn(Supplier<byte[]> request) {
        var earlier = lastQueued;
        var own = new CompletableFuture<Boolean>();
        lastQueued = own;
        return () -> {
            try {
                var _ = earlier.join();
                return request.get();
            } finally {
                own.complete(true);
            }
        };
    }

    /// Runs a request for a lock, which may wait.
    <T extends @Nullable Object> T request(Function<LockOwner, T> taking) {
        use.lock();
        try {
            var current = open();
            current.setDeadlockTimeout(deadlockMillis);
            current.setFirstAsked(firstAskedNanos);
            return taking.apply(current);
        } finally {
            use.unlock();
        }
    }

    long guard(long id) {
        use.lock();
        try {
            return open().guard(id);
        } finally {
            use.unlock();
        }
    }

    void commitUnder(TxnId id) {
        open().commitUnder(id);
    }

    boolean reclaim(Tenure former, Map<Key, Integer> held) {
        return open().reclaim(former, held);
    }

    /// This node must have applied what the owner has committed under the modes that it gives up.
    void reduce(Map<Key, Integer> kept) {
        var current = owner;
        if (current != null) {
            current.reduceApplied(kept);
        }
    }

    void releaseEarly(QueuedCommit commit) {
        var current = owner;
        if (current != null) {
            current.releaseEarly(commit);
        }
    }

    void detach() {
        var current = owner;
        if (current != null) {
            current.detach();
        }
    }

    void cancel() {
        isCancelled = true;
        var current = owner;
        if (current != null) {
            current.cancel();
        }
    }

    void resume() {
        isCancelled = false;
        var current = owner;
        if (current != null) {
            current.resume();
        }
    }

    /// This node must have applied what the owner has committed.
    void release() {
        synchronized (this) {
            // An abandoned request may be about to create the owner.
            isOver = true;
        }
        stopWatching.run();
        var current = owner;
        if (current != null) {
            current.releaseApplied();
        }
    }

    /// Refuses further requests, waits for the running one, and returns the owner. Call [#cancel]
    /// first.
    @Nullable LeaderLockOwner end() {
        assert isCancelled : "a revocation would wait for as long as the owner waits";
        isOver = true;
        stopWatching.run();
        use.lock();
        try {
            return owner;
        } finally {
            use.unlock();
        }
    }
}
