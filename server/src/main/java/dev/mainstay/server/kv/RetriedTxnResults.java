package dev.mainstay.server.kv;

import dev.mainstay.statemachine.apply.AnswerTooLargeException;
import dev.mainstay.statemachine.apply.KvReplay;
import dev.mainstay.statemachine.apply.OtherTransactionException;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.feed.CompactedException;
import java.util.List;

/// Finds out what the steps of a transaction found, if that was not kept when it was applied:
/// because an earlier attempt was the one that was carried out, or because there was too much to
/// keep other entries waiting. The verdict is stored, and the rest is read again from the state
/// that the transaction saw. If that has been compacted, the answer is etcd's text for "it may have
/// happened".
final class RetriedTxnResults {

    private final KvReads reads;

    RetriedTxnResults(KvReads reads) {
        this.reads = reads;
    }

    /// Makes a response of what the steps found.
    interface Answering<T> {
        T answer(List<KvAnswer> answers);
    }

    <T> void answer(KvWrites.Written written, UnaryReply<T> reply, Answering<T> answering) {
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
