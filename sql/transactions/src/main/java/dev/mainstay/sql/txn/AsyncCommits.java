package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.CommitResult;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.sql.txn.store.SessionAsyncCommits;
import dev.mainstay.sql.txn.store.SessionAsyncCommits.Author;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import org.jspecify.annotations.Nullable;

/// Asynchronous commit (`synchronous_commit = off`): COMMIT returns before a majority has the
/// entry. Thread-safe.
///
/// The leader commits asynchronously only if the transaction holds a lock on everything in its read
/// set. The locks stay until the commit is applied, so it cannot conflict. Only a change of leader
/// can lose it, and then all later entries of the log are lost too. Other sessions do not see it
/// before a majority has it. A commit that does not qualify waits for the majority.
///
/// An asynchronous commit is void in any other term. If it were proposed again there, it could be
/// ordered after a commit that was acknowledged later.
final class AsyncCommits {

    /// The most bytes that one asynchronous commit may write or overwrite. A log entry has at most
    /// 256 commands, and 256 of this size always fit, so none is postponed to the next entry.
    private static final long REPLACED_MAX = 128 << 10;

    /// An upper bound of the overhead that the store charges for each overwritten key.
    private static final long KEY_BYTES = 256;

    private static final long ROWS_OF_KEY = 6;

    private final ReplicatedStore store;
    private final LocalTransactionIds ids;
    private final AsyncCommitWindow window = new AsyncCommitWindow();

    AsyncCommits(ReplicatedStore store, LocalTransactionIds ids) {
        this.store = store;
        this.ids = ids;
    }

    /// Commits the effects, asynchronously if possible.
    ///
    /// @param session the session's earlier asynchronous commits; this commit must fail if one of
    ///   them is lost
    /// @param author null for a synchronous commit
    CommitResult commit(
            Transaction transaction,
            Effects effects,
            SessionAsyncCommits session,
            @Nullable Author author) {
        if (author == null && !session.isInFlight()) {
            // A commit that is no longer in flight may have been lost.
            session.checkNothingLost();
            return store.commitForClient(effects);
        }
        long term = store.term();
        if (session.isInFlight() && session.term() != term) {
            session.await();
        }
        boolean isAfterOthers = session.isInFlight();
        session.checkNothingLost();
        boolean isFree = effects.lockTerm() == 0 || effects.lockTerm() == term;
        var inTerm =
                isFree && term != 0
                        ? effects.under(effects.id(), term).within(effects.timeoutMillis())
                        : effects;
        if (author != null
                && term != 0
                && inTerm.lockTerm() == term
                && inTerm.spilled() == null
                && cannotConflict(transaction, inTerm)) {
            var slot = window.enter(size(inTerm), System.nanoTime());
            if (slot != null) {
                return commitAsync(transaction, inTerm, session, author, slot);
            }
        }
        return store.commitForClient(isAfterOthers ? inTerm : effects);
    }

    /// Whether the transaction holds a lock on everything that its commit expects.
    static boolean hasLockedReadSet(Transaction transaction, Effects effects) {
        if (transaction.isolation() == Isolation.SERIALIZABLE
                || effects.intents() != null
                || !effects.ranges().isEmpty()) {
            return false;
        }
        for (var expect : effects.expects()) {
            // A fence fails a commit as rarely as a change of leader does.
            if (CommitReceipts.owns(expect.key())) {
                continue;
            }
            if (!isRow(expect.key())
                    || !transaction.locks.holds(new LockRequest(expect.key(), mode(expect)))) {
                return false;
            }
        }
        return true;
    }

    private boolean cannotConflict(Transaction transaction, Effects effects) {
        if (!hasLockedReadSet(transaction, effects)
                || !effects.expects().stream().allMatch(this::isMet)) {
            return false;
        }
        long replaced = 0;
        var log = ChangeLogKeys.head(transaction.databaseOid());
        for (var write : effects.writes()) {
            // What the change log overwrites has come in one command, so an entry has room for it.
            if (write.key().equals(log)) {
                continue;
            }
            if (!isRow(write.key())) {
                return false;
            }
            var old = store.record(write.key().bytes());
            replaced += KEY_BYTES + ROWS_OF_KEY * write.key().length();
            replaced += old == null ? 0 : old.length;
            if (replaced > REPLACED_MAX) {
                return false;
            }
        }
        return size(effects) <= REPLACED_MAX;
    }

    /// Only table rows are protected by locks; other keys change without them.
    static boolean isRow(Key key) {
        return key.length() > 0 && key.bytes()[0] == Keyspace.TABLE;
    }

    /// Returns the weakest lock mode that keeps an expectation true.
    private static int mode(Expect expect) {
        return expect instanceof Expect.Present
                ? RowLockMode.KEY_SHARE.mode()
                : RowLockMode.SHARE.mode();
    }

    private boolean isMet(Expect expect) {
        var record = store.record(expect.key().bytes());
        return switch (expect) {
            case Expect.Absent _ -> record == null;
            case Expect.Present _ -> record != null;
            case Expect.AtRevision(_, long revision) ->
                    record != null && ReadSet.revision(record) == revision;
            case Expect.WrittenBy _ -> false;
        };
    }

    private static long size(Effects effects) {
        long size = 0;
        for (var write : effects.writes()) {
            size +=
                    write.key().length()
                            + (write instanceof Write.Put put ? put.value().length : 0);
        }
        return size;
    }

    private CommitResult commitAsync(
            Transaction transaction,
            Effects effects,
            SessionAsyncCommits session,
            Author author,
            AsyncCommitWindow.Slot slot) {
        long id = effects.id().low();
        var locks = transaction.locks.detach();
        var decided = transaction.session.beginCommit();
        session.begin(effects.lockTerm());
        ids.end(id, TransactionStatus.IN_PROGRESS);
        @Nullable CommitResult answer = null;
        boolean isAsync = false;
        try {
            answer =
                    store.commitAsync(
                            effects,
                            author,
                            status -> {
                                boolean isLost = status != TransactionStatus.COMMITTED;
                                if (isLost) {
                                    ids.end(id, TransactionStatus.ABORTED);
                                }
                                slot.leave();
                                if (locks != null) {
                                    locks.release();
                                }
                                session.end(id, isLost);
                                decided.complete(true);
                            });
            isAsync = answer == null;
        } finally {
            if (!isAsync) {
                slot.leave();
                if (locks != null) {
                    transaction.locks.takeBack(locks);
                }
                session.end(id, false);
                decided.complete(true);
            }
        }
        return answer == null ? CommitResult.COMMITTED : answer;
    }
}
