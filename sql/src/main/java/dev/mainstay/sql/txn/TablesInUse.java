package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The table locks of one transaction, and how its snapshots follow them. One thread.
///
/// A statement sees the catalog of its snapshot, which is older than its locks. So after it has
/// locked a table it must make sure that the table is still the one that it has planned for. From
/// then on the lock keeps out all DDL that matters to it.
public final class TablesInUse {
    private final Transaction transaction;
    private final ReplicatedStore replica;
    private final OwnedLocks locks;
    private final ReadSet reliance;

    /// Tables that are locked and were found unchanged, with the set of modes.
    private final Map<Integer, Integer> checked = new HashMap<>();

    /// The tables of statements that have not written all yet, and which statements.
    private final Map<Object, Set<Integer>> running = new HashMap<>();

    /// Whether a lock was granted after the present snapshot was taken.
    private boolean isLockNewer;

    /// The command that took the present snapshot.
    private int snapshotCommand = -1;

    private boolean locksReads;

    TablesInUse(Transaction transaction, ReplicatedStore replica, ReadSet reliance) {
        this.transaction = transaction;
        this.replica = replica;
        this.locks = transaction.locks;
        this.reliance = reliance;
    }

    boolean lock(int relation, byte[] descriptor, int mode, Wait wait) {
        var request = LockRequest.ofTable(relation, mode);
        if (locks.holds(request)) {
            return true;
        }
        transaction.checkCancelled();
        if (!locks.take(request, wait)) {
            return false;
        }
        isLockNewer = true;
        if (mode >= TableLockMode.SHARE && !replica.allows(Feature.FENCED_LOCKS)) {
            renew(descriptor);
        }
        return true;
    }

    /// See [DescriptorRenewals]. The new revision is no change that this transaction fails for.
    private void renew(byte[] descriptor) {
        long before = ReadSet.revision(replica.record(descriptor));
        locks.renew(transaction.number.get(), descriptor);
        replica.open(Recency.STRICT).close();
        reliance.renew(Key.wrap(descriptor), before, ReadSet.revision(replica.record(descriptor)));
    }

    /// Whether reading takes table locks from now on. A standby's session takes none.
    public void setLocksReads(boolean locksReads) {
        this.locksReads = locksReads;
    }

    /// Takes ACCESS SHARE on a table that a statement will read. False if DDL has changed the table
    /// since the snapshot, which keeps the table as it was.
    public boolean lockForReading(int relation, byte[] descriptor) {
        if (!locksReads || locks.holds(LockRequest.ofTable(relation, TableLockMode.ACCESS_SHARE))) {
            return true;
        }
        var _ = lock(relation, descriptor, TableLockMode.ACCESS_SHARE, Wait.BLOCK);
        // With READ COMMITTED the caller renews its snapshot anyway.
        return transaction.isolation() == Isolation.READ_COMMITTED || isCurrent(descriptor);
    }

    /// A scan begins. A SERIALIZABLE commit then relies on the table's descriptor too, since DDL
    /// may give the rows other keys than those that it has read.
    public void beginScan(int relation, byte[] descriptor) {
        if (locks.modes(LockRequest.ofTable(relation, 0).key()) == 0) {
            var _ = lockForReading(relation, descriptor);
        }
        if (transaction.isolation() == Isolation.SERIALIZABLE) {
            // This read makes the commit rely on the key.
            var _ = transaction.get(descriptor);
        }
    }

    /// Locks a table whose newest rows a statement locks or writes. False if DDL has changed the
    /// table since the snapshot.
    public boolean use(int relation, byte[] descriptor, int mode) {
        if ((checked.getOrDefault(relation, 0) & 1 << mode) != 0) {
            return true;
        }
        var _ = lock(relation, descriptor, mode, Wait.BLOCK);
        if (!isCurrent(descriptor)) {

            return false;
        }
        checked.merge(relation, 1 << mode, (a, b) -> a | b);
        return true;
    }

    private boolean isCurrent(byte[] descriptor) {
        if (!isBehind() || transaction.hasWritten(descriptor)) {
            return true;
        }
        var seen = transaction.getCommitted(descriptor);
        return (seen == null ? 0 : seen.revision()) == ReadSet.revision(replica.record(descriptor));
    }

    /// Whether the transaction has written or deleted a catalog object.
    public boolean hasWritten(byte[] key) {
        return transaction.hasWritten(key);
    }

    /// A statement has just taken a snapshot.
    void noteSnapshot() {
        isLockNewer = false;
        snapshotCommand = transaction.lastCommand();
    }

    /// With READ COMMITTED, replaces the snapshot of the present statement if it may lack what the
    /// earlier holders of its table locks have committed. False if the snapshot stays.
    public boolean renewView() {
        boolean isRenewed =
                isLockNewer && transaction.isolation() == Isolation.READ_COMMITTED && isBehind();
        isLockNewer = false;
        if (isRenewed) {
            transaction.views().begin(replica.open(), transaction.seenCommand());
        }
        return isRenewed;
    }

    /// Whether this node has applied anything since the present snapshot.
    private boolean isBehind() {
        return replica.lsn() > transaction.views().seen().view().position().lsn();
    }

    /// The transaction has only looked at the catalog so far. Its next statement takes the snapshot
    /// that REPEATABLE READ and SERIALIZABLE keep.
    public void deferSnapshot() {
        transaction.views().makeProvisional();
    }

    /// Whether the present statement may begin again with a newer snapshot: with READ COMMITTED, or
    /// if no earlier statement has used the snapshot.
    public boolean isSnapshotReplaceable() {
        return transaction.isolation() == Isolation.READ_COMMITTED
                || snapshotCommand == transaction.lastCommand();
    }

    /// Some locks were given back.
    void forgetChecks() {
        checked.clear();
    }

    /// Until [#endWriting] the statement relies on the table as it is, also against its own code.
    public void beginWriting(Object statement, int relation) {
        running.computeIfAbsent(statement, _ -> new HashSet<>()).add(relation);
    }

    public void endWriting(Object statement) {
        running.remove(statement);
    }

    public boolean isBeingWritten(int relation) {
        return running.values().stream().anyMatch(tables -> tables.contains(relation));
    }
}
