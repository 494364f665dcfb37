package dev.mainstay.sql.sequence;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.sequence.SequenceRequest.Answer;
import dev.mainstay.sql.sequence.SequenceRequest.Kind;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.ReadSet;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.LockBatch;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.store.InternalCommits;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.support.Backoff;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

/// Allocates sequence values for the sessions of a node. The leader does it for all nodes, so that
/// values come in order and `setval` takes effect everywhere at once. Thread-safe.
public final class SequenceAllocator {

    private static final Duration FIRST_PAUSE = Duration.ofMillis(2);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(50);

    private final TransactionManager transactions;
    private final SequenceStore store;

    public SequenceAllocator(TransactionManager transactions) {
        this.transactions = transactions;
        this.store = new SequenceStore(transactions.store());
    }

    long next(SequenceDefinition sequence) {
        return ask(new SequenceRequest(Kind.NEXT, sequence, 0, false)).last();
    }

    /// Notes a draw. If its statement only assumes that this node leads, another leader may have
    /// set the sequence before.
    void noteDraw(Relation relation, Transaction transaction) {
        transactions
                .leaderSnapshots()
                .dependOn(
                        transaction,
                        relation.storage(),
                        () -> store.watchSets(SequenceDefinition.of(relation)));
    }

    /// Returns whether another node leads, so that [#nextRange] saves round trips.
    boolean hasRemoteRanges() {
        return transactions.store().term() == 0;
    }

    /// Draws at least one value, and at most `count`.
    SequenceRange nextRange(SequenceDefinition sequence, int count) {
        var request = new SequenceRequest(Kind.NEXT_RANGE, sequence, 0, false, count);
        return atLeader(request, () -> store.nextRange(sequence, 1), SequenceRange::decode);
    }

    /// Returns the last `count` values of a range. They stay a gap if that fails, or if the
    /// sequence has been used since.
    void giveBack(SequenceDefinition sequence, SequenceRange range, int count) {
        var request = new SequenceRequest(Kind.GIVE_BACK, sequence, range.ticket(), false, count);
        try {
            if (transactions.store().hasLeader()) {
                var _ = transactions.sendSequenceRequest(request.encode());
            }
        } catch (LockOwner.LostException | SqlException _) {
            // A new leader begins with a new block anyway.
        }
    }

    /// Returns a placeholder for the next value, for a dry run. It lies just beyond the reserved
    /// block, so that no row has it and it fits the checks and partitions of the true value.
    ///
    /// @param epoch that of the statement's catalog
    long assumeNext(Relation relation, Transaction transaction, long epoch) {
        var sequence = SequenceDefinition.of(relation);
        long revision = transaction.snapshots().view().position().revision();
        var request =
                transaction.dryRun.fixesSnapshot()
                        ? new SequenceRequest(Kind.NEXT_AT_REVISION, sequence, revision, false)
                        : new SequenceRequest(Kind.NEXT_AHEAD, sequence, epoch, false);
        var stored = transaction.getNewest(TableLayout.prefix(sequence.storage()));
        long end = SequenceStore.stored(sequence, stored).last();
        return transaction.dryRun.assumeDraw(
                sequence,
                request.encode(),
                earlier -> end + (earlier + 1) * sequence.definition().increment());
    }

    void set(Relation relation, long value, boolean isCalled) {
        ask(new SequenceRequest(Kind.SET, SequenceDefinition.of(relation), value, isCalled));
    }

    /// Returns a sequence's state without advancing it.
    ///
    /// @param isStandby whether to read this node's stored state, which may be the end of a
    ///   reserved block, instead of asking the leader
    Answer state(Relation relation, boolean isStandby) {
        var question = new SequenceRequest(Kind.LOOK, SequenceDefinition.of(relation), 0, false);
        return isStandby ? execute(question) : ask(question);
    }

    private Answer ask(SequenceRequest question) {
        return atLeader(question, () -> execute(question), Answer::decode);
    }

    /// Repeats a request until a leader has served it. A value that was drawn and never arrived
    /// leaves a gap.
    ///
    /// @param here serves the request if this node leads
    private <T> T atLeader(SequenceRequest request, Supplier<T> here, Function<byte[], T> decoder) {
        var replica = transactions.store();
        var backoff = new Backoff(FIRST_PAUSE, LONGEST_PAUSE);
        ClusterWait retries = null;
        while (true) {
            try {
                return replica.term() != 0
                        ? here.get()
                        : decoder.apply(transactions.sendSequenceRequest(request.encode()));
            } catch (LockOwner.LostException _) {
                if (retries == null) {
                    retries = ClusterWait.of(WaitEvent.LEADER_SEARCH, replica.timeout());
                }
                if (!retries.pause(backoff.next())) {
                    throw request.kind() == Kind.SET
                            ? InternalCommits.unknown()
                            : StatementErrors.noLeader()
                                    .withDetail(
                                            "This node cannot ask the leader about a sequence.");
                }
            }
        }
    }

    /// Serves another node's request. Throws [LockOwner.LostException] if this node does not lead.
    public byte[] serve(byte[] question) {
        if (transactions.store().term() == 0) {
            throw new LockOwner.LostException();
        }
        var request = SequenceRequest.decode(question);
        return switch (request.kind()) {
            case NEXT_AHEAD, NEXT_AT_REVISION -> drawAhead(request);
            case NEXT, SET, LOOK -> execute(request).encode();
            case NEXT_RANGE -> store.nextRange(request.counted(), request.count()).encode();
            case GIVE_BACK -> {
                store.takeBack(request.counted(), request.value(), request.count());
                // The link sends no empty answer.
                yield new byte[1];
            }
        };
    }

    /// Draws for a statement that has not run yet. Returns no bytes if nothing was drawn.
    private byte[] drawAhead(SequenceRequest request) {
        var replica = transactions.store();
        replica.awaitCaughtUp();
        try (var before = replica.open()) {
            long revision = before.position().revision();
            return willBeUsed(request, revision)
                    ? new LockBatch.Drawn(execute(request).last(), revision).encode()
                    : new byte[0];
        } catch (LockOwner.LostException | SqlException _) {
            // The statement meets the error when it draws.
            return new byte[0];
        }
    }

    /// A statement with an outdated catalog may have lost a privilege. A statement that fixes its
    /// snapshot drops the value after any commit, even that of a new block of the sequence.
    private boolean willBeUsed(SequenceRequest request, long revision) {
        if (request.kind() == Kind.NEXT_AT_REVISION) {
            return revision == request.value() && store.reserved(request.counted()) > 0;
        }
        var epoch = transactions.store().record(Keyspace.CATALOG_EPOCH.bytes());
        return ReadSet.revision(epoch) == request.value();
    }

    private Answer execute(SequenceRequest question) {
        var target = question.counted();
        return switch (question.kind()) {
            case NEXT, NEXT_AHEAD, NEXT_AT_REVISION -> new Answer(store.next(target), true, 0);
            case SET -> {
                store.set(target, question.value(), question.isCalled(), question.stamp());
                yield new Answer(question.value(), question.isCalled(), 0);
            }
            case LOOK -> {
                var position = store.position(target);
                yield new Answer(position.last(), position.isCalled(), store.reserved(target));
            }
            case NEXT_RANGE, GIVE_BACK -> throw new AssertionError(question);
        };
    }
}
