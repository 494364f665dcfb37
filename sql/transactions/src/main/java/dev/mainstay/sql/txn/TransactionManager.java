package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.BoundedCache;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.txn.owner.LeaderLocks;
import dev.mainstay.sql.txn.owner.LocalLockOwners;
import dev.mainstay.sql.txn.owner.SessionLocks;
import dev.mainstay.sql.txn.store.InternalCommits;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReservationLock;
import dev.mainstay.sql.txn.store.SessionAsyncCommits;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Begins and ends the transactions of one node, on top of a [ReplicatedStore]. Also owns what
/// these transactions share: locks, exported snapshots and counters. Thread-safe.
public final class TransactionManager {

    /// The heap bytes at which the write buffer sends rows of [PrivateRanges] ahead, and spills.
    /// The transaction's other collections get a fraction each.
    static final long HEAP_BYTES = Thresholds.of(8 << 20, 600);

    private static final long BLOCK_MAX = 1_024;
    private static final long MOVES_PAUSE_NANOS = 30_000_000_000L;

    private final ReplicatedStore store;
    private final TempDirectory temp;
    private final long heapLimit;
    private final LeaderLocks locks;
    private final LocalLockOwners owners;
    private final IdempotencyKeys keys;
    private final CommitReceipts receipts;
    private final LeaderSnapshots leaderSnapshots;

    private final LocalTransactionIds ids = new LocalTransactionIds();
    private final AsyncCommits asyncCommits;
    private final EarlyLockRelease earlyRelease;
    private final ExportedSnapshots exported = new ExportedSnapshots();

    /// For each counter in use, the unused rest of the block reserved through the log. The counters
    /// of dropped tables are evicted in time. Guarded by `blocksLock`.
    private final BoundedCache<Key, Block> blocks = new BoundedCache<>(8 << 20);

    private final ReservationLock blocksLock;

    private final MoveCleanup moves;

    private record Block(long next, long end, long size) {
        /// The size of a block and its key.
        static final int BYTES = 96;
    }

    public TransactionManager(ReplicatedStore store, TempDirectory temp) {
        this(store, temp, HEAP_BYTES);
    }

    /// @param heapLimit see [#HEAP_BYTES]
    TransactionManager(ReplicatedStore store, TempDirectory temp, long heapLimit) {
        this.temp = temp;
        this.heapLimit = heapLimit;
        this.store = store;
        blocksLock = new ReservationLock(store);
        owners =
                new LocalLockOwners(store, row -> RowMoves.locate(store, row), temp, heapLimit / 4);
        locks = owners.locks();
        moves = new MoveCleanup(store, MOVES_PAUSE_NANOS);
        keys = new IdempotencyKeys(store);
        receipts = new CommitReceipts(store);
        leaderSnapshots = new LeaderSnapshots(store);
        asyncCommits = new AsyncCommits(store, ids);
        earlyRelease = new EarlyLockRelease(store);
    }

    public TempDirectory tempDirectory() {
        return temp;
    }

    public ReplicatedStore store() {
        return store;
    }

    /// Begins an internal transaction, which belongs to no session. It sees the catalog of the
    /// first database.
    ///
    /// @param lockTimeoutMillis 0 for no limit
    public Transaction begin(Isolation isolation, boolean isReadOnly, long lockTimeoutMillis) {
        return begin(isolation, isReadOnly, lockTimeoutMillis, newSession(0, DatabaseKeys.FIRST));
    }

    public Transaction begin(
            Isolation isolation, boolean isReadOnly, long lockTimeoutMillis, SessionLocks session) {
        var transaction =
                new Transaction(
                        store, ids, owners, session, isolation, isReadOnly, temp, heapLimit);
        transaction.locks().setTimeoutMillis(lockTimeoutMillis);
        return transaction;
    }

    /// Begins an internal transaction in the first database, without a lock timeout.
    public InternalTransaction beginInternal() {
        return beginInternal(DatabaseKeys.FIRST, 0);
    }

    /// Begins an internal transaction, and its first statement on what this node has applied.
    ///
    /// @param lockTimeoutMillis 0 for no limit
    public InternalTransaction beginInternal(int database, long lockTimeoutMillis) {
        var transaction =
                begin(Isolation.READ_COMMITTED, false, lockTimeoutMillis, newSession(0, database));
        transaction.beginStatement(false);
        return new InternalTransaction(this, transaction);
    }

    /// Creates the lock state of a new session, which must close it when it ends.
    public SessionLocks newSession(int processId, int databaseOid) {
        return new SessionLocks(owners, processId, databaseOid);
    }

    /// Returns the locks that this node grants while it leads.
    public LeaderLocks locks() {
        return locks;
    }

    /// Deletes a batch of what failed transactions and dropped tables left behind. Returns false
    /// when nothing is left. Called on the leader, by one thread at a time.
    public boolean deleteGarbage() {
        long term = store.term();
        if (!locks.awaitServing()) {
            // The leader does not know yet which loads are running on other nodes.
            return false;
        }
        try (var internal = beginInternal()) {
            var transaction = internal.transaction();
            LongPredicate isOver = id -> !ids.isOpen(id) && locks.isAbsentElsewhere(id, term);
            if (!locks.awaitsLateLoads()) {
                DeadRanges.abandon(transaction, isOver);
                RunningTransactions.abandon(transaction, isOver);
            }
            boolean hasMoreMoves = moves.deleteBatch(transaction);
            internal.commit();
            boolean hasMoreKeys = keys.forgetOld();
            receipts.forgetOld(store.clusterMicros());
            return DeadRanges.deleteBatch(store) || hasMoreMoves || hasMoreKeys;
        }
    }

    /// Sets how [#deleteGarbage] learns the age of the oldest snapshot of READ COMMITTED in the
    /// cluster, which is 0 if there is none.
    public void setOldestStatement(LongSupplier ageNanos) {
        moves.setOldestStatement(ageNanos);
    }

    public IdempotencyKeys idempotencyKeys() {
        return keys;
    }

    /// Commits an internal transaction (see [InternalCommits]), and returns when a majority has it
    /// on disk and this node has applied it. Fails with 40001 on a conflict, and with 57P03 if the
    /// outcome is unknown; the transaction ends either way.
    public void commit(Transaction transaction) {
        InternalCommits.run(() -> {
            commit(transaction, null, 0);
            return transaction;
        });
    }

    /// Commits a client's transaction. An unknown outcome is error 08007.
    ///
    /// @param ownKeys null unless the client gave the transaction an idempotency key
    /// @param timeoutMillis see [ReplicatedStore.Effects]
    public void commit(
            Transaction transaction, @Nullable TransactionKeys ownKeys, long timeoutMillis) {
        finish(
                transaction,
                ownKeys,
                /* isAsync= */ false,
                timeoutMillis,
                effects -> earlyRelease.commit(transaction, effects));
    }

    /// Commits a client's transaction in a session that uses asynchronous commit. If `author` is
    /// not null, it may return before a majority has the commit. See [AsyncCommits].
    public void commit(
            Transaction transaction,
            SessionAsyncCommits session,
            SessionAsyncCommits.@Nullable Author author,
            long timeoutMillis) {
        finish(
                transaction,
                null,
                author != null,
                timeoutMillis,
                effects -> asyncCommits.commit(transaction, effects, session, author));
    }

    private void finish(
            Transaction transaction,
            @Nullable TransactionKeys ownKeys,
            boolean isAsync,
            long timeoutMillis,
            Function<ReplicatedStore.Effects, ReplicatedStore.CommitResult> log) {
        var attempt = ownKeys == null ? null : ownKeys.databaseWide;
        new TransactionCommit(store, ids, keys.databaseWide, transaction, ownKeys, isAsync)
                .run(effects -> {
                    var guarded = guarded(transaction, effects, timeoutMillis);
                    return attempt == null
                            ? log.apply(guarded)
                            : keys.databaseWide.commit(attempt.key(), guarded);
                });
    }

    /// Ends a transaction without committing it. Never fails.
    public void rollback(Transaction transaction) {
        transaction.end();
        ids.end(transaction.number.known(), TransactionStatus.ABORTED);
    }

    /// Exports the current statement's snapshot, for `pg_export_snapshot()`. The returned name is
    /// valid until the transaction ends.
    public String exportSnapshot(Transaction transaction) {
        return exported.add(transaction.snapshots().share());
    }

    /// Gives a transaction that has not read yet the snapshot exported under a name on any node,
    /// for SET TRANSACTION SNAPSHOT. Returns false if there is no such snapshot.
    public boolean importSnapshot(Transaction transaction, String name) {
        var view = exported(name);
        if (view == null && ExportedSnapshots.isName(name)) {
            view = store.openRemoteSnapshot(name);
        }
        if (view != null) {
            transaction.snapshots().begin(view, transaction.lastCommand());
            transaction.tables().forgetChecks();
            transaction.tablesRead().noteImportedSnapshot();
        }
        return view != null;
    }

    /// Returns the snapshot that an open transaction of this node exported under a name, or null.
    /// The caller closes it.
    public @Nullable ReadView exported(String name) {
        return exported.find(name);
    }

    /// Closes a transaction's snapshots because they are too old. Call it between statements, after
    /// its cursors were closed. Above READ COMMITTED all later reads fail, but the transaction can
    /// still commit.
    public void expireSnapshots(Transaction transaction) {
        boolean goesOn = transaction.isolation() == Isolation.READ_COMMITTED;
        transaction.snapshots().expire(goesOn ? store.open() : null);
    }

    public CommitReceipts receipts() {
        return receipts;
    }

    public LeaderSnapshots leaderSnapshots() {
        return leaderSnapshots;
    }

    /// Adds the guard of [LeaderSnapshots] and the timeout to the effects.
    private ReplicatedStore.Effects guarded(
            Transaction transaction, ReplicatedStore.Effects effects, long timeoutMillis) {
        return leaderSnapshots.guard(transaction.snapshots(), effects).within(timeoutMillis);
    }

    /// Returns the registry of this node's lock owners.
    public LocalLockOwners lockOwners() {
        return owners;
    }

    /// Returns a transaction's status, or null if it is unknown or forgotten. The log's verdict
    /// takes precedence, because a commit that got no reply may have succeeded.
    public @Nullable TransactionStatus status(long id) {
        var own = ids.status(id);
        if (own == TransactionStatus.COMMITTED) {
            // The log may have annulled an id under which the transaction did not commit.
            return own;
        }
        store.open(Recency.STRICT).close();
        var decided = store.status(new TxnId(0, id));
        return decided == null ? own : decided;
    }

    /// Allocates `count` consecutive values of a non-transactional counter, such as oids or row
    /// numbers, and returns the first. No value is handed out twice.
    public long allocate(byte[] counter, long count) {
        var key = Key.wrap(counter);
        return blocksLock.call(() -> {
            var block = Objects.requireNonNullElse(blocks.get(key), new Block(0, 0, 0));
            if (block.end - block.next < count) {
                long size = Math.max(count, Math.min(BLOCK_MAX, block.size * 2 + 1));
                long first = reserve(counter, size);
                block = new Block(first, first + size, size);
            }
            blocks.put(key, new Block(block.next + count, block.end, block.size), Block.BYTES);
            return block.next;
        });
    }

    /// Sends a sequence request to the leader; see `sequence.SequenceAllocator`. Throws
    /// `LockOwner.LostException` if no reply comes, in which case the sequence may or may not have
    /// advanced.
    public byte[] sendSequenceRequest(byte[] question) {
        return store.sendSequenceRequest(question);
    }

    private long reserve(byte[] counter, long size) {
        while (true) {
            var record = store.record(counter);
            long next =
                    record == null ? 1 : ByteBuffer.wrap(record).getLong(VersionRecords.SQL_HEADER);
            var key = Key.wrap(counter);
            var expect =
                    record == null
                            ? new Expect.Absent(key)
                            : new Expect.AtRevision(key, VersionRecords.modRevision(record));
            var write = new Write.Put(key, ByteBuffer.allocate(8).putLong(next + size).array());
            var effects =
                    new ReplicatedStore.Effects(store.newId(), List.of(write), List.of(expect));
            if (store.commit(effects) == ReplicatedStore.CommitResult.COMMITTED) {
                return next;
            }
            Interrupts.check();
        }
    }
}
