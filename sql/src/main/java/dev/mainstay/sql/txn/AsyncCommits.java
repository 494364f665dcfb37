package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.ReplicatedStore.Answer;
import dev.mainstay.sql.txn.ReplicatedStore.Effects;
import dev.mainstay.sql.txn.SessionAsyncCommits.Author;
import dev.mainstay.sql.txn.lock.LockRequest;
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

    private final ReplicatedStore replica;
    private final LocalTransactionIds numbers;
    private final AsyncCommitWindow window = new AsyncCommitWindow();

    AsyncCommits(ReplicatedStore replica, LocalTransactionIds numbers) {
        this.replica = replica;
        this.numbers = numbers;
    }

    /// Commits the effects, asynchronously if possible.
    ///
    /// @param session the session's earlier asynchronous commits; this commit must fail if one of
    ///   them is lost
    /// @param author null for a synchronous commit
    Answer commit(
            Transaction transaction,
            Effects effects,
            SessionAsyncCommits session,
            @Nullable Author author) {
        if (author == null && !session.isUnderWay()) {
            // A commit that is no longer in flight may have been lost.
            session.checkNothingLost();
            return replica.commitForClient(effects);
        }
        long term = replica.term();
        if (session.isUnderWay() && session.term() != term) {
            session.await(transaction::checkCancelled);
        }
        boolean isAfterOthers = session.isUnderWay();
        session.checkNothingLost();
        boolean isFree = effects.lockTerm() == 0 || effects.lockTerm() == term;
        var fenced =
                isFree && term != 0
                        ? effects.under(effects.id(), term).within(effects.timeoutMillis())
                        : effects;
        if (author != null
                && term != 0
                && fenced.lockTerm() == term
                && isDecided(transaction, fenced)) {
            var place = window.enter(size(fenced), System.nanoTime());
            if (place != null) {
                return promise(transaction, fenced, session, author, place);
            }
        }
        return replica.commitForClient(isAfterOthers ? fenced : effects);
    }

    private boolean isDecided(Transaction transaction, Effects effects) {
        if (transaction.isolation() == Isolation.SERIALIZABLE || !effects.ranges().isEmpty()) {
            return false;
        }
        for (var expect : effects.expects()) {
            boolean isKept =
                    isRow(expect.key())
                            && transaction.locks.holds(new LockRequest(expect.key(), mode(expect)));
            if (!isKept || !isMet(expect)) {
                return false;
            }
        }
        long replaced = 0;
        for (var write : effects.writes()) {
            if (!isRow(write.key())) {
                return false;
            }
            var old = replica.record(write.key().bytes());
            replaced += KEY_BYTES + ROWS_OF_KEY * write.key().length();
            replaced += old == null ? 0 : old.length;
            if (replaced > REPLACED_MAX) {
                return false;
            }
        }
        return size(effects) <= REPLACED_MAX;
    }

    /// Only table rows are protected by locks; other keys change without them.
    private static boolean isRow(Key key) {
        return key.length() > 0 && key.bytes()[0] == Keyspace.TABLE;
    }

    /// Returns the weakest lock mode that keeps an expectation true.
    private static int mode(Expect expect) {
        return expect instanceof Expect.Present ? Strength.KEY_SHARE.mode() : Strength.SHARE.mode();
    }

    private boolean isMet(Expect expect) {
        var record = replica.record(expect.key().bytes());
        return switch (expect) {
            case Expect.Absent _ -> record == null;
            case Expect.Present _ -> record != null;
            case Expect.AtRevision(_, long revision) ->
                    record != null && ReadSet.revision(record) == revision;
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

    private Answer promise(
            Transaction transaction,
            Effects effects,
            SessionAsyncCommits session,
            Author author,
            AsyncCommitWindow.Place place) {
        long id = effects.id().low();
        var locks = transaction.locks.detach();
        var decided = transaction.session.beginCommit();
        session.begin(effects.lockTerm());
        numbers.end(id, TransactionStatus.IN_PROGRESS);
        @Nullable Answer answer = null;
        boolean isPromised = false;
        try {
            answer =
                    replica.commitEarly(
                            effects,
                            author,
                            status -> {
                                boolean isLost = status != TransactionStatus.COMMITTED;
                                if (isLost) {
                                    numbers.end(id, TransactionStatus.ABORTED);
                                }
                                place.leave();
                                if (locks != null) {
                                    locks.release();
                                }
                                session.end(id, isLost);
                                decided.complete(true);
                            });
            isPromised = answer == null;
        } finally {
            if (!isPromised) {
                place.leave();
                if (locks != null) {
                    transaction.locks.takeBack(locks);
                }
                session.end(id, false);
                decided.complete(true);
            }
        }
        return answer == null ? Answer.COMMITTED : answer;
    }
}
