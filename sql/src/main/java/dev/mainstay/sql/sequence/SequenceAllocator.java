package dev.mainstay.sql.sequence;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.sequence.SequenceRequest.Answer;
import dev.mainstay.sql.sequence.SequenceRequest.Kind;
import dev.mainstay.sql.txn.LockPrefetch;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.LockOwner;

/// Allocates sequence values for the sessions of a node. The leader does it for all nodes, so that
/// values come in order and `setval` takes effect everywhere at once. Thread-safe.
public final class SequenceAllocator {

    private final TransactionManager transactions;
    private final SequenceStore store;

    public SequenceAllocator(TransactionManager transactions) {
        this.transactions = transactions;
        this.store = new SequenceStore(transactions);
    }

    /// @param prefetch may have the value already, or carry the request in its own message
    long next(Relation relation, LockPrefetch prefetch) {
        var request = new SequenceRequest(Kind.NEXT, SequenceDefinition.of(relation), 0, false);
        return prefetch.nextValue(
                request,
                () -> {
                    var drawn = prefetch.draw(request::encode);
                    return (drawn == null ? ask(request) : Answer.decode(drawn)).last();
                });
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
        while (true) {
            if (transactions.store().term() != 0) {
                return execute(question);
            }
            try {
                return Answer.decode(transactions.sendSequenceRequest(question.encode()));
            } catch (LockOwner.LostException _) {
                // Retries. A value that was allocated and never arrived leaves a gap.
            }
        }
    }

    /// Serves another node's request. Throws [LockOwner.LostException] if this node does not lead.
    public byte[] serve(byte[] question) {
        if (transactions.store().term() == 0) {
            throw new LockOwner.LostException();
        }
        return execute(SequenceRequest.decode(question)).encode();
    }

    private Answer execute(SequenceRequest question) {
        var target = question.counted();
        return switch (question.kind()) {
            case NEXT -> new Answer(store.next(target), true, 0);
            case SET -> {
                store.set(target, question.value(), question.isCalled());
                yield new Answer(question.value(), question.isCalled(), 0);
            }
            case LOOK -> {
                var position = store.position(target);
                yield new Answer(position.last(), position.isCalled(), store.reserved(target));
            }
        };
    }
}
