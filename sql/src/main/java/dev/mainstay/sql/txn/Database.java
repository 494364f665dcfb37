package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Where transactions begin and end.
public interface Database {

    /// A transaction of the node itself, which belongs to no session.
    ///
    /// @param lockTimeoutMillis 0 is none
    default Transaction begin(
            Transaction.Isolation isolation, boolean isReadOnly, long lockTimeoutMillis) {
        return begin(isolation, isReadOnly, lockTimeoutMillis, newSession(0));
    }

    Transaction begin(
            Transaction.Isolation isolation,
            boolean isReadOnly,
            long lockTimeoutMillis,
            SessionLocks session);

    /// The locks of a new session, which closes them at its end.
    SessionLocks newSession(int processId);

    /// Returns when a majority has it on disk and this node shows it. 40001 on a conflict, 57P03 if
    /// the outcome is unknown; either way the transaction is over. For the engine's own
    /// transactions: see [InternalCommits].
    default void commit(Transaction transaction) {
        InternalCommits.run(() -> {
            commit(transaction, null, 0);
            return transaction;
        });
    }

    /// Commits a client's transaction: an unknown outcome is 08007.
    ///
    /// @param attempt of [#attempt], if the client has given the transaction a key
    /// @param timeoutMillis see [ReplicatedStore.Effects]
    void commit(Transaction transaction, @Nullable IdempotentAttempt attempt, long timeoutMillis);

    /// As [#commit], for a session of which earlier commits may be under way; with an author it may
    /// return before a majority has it. See [SessionAsyncCommits].
    void commit(
            Transaction transaction,
            SessionAsyncCommits session,
            SessionAsyncCommits.@Nullable Author author,
            long timeoutMillis);

    /// A transaction begins that its client may have sent before, under the same key.
    IdempotentAttempt attempt(String key);

    /// What became of the transactions that were sent under a key until now. `aborted` is final:
    /// one that is still open cannot commit any more. Null if that is forgotten.
    @Nullable TransactionStatus outcome(String key);

    /// Waits until what was committed here until now is where it must be too; false if that was
    /// given up before.
    ///
    /// @param goesOn asked now and then
    boolean awaitCopies(SyncStandbyRule copies, BooleanSupplier goesOn);

    /// Notes how long one commit has spent in all its calls of [#awaitCopies].
    void waitedForCopies(long nanos);

    /// Never fails.
    void rollback(Transaction transaction);

    /// Gives a name to what the present statement sees; good while its transaction is open.
    String export(Transaction transaction);

    /// The present statement sees what was committed up to this position of the log, and no more.
    long seenLsn(Transaction transaction);

    /// A transaction that has not begun to read sees from now on what was exported on any node
    /// under a name, as its isolation level says; false if there is nothing.
    boolean adopt(Transaction transaction, String name);

    /// For how long a transaction has kept the oldest state that it reads. Any thread.
    long ageNanos(Transaction transaction);

    /// Takes those states away, between two statements and after all its cursors were closed. If
    /// its isolation level allows no other, whatever reads fails from now on; it can still commit.
    void expire(Transaction transaction);

    /// Whether every member of the cluster knows the feature. Once true, the answer stays true.
    /// Does not wait.
    boolean allows(Feature feature);

    /// Fails with 55000 unless the cluster [#allows] the feature.
    void require(Feature feature);

    LeaderSnapshots leaderSnapshots();

    /// See [ReplicatedStore#tryCatchUp].
    void tryCatchUp();

    /// Of a node that does not lead.
    ReplayControl replay();

    /// All owners of locks on this node.
    LocalLockOwners lockOwners();

    /// A position that contains whatever was committed here until now.
    long lsn();

    /// The newest state that this node has, with its history.
    ReadView open();

    /// What was committed anywhere, in the order of the log, as soon as this node has it.
    Feed feed();

    /// What became of the transaction of this number; null if that is not known, or no longer.
    @Nullable TransactionStatus status(long id);

    /// Whether writes are refused here (25006), because another node leads.
    default boolean isStandby() {
        return term() == 0;
    }

    /// The term in which this node leads; 0 while it does not. What is kept in memory about things
    /// that others change too is good for one term.
    long term();

    /// The next values of a counter that outlives transactions, for sequences, oids, row numbers:
    /// `count` values from the answer on, never given twice.
    long take(byte[] counter, long count);

    /// Has the node that leads count a sequence; see `sequence.SequenceAllocator`.
    /// [LockOwner.LostException] if it does not answer, so that it may or may not have counted.
    byte[] countElsewhere(byte[] question);

    /// Roughly how many bytes the keys `from <= key < to` take on this node; 0 if it cannot tell.
    long sizeOf(byte[] from, byte[] to);
}
