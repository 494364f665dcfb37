package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.txn.owner.OwnedLocks;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// The table locks of one transaction, and the checks that keep its snapshots consistent with them.
/// Not thread-safe.
///
/// A statement sees the catalog of its snapshot, which is older than its locks. So after locking a
/// table it must check that the table is still the one that it was planned for. From then on the
/// lock keeps out all DDL that matters to the statement.
public final class TablesInUse {
    private final Transaction transaction;
    private final ReplicatedStore store;
    private final OwnedLocks locks;
    private final ReadSet readSet;

    /// The tables that are locked and were found unchanged, with a bit set of the lock modes.
    private final Map<Integer, Integer> checked = new HashMap<>();

    /// For each statement that is still writing, the tables that it writes.
    private final Map<Object, Set<Integer>> running = new HashMap<>();

    /// Whether a lock was granted after the current snapshot was taken.
    private boolean isLockNewer;

    /// The command that took the current snapshot.
    private int snapshotCommand = -1;

    private boolean locksReads;

    /// How many table locks were granted so far.
    private long grants;

    /// What SERIALIZABLE has scanned, by storage number.
    private final Map<Integer, ScannedStorage> scanned = new HashMap<>(0);

    /// @param isMaintained tests whether a version of the table's descriptor has the storage
    private record ScannedStorage(int relation, Predicate<StoredValue> isMaintained) {}

    /// See [#adopted()].
    private Set<Integer> adopted = Set.of();

    private final Map<Integer, AtomicLong> inserted = new HashMap<>();

    public final NewerIndexes newerIndexes;

    /// The storage numbers that own rewrites have filled with other rows than a fixed snapshot has.
    public final Set<Integer> storagesAfterSnapshot = new HashSet<>(0);

    TablesInUse(Transaction transaction, ReplicatedStore store, ReadSet readSet) {
        this.transaction = transaction;
        this.store = store;
        this.locks = transaction.locks;
        this.readSet = readSet;
        newerIndexes = new NewerIndexes(transaction, store);
    }

    /// Takes ROW EXCLUSIVE on a table, as [#lockForRows] does.
    public boolean lockForWriting(int relation) {
        return lockForRows(relation, TableLockMode.ROW_EXCLUSIVE);
    }

    /// Locks a table whose newest rows a statement will lock or write. Returns false if DDL has
    /// changed the table since the snapshot, so that the caller must read the catalog again. A
    /// fixed snapshot adopts the table then, and later calls return true.
    public boolean lockForRows(int relation, int mode) {
        if (use(relation, mode) || adopted.contains(relation)) {
            return true;
        }
        if (transaction.isolation() != Isolation.READ_COMMITTED) {
            adopt(relation);
        }
        return false;
    }

    /// Adds a table to [#adopted()].
    public void adopt(int relation) {
        transaction.dryRun.beforeEffect();
        var more = new HashSet<>(adopted);
        more.add(relation);
        adopted = Set.copyOf(more);
    }

    /// Returns the tables that DDL has changed since a fixed snapshot, and which the transaction
    /// has altered, or whose newest rows it has locked or written.
    public Set<Integer> adopted() {
        return adopted;
    }

    /// Returns a number that grows with each table lock. While it stays the same, no DDL can have
    /// changed a locked table in a way that matters to the lock's holder.
    public long grants() {
        return grants;
    }

    /// Locks a table in a mode of [TableLockMode]. Returns false only with [LockWait#NEVER].
    public boolean lock(int relation, int mode, LockWait wait) {
        var request = request(relation, mode);
        if (locks.holds(request)) {
            return true;
        }
        transaction.checkCancelled();
        if (!new LoadLocks(transaction).lockTable(relation, request, wait)) {
            return false;
        }
        isLockNewer = true;
        grants++;

        return true;
    }

    private LockRequest request(int relation, int mode) {
        return LockRequest.ofTable(transaction.databaseOid(), relation, mode);
    }

    /// Locks a table of another database, for DROP DATABASE.
    public void lockExclusivelyIn(int database, int relation) {
        transaction.checkCancelled();
        var request = LockRequest.ofTable(database, relation, TableLockMode.ACCESS_EXCLUSIVE);
        locks.take(request, LockWait.BLOCK);
    }

    /// Locks a table beyond the end of this transaction, until `SessionLocks.releaseTables`.
    ///
    /// @param timeoutMillis 0 for no limit
    public void lockForSession(int relation, int mode, long timeoutMillis) {
        var held = transaction.session.tables;
        if (held.hasLost()) {
            held.release();
        }
        held.setTimeoutMillis(timeoutMillis);
        held.beginStatement();
        transaction.checkCancelled();
        held.take(request(relation, mode), LockWait.BLOCK);
    }

    public void releaseSessionLocks() {
        transaction.session.releaseTables();
    }

    /// Waits until the transactions that have locked a table so far have ended.
    ///
    /// @param mode [TableLockMode#AWAIT_WRITERS] or [TableLockMode#AWAIT_ALL]
    public void awaitHolders(int relation, int mode) {
        var request = request(relation, mode);
        transaction.checkCancelled();
        locks.passThrough(request.key(), () -> locks.take(request, LockWait.BLOCK));
    }

    /// Waits until the transactions that have changed rows or definitions of the database so far
    /// have ended.
    public void awaitAllWriters() {
        awaitHolders(LockRequest.ANY_TABLE, TableLockMode.AWAIT_WRITERS);
    }

    /// Sets whether reading takes table locks. A session on a standby takes none.
    public void setLocksReads(boolean locksReads) {
        this.locksReads = locksReads;
    }

    /// Takes ACCESS SHARE on a table that a statement will read. Returns false if DDL has changed
    /// the table since a fixed snapshot, which still shows the old table.
    public boolean lockForReading(int relation) {
        if (!locksReads || locks.holds(request(relation, TableLockMode.ACCESS_SHARE))) {
            return true;
        }
        var _ = lock(relation, TableLockMode.ACCESS_SHARE, LockWait.BLOCK);
        // With READ COMMITTED the caller renews its snapshot anyway.
        return transaction.isolation() == Isolation.READ_COMMITTED || isCurrent(relation);
    }

    /// Returns whether statements lock their tables: see [#setLocksReads].
    public boolean locksReads() {
        return locksReads;
    }

    /// Locks a table for a scan, unless the statement has locked it at its start.
    public void beginScan(int relation) {
        if (locks.modes(request(relation, 0).key()) == 0) {
            var _ = lockForReading(relation);
        }
    }

    /// Makes the commit fail with 40001 unless writers still maintain the storage of a table or
    /// index. Otherwise they may have changed rows outside the ranges of the read set.
    ///
    /// @param isMaintained tests the newest descriptor of the table
    public void expectStorage(int relation, int storage, Predicate<StoredValue> isMaintained) {
        if (!transaction.dryRun.isRunning()) {
            scanned.putIfAbsent(storage, new ScannedStorage(relation, isMaintained));
        }
    }

    /// Checks [#expectStorage] just before the commit, whose read set covers the time from here on.
    /// So DDL that keeps the storage, such as a new index, fails no open transaction.
    void checkScannedStorage() {
        for (var one : scanned.values()) {
            var key = transaction.descriptorKey(one.relation);
            var record = store.record(key);
            var newest = StoredValue.of(record);
            if (newest == null || !one.isMaintained.test(newest)) {
                throw ReadSet.readsChanged();
            }
            readSet.addRecord(key, record);
        }
    }

    /// Locks a relation. Returns false if DDL has changed it since the snapshot.
    public boolean use(int relation, int mode) {
        if ((checked.getOrDefault(relation, 0) & 1 << mode) != 0) {
            return true;
        }
        var _ = lock(relation, mode, LockWait.BLOCK);
        if (!isCurrent(relation)) {
            return false;
        }
        if (!transaction.dryRun.isRunning()) {
            checked.merge(relation, 1 << mode, (a, b) -> a | b);
        }
        return true;
    }

    /// Returns whether no other transaction has changed a relation since the snapshot.
    private boolean isCurrent(int relation) {
        var descriptor = transaction.descriptorKey(relation);
        if (!isBehind() || transaction.hasWritten(descriptor)) {
            return true;
        }
        var seen = transaction.getCommitted(descriptor);
        return (seen == null ? 0 : seen.revision()) == ReadSet.revision(store.record(descriptor));
    }

    /// Whether the transaction has written or deleted a catalog object.
    public boolean hasWritten(byte[] key) {
        return transaction.hasWritten(key);
    }

    /// Records that a statement has just taken a snapshot.
    void noteSnapshot() {
        isLockNewer = false;
        snapshotCommand = transaction.lastCommand();
    }

    /// Under READ COMMITTED, replaces the current statement's snapshot if it may lack commits of
    /// earlier holders of its table locks. Returns whether it did.
    public boolean renewView() {
        boolean isRenewed = isLockNewer && isBehind() && replaceView();
        isLockNewer = false;
        return isRenewed;
    }

    /// Under READ COMMITTED, gives the current statement a new snapshot. Returns whether it did.
    public boolean replaceView() {
        boolean isReplaced = transaction.isolation() == Isolation.READ_COMMITTED;
        if (isReplaced) {
            transaction.renewSnapshot();
        }
        return isReplaced;
    }

    /// Whether this node has applied anything since the current snapshot.
    private boolean isBehind() {
        return store.lsn() > transaction.snapshots().current().view().position().lsn();
    }

    /// Lets the next statement take the snapshot that REPEATABLE READ and SERIALIZABLE keep. For a
    /// transaction that has only read the catalog so far.
    public void deferSnapshot() {
        transaction.snapshots().makeProvisional();
    }

    /// Whether the current statement may restart with a newer snapshot: under READ COMMITTED, or if
    /// no earlier statement has used the snapshot.
    public boolean isSnapshotReplaceable() {
        return transaction.isolation() == Isolation.READ_COMMITTED
                || snapshotCommand == transaction.lastCommand();
    }

    /// Forgets which tables were checked, because of released locks or an imported snapshot.
    void forgetChecks() {
        if (!transaction.dryRun.isRunning()) {
            checked.clear();
        }
    }

    /// Records that a statement writes a table. Until [#endWriting], not even the statement's own
    /// triggers and functions may alter the table.
    public void beginWriting(Object statement, int relation) {
        running.computeIfAbsent(statement, _ -> new HashSet<>()).add(relation);
    }

    /// Returns the counter of the rows that this transaction has inserted under a storage number.
    /// The planner needs it, because the store's sizes lack these rows.
    public AtomicLong insertedRows(int storage) {
        return transaction.dryRun.isRunning()
                ? new AtomicLong()
                : inserted.computeIfAbsent(storage, _ -> new AtomicLong());
    }

    public void endWriting(Object statement) {
        running.remove(statement);
    }

    public boolean isBeingWritten(int relation) {
        return running.values().stream().anyMatch(tables -> tables.contains(relation));
    }
}
