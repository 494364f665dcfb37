package dev.mainstay.sql.sequence;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.sequence.SequenceRequest.Answer;
import dev.mainstay.sql.sequence.SequenceRequest.Kind;
import dev.mainstay.sql.txn.Database;
import dev.mainstay.sql.txn.lock.LockOwner;

/// Counts sequences, for the sessions of a node: the node that leads does it for all, so that
/// values come in order and `setval` holds everywhere at once. Any thread.
public final class SequenceAllocator {

    private final Database database;
    private final SequenceStore store;

    public SequenceAllocator(Database database) {
        this.database = database;
        this.store = new SequenceStore(database);
    }

    long next(Relation relation) {
        return ask(new SequenceRequest(Kind.NEXT, SequenceDefinition.of(relation), 0, false))
                .last();
    }

    void set(Relation relation, long value, boolean isCalled) {
        ask(new SequenceRequest(Kind.SET, SequenceDefinition.of(relation), value, isCalled));
    }

    /// @param isStandby whether what this node has is enough: then the position may be one to which
    ///   values are only reserved
    Answer look(Relation relation, boolean isStandby) {
        var question = new SequenceRequest(Kind.LOOK, SequenceDefinition.of(relation), 0, false);
        return isStandby ? carryOut(question) : ask(question);
    }

    private Answer ask(SequenceRequest question) {
        while (true) {
            if (database.store().term() != 0) {
                return carryOut(question);
            }
            try {
                return Answer.decode(database.countElsewhere(question.encode()));
            } catch (LockOwner.LostException _) {
                // A value that was given and did not arrive is a gap.
            }
        }
    }

    /// Answers another node, as this one leads; [LockOwner.LostException] if it does not.
    public byte[] answer(byte[] question) {
        if (database.store().term() == 0) {
            throw new LockOwner.LostException();
        }
        return carryOut(SequenceRequest.decode(question)).encode();
    }

    private Answer carryOut(SequenceRequest question) {
        var counted = question.counted();
        return switch (question.kind()) {
            case NEXT -> new Answer(store.next(counted), true, 0);
            case SET -> {
                store.set(counted, question.value(), question.isCalled());
                yield new Answer(question.value(), question.isCalled(), 0);
            }
            case LOOK -> {
                var position = store.position(counted);
                yield new Answer(position.last(), position.isCalled(), store.reserved(counted));
            }
        };
    }
}
