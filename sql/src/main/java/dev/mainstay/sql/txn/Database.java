package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Transactions over a [ReplicatedStore], with this node's locks. Any thread.
public final class Database {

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

    public Database(ReplicatedStore replica) {
        this.replica = replica;
        owners = new LocalLockOwners(replica);
        locks = owners.locks();
        attempts = new IdempotentAttempts(replica);
        leaderSnapshots = new LeaderSnapshots(replica);
        promised = new AsyncCommits(replica, numbers);
    }

    public ReplicatedStore store() {
        return replica;
    }

    /// Begins an internal transaction, which belongs to no session.
    ///
    /// @param lockTimeoutMillis 0 for no limit
    public Transaction begin(Isolation isolation, boolean isReadOnly, long lockTimeoutMillis) {
        return begin(isolation, isReadOnly, lockTimeoutMillis, newSession(0));
    }

    public Transaction begin(
            Isolation isolation, boolean isReadOnly, long lockTimeoutMillis, SessionLocks session) {
        return new Transaction(
                replica,
                numbers::begin,
                owners,
                session,
                isolation,
                isReadOnly,
                LockTable.nanos(lockTimeoutMillis));
    }

    /// The locks of a new session, which closes them at its end.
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
        var transaction = begin(Isolation.READ_COMMITTED, false, 0);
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

    /// A transaction begins that its client may have sent before, under the same key.
    public IdempotentAttempt attempt(String key) {
        return attempts.next(key);
    }

    /// What became of the transactions that were sent under a key until now. `aborted` is final:
    /// one that is still open cannot commit any more. Null if that is forgotten.
    public @Nullable TransactionStatus outcome(String key) {
        return attempts.outcome(key);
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

    /// Commits a client's transaction: an unknown outcome is 08007.
    ///
    /// @param attempt of [#attempt], if the client has given the transaction a key
    /// @param timeoutMillis see [ReplicatedStore.Effects]
    public void commit(
            Transaction transaction, @Nullable IdempotentAttempt attempt, long timeoutMillis) {
        finish(
                transaction,
                attempt,
                effects ->
                        propose(
                                transaction,
                                attempt,
                                guarded(transaction, effects, timeoutMillis)));
    }

    private ReplicatedStore.Answer propose(
            Transaction transaction,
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

    /// As [#commit], for a session of which earlier commits may be under way; with an author it may
    /// return before a majority has it. See [SessionAsyncCommits].
    public void commit(
            Transaction transaction,
            SessionAsyncCommits session,
            SessionAsyncCommits.@Nullable Author author,
            long timeoutMillis) {
        finish(
                transaction,
                null,
                effects ->
                        promised.commit(
                                transaction,
                                guarded(transaction, effects, timeoutMillis),
                                session,
                                author));
    }

    private void finish(
            Transaction transaction,
            @Nullable IdempotentAttempt attempt,
            Function<ReplicatedStore.Effects, ReplicatedStore.Answer> log) {
        new TransactionCommit(replica, numbers, attempts, transaction, attempt).run(log);
    }

    /// Never fails.
    public void rollback(Transaction transaction) {
        transaction.end();
        numbers.end(transaction.number.known(), TransactionStatus.ABORTED);
    }

    /// Gives a name to what the present statement sees; good while its transaction is open.
    public String export(Transaction transaction) {
        return exported.add(transaction.views().share());
    }

    /// A transaction that has not begun to read sees from now on what was exported on any node
    /// under a name, as its isolation level says; false if there is nothing.
    public boolean adopt(Transaction transaction, String name) {
        var view = exported(name);
        if (view == null && ExportedViews.isName(name)) {
            view = replica.exportedElsewhere(name);
        }
        if (view != null) {
            transaction.views().begin(view, transaction.lastCommand());
        }
        return view != null;
    }

    /// What an open transaction of this node has exported; the caller closes it. Null if there is
    /// none.
    public @Nullable ReadView exported(String name) {
        return exported.find(name);
    }

    /// Takes those states away, between two statements and after all its cursors were closed. If
    /// its isolation level allows no other, whatever reads fails from now on; it can still commit.
    public void expire(Transaction transaction) {
        boolean goesOn = transaction.isolation() == Isolation.READ_COMMITTED;
        transaction.views().expire(goesOn ? replica.open() : null);
    }

    public LeaderSnapshots leaderSnapshots() {
        return leaderSnapshots;
    }

    /// The effects as they go into the log.
    private ReplicatedStore.Effects guarded(
            Transaction transaction, ReplicatedStore.Effects effects, long timeoutMillis) {
        var assumed = transaction.views().assumed;
        return leaderSnapshots.guard(assumed, effects).within(timeoutMillis);
    }

    /// Fails with 55000 unless the cluster allows the feature.
    public void require(Feature feature) {
        replica.awaitFormat();
        if (!replica.allows(feature)) {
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

    /// All owners of locks on this node.
    public LocalLockOwners lockOwners() {
        return owners;
    }

    /// What became of the transaction of this number; null if that is not known, or no longer.
    public @Nullable TransactionStatus status(long id) {
        var own = numbers.status(id);
        replica.open(Recency.STRICT).close();
        var decided = replica.status(numbers.idInLog(id));
        return decided == null ? own : decided;
    }

    /// The next values of a counter that outlives transactions, for sequences, oids, row numbers:
    /// `count` values from the answer on, never given twice.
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

    /// Has the node that leads count a sequence; see `sequence.SequenceAllocator`.
    /// [LockOwner.LostException] if it does not answer, so that it may or may not have counted.
    public byte[] countElsewhere(byte[] question) {
        // A leader of an older build passes on the 08007 of its own commit.
        return InternalCommits.run(() -> replica.countElsewhere(question));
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
