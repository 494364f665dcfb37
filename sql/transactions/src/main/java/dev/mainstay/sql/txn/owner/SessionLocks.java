package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A session's process id, database and advisory locks. Every commit of the session depends on
/// these locks as well as on its own. Used by the session's thread, unless a method says otherwise.
public final class SessionLocks {
    /// How long an unlock waits for a commit of the session that the log has not decided yet.
    private static final long PATIENCE_SECONDS = 2;

    private static final Duration POLL = Duration.ofMillis(20);

    private final int processId;
    public final int database;

    /// The locks in the leader's lock table. `onNode` has those in this node's table
    /// (`ha.advisory_lock_scope = node`).
    public final OwnedLocks inCluster;

    private final OwnedLocks onNode;

    /// The table lock of a statement that runs as several transactions. It only keeps other DDL
    /// away, and no commit depends on it.
    public final OwnedLocks tables;

    public final LoadedKeys loadedKeys;

    /// Held while the locks change, since a delayed unlock runs on another thread.
    private final ReentrantLock use = new ReentrantLock();

    /// The modes to keep of the locks whose release waits for `commits`. Guarded by `use`.
    private final Map<Key, Integer> unlocking = new HashMap<>();

    /// Completes when the log has decided all commits that the session did not wait for.
    private CompletableFuture<?> commits = CompletableFuture.completedFuture(true);

    private long deadlockMillis = LockOwner.DEFAULT_DEADLOCK_MILLIS;

    /// When the last transaction with locks first asked for one, if it has lost them; else null.
    private @Nullable Long lostSince;

    /// The name of an advisory lock: one 64-bit number, or a pair of 32-bit numbers.
    public record Name(long number, boolean isPair) {
        private Key key(int database) {
            var key = ByteBuffer.allocate(LockRequest.ADVISORY_BYTES).put(LockRequest.ADVISORY);
            return DatabaseKeys.suffixed(
                    database, key.put((byte) (isPair ? 2 : 1)).putLong(number).array());
        }

        public static Name of(LockStatus advisory) {
            var key = ByteBuffer.wrap(advisory.request().key().bytes());
            return new Name(key.getLong(2), key.get(1) == 2);
        }
    }

    /// The modes of one lock that the session still wants.
    public record Kept(boolean isShared, boolean isExclusive) {
        private int modes() {
            return (isShared ? 1 << mode(true) : 0) | (isExclusive ? 1 << mode(false) : 0);
        }
    }

    public SessionLocks(LocalLockOwners owners, int processId, int database) {
        this.database = database;
        this.processId = processId;
        loadedKeys = owners.loadedKeys;
        inCluster = new OwnedLocks(owners, processId, false, this::deadlockMillis);
        onNode = new OwnedLocks(owners, processId, true, this::deadlockMillis);
        tables = new OwnedLocks(owners, processId, false, this::deadlockMillis);
    }

    /// Sets `deadlock_timeout` for the later waits of the session and of its transactions.
    public void setDeadlockTimeout(long millis) {
        deadlockMillis = millis;
    }

    public long deadlockMillis() {
        return deadlockMillis;
    }

    /// Returns the locks of a new transaction. After a loss of locks, the client's retry keeps the
    /// lost transaction's place among the waiters for a row, and does not queue a second time.
    public OwnedLocks beginTransaction(LocalLockOwners owners) {
        var locks = new OwnedLocks(owners, processId, false, this::deadlockMillis);
        locks.keeper.retriedSince = lostSince;
        return locks;
    }

    /// Releases the locks of [#beginTransaction].
    public void endTransaction(OwnedLocks locks) {
        if (locks.keeper.firstAsked != null) {
            lostSince = locks.hasLost() ? locks.keeper.firstAsked : null;
            locks.keeper.firstAsked = null;
        }
        locks.release();
    }

    /// Releases the locks of `TablesInUse.lockForSession`.
    public void releaseTables() {
        tables.release();
    }

    public int processId() {
        return processId;
    }

    /// Returns the row lock mode that stands for an advisory lock. All builds must use the same
    /// modes, so that their locks conflict in a mixed cluster.
    private static int mode(boolean isShared) {
        return (isShared ? RowLockMode.SHARE : RowLockMode.UPDATE).mode();
    }

    public static boolean isShared(LockStatus advisory) {
        return advisory.request().mode() == mode(true);
    }

    /// Takes an advisory lock. Returns false only with [LockWait#NEVER]. A lock that the session
    /// already holds keeps its scope.
    ///
    /// @param isOnNode whether a new lock conflicts only with locks on this node
    /// @param check throws if the statement is cancelled
    public boolean take(
            Name name,
            boolean isShared,
            boolean isOnNode,
            LockWait wait,
            long millis,
            Runnable check) {
        var request = new LockRequest(name.key(database), mode(isShared));
        use.lock();
        try {
            boolean isHere = onNode.modes(request.key()) != 0;
            var owner =
                    isHere || (isOnNode && inCluster.modes(request.key()) == 0)
                            ? onNode
                            : inCluster;
            owner.setTimeoutMillis(millis);
            owner.beginStatement();
            check.run();
            if (owner.holds(request)) {
                // Returning true claims that the session still holds the lock.
                owner.checkAtEnd();
            } else if (!take(owner, request, wait)) {
                return false;
            }
            unlocking.computeIfPresent(request.key(), (_, kept) -> kept | request.bit());
            return true;
        } finally {
            use.unlock();
        }
    }

    private static boolean take(OwnedLocks owner, LockRequest request, LockWait wait) {
        try {
            return owner.take(request, wait);
        } catch (RuntimeException e) {
            // The leader may have granted the lock before the request failed here.
            owner.reduce(Map.of(request.key(), owner.modes(request.key())));
            throw e;
        }
    }

    /// Releases all but the given modes of these locks. The release waits until the session's
    /// commits are decided, because the next holder must see them.
    public void keep(Map<Name, Kept> locks) {
        if (locks.isEmpty()) {
            return;
        }
        boolean isDecided = awaitCommits();
        use.lock();
        try {
            locks.forEach((name, kept) -> unlocking.put(name.key(database), kept.modes()));
        } finally {
            use.unlock();
        }
        if (isDecided) {
            unlock();
        } else {
            var _ = commits.thenRunAsync(this::unlock, Threads.virtual("sql-locks"));
        }
    }

    private void unlock() {
        use.lock();
        try {
            var kept = Map.copyOf(unlocking);
            unlocking.clear();
            reduce(onNode, kept);
            reduce(inCluster, kept);
        } finally {
            use.unlock();
        }
    }

    private static void reduce(OwnedLocks owner, Map<Key, Integer> kept) {
        var own = new HashMap<>(kept);
        own.keySet().removeIf(key -> (owner.modes(key) & ~kept.getOrDefault(key, 0)) == 0);
        if (!owner.hasLost() && owner.size() == own.size() && allZero(own)) {
            owner.release();
        } else {
            owner.reduce(own);
        }
    }

    private static boolean allZero(Map<Key, Integer> kept) {
        return kept.values().stream().allMatch(modes -> modes == 0);
    }

    private boolean awaitCommits() {
        try {
            commits.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException _) {
            return false;
        }
    }

    /// Registers a commit that the session does not wait for. The caller completes the returned
    /// future once the log has decided the commit.
    public CompletableFuture<Boolean> beginCommit() {
        var decided = new CompletableFuture<Boolean>();
        commits = commits.isDone() ? decided : CompletableFuture.allOf(commits, decided);
        return decided;
    }

    /// Throws 40001 if advisory locks were forfeited. Waits for a leader if they are in doubt.
    public void checkKept() {
        inCluster.beginStatement();
        inCluster.checkAtEnd();
    }

    /// Whether another session may have had one of the advisory locks. Any thread.
    public boolean hasLost() {
        return inCluster.hasLost();
    }

    /// Whether a later leader may have taken this node for dead, and granted its advisory locks.
    boolean isInDoubt() {
        var owner = inCluster.keeper.advisoryOwner();
        return owner != null && owner.tenure().lease() == null && !owner.lease().isRecent();
    }

    /// Waits until the advisory locks are certainly held or lost. The node's timer decides that, by
    /// a renewal or a reclaim, and else the lease ends.
    public void awaitCertainty() {
        if (isInDoubt()) {
            var _ =
                    Deadline.in(LockLease.HOLD)
                            .awaitUninterruptibly(POLL, () -> !isInDoubt() || hasLost());
        }
    }

    /// Clears an earlier loss of locks. Call it once the session has released all its advisory
    /// locks.
    public void forgetLoss() {
        if (inCluster.hasLost()) {
            inCluster.release();
        }
    }

    /// Ends the wait for an advisory lock. Any thread.
    public void cancel() {
        inCluster.cancel();
        onNode.cancel();
        tables.cancel();
    }

    /// Returns the session-level lock that the session waits for, or null. Any thread.
    public @Nullable LockStatus awaited() {
        var awaited = inCluster.awaited();
        awaited = awaited != null ? awaited : tables.awaited();
        return awaited != null ? awaited : onNode.awaited();
    }

    /// Releases all locks as soon as the session's commits are decided.
    public void close() {
        Runnable release =
                () -> {
                    use.lock();
                    try {
                        inCluster.release();
                        onNode.release();
                    } finally {
                        use.unlock();
                    }
                };
        if (commits.isDone()) {
            release.run();
        } else {
            var _ = commits.thenRunAsync(release, Threads.virtual("sql-locks"));
        }
    }
}
