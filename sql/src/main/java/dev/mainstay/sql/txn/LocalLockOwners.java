package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.function.IntPredicate;

/// The transactions and sessions of this node that have locks, wherever the leader is. It reclaims
/// their locks from a new leader, also while they wait for their clients. Any thread.
public final class LocalLockOwners {
    private final ReplicatedStore replica;
    private final LeaderLocks locks;
    private final Set<OwnedLocks> all = ConcurrentHashMap.newKeySet();

    LocalLockOwners(ReplicatedStore replica) {
        this.replica = replica;
        this.locks = new LeaderLocks(replica, this::reclaimAll);
    }

    LeaderLocks locks() {
        return locks;
    }

    /// A new owner in the leader's lock table. Waits for a leader; 57P03 if there is none.
    LockOwner open(int session, boolean isOnNode) {
        if (isOnNode) {
            return locks.openOnNode(session);
        }
        long term = replica.term();
        return term == 0 ? replica.placeElsewhere(session) : locks.open(term, session);
    }

    void add(OwnedLocks owner) {
        all.add(owner);
    }

    void remove(OwnedLocks owner) {
        all.remove(owner);
    }

    /// To be called often. Never blocks.
    public void followLeader() {
        locks.followTerm();
        for (var owner : all) {
            if (owner.beginRecovery()) {
                Thread.ofVirtual().name("sql-locks").start(owner::recoverInBackground);
            }
        }
    }

    /// Returns when all owners have reclaimed their locks from the present leader, or cannot.
    public void reclaimAll() {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            all.forEach(owner -> threads.execute(owner::recover));
        }
    }

    /// The table and advisory locks of this node's sessions, and all that the sessions wait for.
    public List<LockStatus> show() {
        var shown = new ArrayList<LockStatus>();
        all.forEach(owner -> owner.show(shown));
        return shown;
    }

    /// The same of the sessions of other nodes, while this one leads.
    public List<LockStatus> showForeign(IntPredicate isForeign) {
        return replica.term() == 0 ? List.of() : locks.show(isForeign);
    }

    /// The process ids of the sessions, on any node, that a session of any node waits for.
    public List<Integer> blockers(int session) {
        var here = locks.blockers(session);
        return !here.isEmpty() || replica.term() != 0 ? here : replica.blockersElsewhere(session);
    }
}
