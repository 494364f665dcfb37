package dev.mainstay.server.kv;

import dev.mainstay.statemachine.apply.AnswerTooLargeException;
import dev.mainstay.statemachine.apply.KvReplay;
import dev.mainstay.statemachine.apply.OtherTransactionException;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.feed.CompactedException;
import java.util.List;

/// Builds the response of an applied transaction, recomputing its answers if apply did not keep
/// them. That happens when an earlier attempt was the one applied, or when the answers were too
/// large to build while other entries waited. They are then replayed from the revision that the
/// transaction saw. If that revision is compacted, the client gets etcd's timeout error, which
/// means that the write may have happened.
final class RetriedTxnResults {

    private final KvReads reads;

    RetriedTxnResults(KvReads reads) {
        this.reads = reads;
    }

    /// Builds a response from the operations' answers.
    interface ResponseBuilder<T> {
        T answer(List<KvAnswer> answers);
    }

    <T> void answer(KvWrites.Written written, UnaryReply<T> reply, ResponseBuilder<T> answering) {
        if (written.hasAnswers()) {
            reply.send(answering.answer(written.result().answers()));
        } else {
            reads.onView(
                    true,
                    reply,
                    EtcdError.TIMED_OUT, // it has been carried out
                    view -> {
                        try {
                            var txn = (Command.KvTxn) written.command();
                            return answering.answer(
                                    KvReplay.answers(view, txn, written.result().verdict()));
                        } catch (CompactedException e) {
                            throw new Rejection(EtcdError.TIMED_OUT);
                        } catch (AnswerTooLargeException e) {
                            throw new Rejection(
                                    written.isChange()
                                            ? EtcdError.DONE_AND_TOO_LARGE
                                            : EtcdError.ANSWER_TOO_LARGE);
                        } catch (OtherTransactionException e) {
                            throw new AssertionError("this node made the id", e);
                        }
                    });
        }
    }
}
