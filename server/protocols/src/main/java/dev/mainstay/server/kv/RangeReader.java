package dev.mainstay.server.kv;

import dev.mainstay.statemachine.apply.AnswerBudget;
import dev.mainstay.statemachine.apply.RangeRead;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayList;
import java.util.List;

/// Reads one range from a view. The result matches that of the state machine ([RangeRead]), but
/// counts come from [KeyCounts] where possible, and large pages are shortened.
final class RangeReader {

    /// The tag and the length before an entry.
    private static final int FIELD_BYTES = 6;

    /// The overhead of an entry beyond its key and value. It is an overestimate, so that a page
    /// fills up before the [AnswerBudget] does.
    private static final int NUMBERS_BYTES = 70;

    /// Less than one connection's share in [ResponseQueue], so that other responses fit beside a
    /// page.
    private static final long PAGE_BYTES_MAX = 16L << 20;

    private RangeReader() {}

    /// @param budget may be shared by several answers
    /// @param counts the cache of earlier counts
    static KvAnswer.Range read(
            ReadView view, KvOp.Range step, AnswerBudget budget, KeyCounts counts)
            throws Rejection {
        long newest = view.position().revision();
        if (step.revision() > newest) {
            throw new Rejection(EtcdError.FUTURE_REVISION);
        }
        long revision = step.revision() == 0 ? newest : step.revision();
        if (revision < view.kvFloor()
                || (revision < newest && Forks.of(view).atRevision(revision) != null)) {
            throw new Rejection(EtcdError.COMPACTED);
        }
        if (step.range().isEmpty()) {
            return new KvAnswer.Range(List.of(), false, 0);
        }
        if (step.countOnly()) {
            return new KvAnswer.Range(List.of(), false, counts.count(view, step.range(), revision));
        }
        var answer =
                isCutWhileReading(step)
                        ? readUpToLimit(view, step, revision, budget, counts)
                        : RangeRead.answer(step, view, revision, budget);
        if (budget.isExceeded()) {
            throw new Rejection(EtcdError.ANSWER_TOO_LARGE);
        }
        return answer;
    }

    /// Refuses a delete whose previous values would not fit into the response. If the range grows
    /// before the delete is applied, the error then says that the delete happened.
    static void requireRoomForAll(ReadView view, KeyRange range) throws Rejection {
        if (range.isEmpty()) {
            return;
        }
        var budget = AnswerBudget.ofCall();
        var message =
                new Object() {
                    long bytes;
                };
        view.scan(
                range,
                view.position().revision(),
                false,
                (key, version) -> {
                    var found = new KvAnswer.Found(key, version);
                    message.bytes += KvResponses.keyValue(found).getSerializedSize() + FIELD_BYTES;
                    return message.bytes <= ResponseBudget.ANSWER_BYTES_MAX && budget.charge(found);
                });
        if (message.bytes > ResponseBudget.ANSWER_BYTES_MAX || budget.isExceeded()) {
            throw new Rejection(EtcdError.TOO_MUCH_TO_DELETE);
        }
    }

    /// Returns whether the scan may stop at the limit. It may if the result is in key order and
    /// unfiltered, so that the remaining keys only need counting.
    private static boolean isCutWhileReading(KvOp.Range step) {
        long filters =
                step.minModRevision()
                        | step.maxModRevision()
                        | step.minCreateRevision()
                        | step.maxCreateRevision();
        return step.limit() > 0 && filters == 0 && step.sortTarget() == KvOp.SortTarget.KEY;
    }

    /// Reads one page. Clients such as Kubernetes ask for a fixed number of keys, so a page that
    /// would be too large is shortened and has `more` set.
    private static KvAnswer.Range readUpToLimit(
            ReadView view, KvOp.Range step, long revision, AnswerBudget budget, KeyCounts counts) {
        var found = new ArrayList<KvAnswer.Found>();
        boolean isDescending = step.sortOrder() == KvOp.SortOrder.DESCEND;
        var reading =
                new Object() {
                    boolean isCut;
                    long bytes;
                };
        view.scan(
                step.range(),
                revision,
                isDescending,
                (key, version) -> {
                    var one =
                            new KvAnswer.Found(
                                    key, step.keysOnly() ? version.withoutValue() : version);
                    reading.bytes += key.length() + one.version().value().length + NUMBERS_BYTES;
                    boolean isFull = reading.bytes > PAGE_BYTES_MAX;
                    if (found.size() == step.limit() || (isFull && !found.isEmpty())) {
                        reading.isCut = true;
                        return false;
                    }
                    found.add(one);
                    return budget.charge(one);
                });
        if (!reading.isCut || budget.isExceeded()) {
            return new KvAnswer.Range(found, false, found.size());
        }
        long count = counts.count(view, step.range(), revision);
        var last = found.getLast().key();
        var rest =
                isDescending
                        ? new KeyRange(step.range().from(), last)
                        : new KeyRange(last.successor(), step.range().to());
        counts.keepRest(rest, revision, count - found.size());
        return new KvAnswer.Range(found, reading.isCut, count);
    }
}
