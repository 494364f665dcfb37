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

/// Commits that return before a majority has them, for `synchronous_commit = off`.
///
/// The leader can promise one when it holds locks on all that the commit relies on: nobody else can
/// change that before it is applied, since the locks stay until then. So only a change of leader
/// can lose it, and then all that the log has behind it is lost too. Nobody else sees it before a
/// majority has it. What cannot be promised waits for the majority.
///
/// All of it is void in another term. Proposed again there, it could come behind a commit that was
/// acknowledged later. Any thread.
final class AsyncCommits {

    /// How much one may replace. 256 commands make an entry of the log at most, and so many fit
    /// whatever else it holds: none of them is put off to the next one.
    private static final long REPLACED_MAX = 128 << 10;

    /// What the store counts for each key that is replaced, or a little more.
    private static final long KEY_BYTES = 256;

    private static final long ROWS_OF_KEY = 6;

    private final ReplicatedStore replica;
    private final LocalTransactionIds numbers;
    private final AsyncCommitWindow window = new AsyncCommitWindow();

    AsyncCommits(ReplicatedStore replica, LocalTransactionIds numbers) {
        this.replica = replica;
        this.numbers = numbers;
    }

    /// Commits, early if that can be.
    ///
    /// @param session whose earlier commits this one must not survive
    /// @param author null if it has to wait for the majority
    Answer commit(
            Transaction transaction,
            Effects effects,
            SessionAsyncCommits session,
            @Nullable Author author) {
        if (author == null && !session.isUnderWay()) {
            // What is no longer under way may have been lost.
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

    /// Other keys are changed without locks.
    private static boolean isRow(Key key) {
        return key.length() > 0 && key.bytes()[0] == Keyspace.TABLE;
    }

    /// The weakest lock that keeps an expectation true.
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
