package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.RowPosition;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;

/// The registry of this node's transactions and sessions that hold locks, on whichever node leads.
/// It reclaims their locks from a new leader, even while they wait for their clients. Thread-safe.
public final class LocalLockOwners {
    private static final Duration POLL = Duration.ofMillis(5);

    /// The heap bytes of one owner's row locks at which they spill.
    final long heapLimit;

    final TempDirectory temp;

    public final LoadedKeys loadedKeys = new LoadedKeys();

    final ReplicatedStore store;
    private final LeaderLocks locks;
    private final Set<LockKeeper> all = ConcurrentHashMap.newKeySet();

    /// The newest term whose leader has asked for this node's locks. That leader relies on the
    /// answer, so later grants of earlier leaders do not count.
    private final AtomicLong lowestTerm = new AtomicLong();

    public LocalLockOwners(
            ReplicatedStore store,
            UnaryOperator<RowPosition> locator,
            TempDirectory temp,
            long heapLimit) {
        this.temp = temp;
        this.heapLimit = heapLimit;
        this.store = store;
        this.locks = new LeaderLocks(store, locator, this, temp, heapLimit);
    }

    /// See `LockPeers.noteLeases`.
    public void noteLeases(String member, long term) {
        store.lockPeers().noteLeases(member, term);
    }

    public LeaderLocks locks() {
        return locks;
    }

    /// Creates an owner in the leader's lock table. Waits for a leader, and fails with 57P03 if
    /// there is none.
    LockOwner open(int session, boolean isOnNode) {
        if (isOnNode) {
            return locks.openOnNode(session);
        }
        long term = store.term();
        return term == 0 ? store.openRemoteOwner(session) : locks.open(term, session);
    }

    /// Returns whether the log has accepted a commit. Fails with 57P03 if there is no leader.
    boolean hasCommitted(TxnId id) {
        store.open(Recency.STRICT).close();
        return store.status(id) == TransactionStatus.COMMITTED;
    }

    void add(LockKeeper owner) {
        all.add(owner);
    }

    void remove(LockKeeper owner) {
        all.remove(owner);
    }

    /// Starts reclaiming locks in the background if the leader has changed. Must be called often;
    /// never blocks.
    public void followLeader() {
        locks.followTerm();
        all.forEach(LockKeeper::followLeader);
        store.lockPeers().reportLeases(this::hasLeftTermsBefore);
    }

    boolean acceptsGrantsOf(long term) {
        return term == LockTable.EVERY_TERM || term >= lowestTerm.get();
    }

    /// Reclaims all locks at the request of the leader of `term`. Returns false if there are locks,
    /// and this node does not learn of that leader in time.
    public boolean reclaimFrom(long term, LongPredicate awaitLeader) {
        lowestTerm.accumulateAndGet(term, Math::max);
        if (!all.isEmpty() && !awaitLeader.test(term)) {
            return false;
        }
        reclaimAll();
        return true;
    }

    /// Returns true if no session here relies on an advisory lock of an earlier term, or ever will.
    public boolean hasLeftTermsBefore(long term) {
        lowestTerm.accumulateAndGet(term, Math::max);
        return all.stream().noneMatch(owner -> owner.reliesOnTermBefore(term));
    }

    /// Returns when every owner has reclaimed its locks from the current leader, or has failed to.
    /// Spilled locks need only be reserved.
    public void reclaimAll() {
        var threads = new HashMap<LockKeeper, Thread>();
        all.forEach(
                owner -> threads.put(owner, Threads.virtual("sql-locks").start(owner::recover)));
        try {
            for (var reclaim : threads.entrySet()) {
                boolean isDone = false;
                while (!isDone) {
                    isDone = reclaim.getValue().join(POLL) || reclaim.getKey().hasReserved();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Lists the table and advisory locks of this node's sessions, and all locks that they wait
    /// for.
    public List<LockStatus> list() {
        var shown = new ArrayList<LockStatus>();
        all.forEach(owner -> owner.listInto(shown));
        return shown;
    }

    /// Lists the same as [#list] for the sessions of other nodes. Empty unless this node leads.
    public List<LockStatus> listRemote(IntPredicate isForeign) {
        return store.term() == 0 ? List.of() : locks.list(isForeign);
    }

    /// Returns the process ids of the sessions that block a session. All of them may be on any
    /// node.
    public List<Integer> blockers(int session) {
        var here = locks.blockers(session);
        return !here.isEmpty() || store.term() != 0 ? here : store.remoteBlockers(session);
    }
}
