package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Transactions over a [ReplicatedStore], with this node's locks. Any thread.
public final class StoreDatabase implements Database {

    private static final long BLOCK_MAX = 1_024;
    private static final long MOVES_PAUSE_NANOS = 30_000_000_000L;

    private final ReplicatedStore replica;
    private final LeaderLocks locks;
    private final LocalLockOwners owners;
    private final IdempotentAttempts attempts;
    private final LeaderSnapshots leaderSnapshots;

    private final LocalTransactionIds numbers = new LocalTransactionIds();
    private final AsyncCommits promised;
    private final ExportedViews exported = new ExportedViews();

    /// Guarded by itself: what is left of the numbers taken from the log.
    private final Map<Key, Block> blocks = new HashMap<>();

    /// When notes of moved rows are deleted next, and up to which revision. Only for [#tidy].
    private long movesDue = System.nanoTime();

    private long movesUntil;

    private record Block(long next, long end, long size) {}

    public StoreDatabase(ReplicatedStore replica) {
        this.replica = replica;
        owners = new LocalLockOwners(replica);
        locks = owners.locks();
        attempts = new IdempotentAttempts(replica);
        leaderSnapshots = new LeaderSnapshots(replica);
        promised = new AsyncCommits(replica, numbers);
    }

    @Override
    public Transaction begin(
            Transaction.Isolation isolation,
            boolean isReadOnly,
            long lockTimeoutMillis,
            SessionLocks session) {
        return new StoreTransaction(
                replica,
                numbers::begin,
                owners,
                session,
                isolation,
                isReadOnly,
                LockTable.nanos(lockTimeoutMillis));
    }

    @Override
    public SessionLocks newSession(int processId) {
        return new SessionLocks(owners, processId);
    }

    /// For the transactions of other nodes, while this one leads.
    public LeaderLocks locks() {
        return locks;
    }

    /// Deletes some of what failed transactions and dropped tables left; false when nothing is
    /// left. For the node that leads, one thread at a time.
    public boolean tidy() {
        if (!locks.awaitServing()) {
            // Loads of other nodes are not known yet.
            return false;
        }
        var transaction = begin(Transaction.Isolation.READ_COMMITTED, false, 0);
        try {
            transaction.beginStatement(false);
            DeadRanges.abandon(transaction, id -> !numbers.isOpen(id) && !locks.isForeign(id));
            forgetMoves(transaction);
            commit(transaction);
            attempts.forgetOld();
            return DeadRanges.deletePiece(replica);
        } catch (RuntimeException e) {
            rollback(transaction);
            throw e;
        }
    }

    /// A note stays for at least one whole pause.
    private void forgetMoves(Transaction transaction) {
        long now = System.nanoTime();
        if (now - movesDue >= 0) {
            RowMoves.forget(transaction, movesUntil);
            movesDue = now + MOVES_PAUSE_NANOS;
            try (var view = replica.open()) {
                movesUntil = view.position().revision();
            }
        }
    }

    @Override
    public IdempotentAttempt attempt(String key) {
        return attempts.next(key);
    }

    @Override
    public @Nullable TransactionStatus outcome(String key) {
        return attempts.outcome(key);
    }

    @Override
    public void commit(
            Transaction transaction, @Nullable IdempotentAttempt attempt, long timeoutMillis) {
        commit(
                (StoreTransaction) transaction,
                attempt,
                effects ->
                        propose(
                                (StoreTransaction) transaction,
                                attempt,
                                guarded(transaction, effects, timeoutMillis)));
    }

    private ReplicatedStore.Answer propose(
            StoreTransaction transaction,
            @Nullable IdempotentAttempt attempt,
            ReplicatedStore.Effects effects) {
        if (attempt == null) {
            return replica.commitForClient(effects);
        }
        if (attempt.isCommitted()) {
            return ReplicatedStore.Answer.COMMITTED;
        }
        numbers.proposeAs(transaction.number.known(), effects.id());
        return attempts.commit(attempt.key(), effects);
    }

    @Override
    public void commit(
            Transaction transaction,
            SessionAsyncCommits session,
            SessionAsyncCommits.@Nullable Author author,
            long timeoutMillis) {
        var mine = (StoreTransaction) transaction;
        commit(
                mine,
                null,
                effects ->
                        promised.commit(
                                mine,
                                guarded(transaction, effects, timeoutMillis),
                                session,
                                author));
    }

    private void commit(
            StoreTransaction mine,
            @Nullable IdempotentAttempt attempt,
            Function<ReplicatedStore.Effects, ReplicatedStore.Answer> log) {
        new TransactionCommit(replica, numbers, attempts, mine, attempt).run(log);
    }

    @Override
    public boolean awaitCopies(SyncStandbyRule copies, BooleanSupplier goesOn) {
        return replica.awaitCopies(copies, goesOn);
    }

    @Override
    public void waitedForCopies(long nanos) {
        replica.waitedForCopies(nanos);
    }

    @Override
    public void rollback(Transaction transaction) {
        var mine = (StoreTransaction) transaction;
        mine.end();
        numbers.end(mine.number.known(), TransactionStatus.ABORTED);
    }

    @Override
    public String export(Transaction transaction) {
        return exported.add(((StoreTransaction) transaction).views.share());
    }

    @Override
    public long seenLsn(Transaction transaction) {
        return ((StoreTransaction) transaction).views.seen().view().position().lsn();
    }

    @Override
    public boolean adopt(Transaction transaction, String name) {
        var view = exported(name);
        if (view == null && ExportedViews.isName(name)) {
            view = replica.exportedElsewhere(name);
        }
        if (view != null) {
            ((StoreTransaction) transaction).adopt(view);
        }
        return view != null;
    }

    /// What an open transaction of this node has exported; the caller closes it. Null if there is
    /// none.
    public @Nullable ReadView exported(String name) {
        return exported.find(name);
    }

    @Override
    public long ageNanos(Transaction transaction) {
        return ((StoreTransaction) transaction).views.ageNanos();
    }

    @Override
    public void expire(Transaction transaction) {
        boolean goesOn = transaction.isolation() == Transaction.Isolation.READ_COMMITTED;
        ((StoreTransaction) transaction).views.expire(goesOn ? replica.open() : null);
    }

    @Override
    public LeaderSnapshots leaderSnapshots() {
        return leaderSnapshots;
    }

    @Override
    public void tryCatchUp() {
        replica.tryCatchUp();
    }

    /// The effects as they go into the log.
    private ReplicatedStore.Effects guarded(
            Transaction transaction, ReplicatedStore.Effects effects, long timeoutMillis) {
        var assumed = ((StoreTransaction) transaction).views.assumed;
        return leaderSnapshots.guard(assumed, effects).within(timeoutMillis);
    }

    @Override
    public boolean allows(Feature feature) {
        return replica.allows(feature);
    }

    @Override
    public void require(Feature feature) {
        replica.awaitFormat();
        if (!allows(feature)) {
            throw new SqlException(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            feature.description() + " cannot be used until the upgrade is finished")
                    .withDetail("Every member must read format %d.".formatted(feature.format()))
                    .withHint(
                            "Finish the upgrade: start the new version on every member, or remove"
                                    + " the members that are gone. TABLE ha.upgrade_status lists"
                                    + " them.");
        }
    }

    @Override
    public ReplayControl replay() {
        return replica.replay();
    }

    @Override
    public LocalLockOwners lockOwners() {
        return owners;
    }

    /// What the log says counts: a commit without an answer may have come through.
    @Override
    public @Nullable TransactionStatus status(long id) {
        var own = numbers.status(id);
        replica.open(Recency.STRICT).close();
        var decided = replica.status(numbers.idInLog(id));
        return decided == null ? own : decided;
    }

    @Override
    public ReadView open() {
        return replica.open();
    }

    @Override
    public Feed feed() {
        return replica.feed();
    }

    @Override
    public long lsn() {
        return replica.lsn();
    }

    @Override
    public long term() {
        return replica.term();
    }

    @Override
    public long take(byte[] counter, long count) {
        var key = Key.wrap(counter);
        synchronized (blocks) {
            var block = blocks.getOrDefault(key, new Block(0, 0, 0));
            if (block.end - block.next < count) {
                long size = Math.max(count, Math.min(BLOCK_MAX, block.size * 2 + 1));
                long first = reserve(counter, size);
                block = new Block(first, first + size, size);
            }
            blocks.put(key, new Block(block.next + count, block.end, block.size));
            return block.next;
        }
    }

    @Override
    public byte[] countElsewhere(byte[] question) {
        // A leader of an older build passes on the 08007 of its own commit.
        return InternalCommits.run(() -> replica.countElsewhere(question));
    }

    @Override
    public long sizeOf(byte[] from, byte[] to) {
        return replica.sizeOf(from, to);
    }

    private long reserve(byte[] counter, long size) {
        while (true) {
            var record = replica.record(counter);
            long next =
                    record == null ? 1 : ByteBuffer.wrap(record).getLong(VersionRecords.SQL_HEADER);
            var key = Key.wrap(counter);
            var expect =
                    record == null
                            ? new Expect.Absent(key)
                            : new Expect.AtRevision(key, VersionRecords.modRevision(record));
            var write = new Write.Put(key, ByteBuffer.allocate(8).putLong(next + size).array());
            var effects =
                    new ReplicatedStore.Effects(replica.newId(), List.of(write), List.of(expect));
            if (replica.commit(effects) == ReplicatedStore.Answer.COMMITTED) {
                return next;
            }
        }
    }
}
