package dev.mainstay.server.kv;

import dev.mainstay.statemachine.apply.AnswerBudget;
import dev.mainstay.statemachine.apply.RangeRead;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayList;
import java.util.List;

/// One range, read over a fixed state: says what the state machine's own reading of it would say
/// ([RangeRead]), and does not walk over what is only counted.
final class RangeReader {

    /// The tag and the length before an entry.
    private static final int FIELD_BYTES = 6;

    /// What an entry has beside its key and its value. More than it takes at most, so that a page
    /// is full before [AnswerBudget] is.
    private static final int NUMBERS_BYTES = 70;

    /// A part of what a connection may owe: others find room beside it.
    private static final long PAGE_BYTES_MAX = 16L << 20;

    private RangeReader() {}

    static KvAnswer.Range read(ReadView view, KvOp.Range step) throws Rejection {
        return read(view, step, AnswerBudget.ofCall(), new KeyCounts());
    }

    /// @param room may be shared by several answers
    /// @param counts of ranges that were counted before
    static KvAnswer.Range read(ReadView view, KvOp.Range step, AnswerBudget room, KeyCounts counts)
            throws Rejection {
        long newest = view.position().revision();
        if (step.revision() > newest) {
            throw new Rejection(EtcdError.FUTURE_REVISION);
        }
        long revision = step.revision() == 0 ? newest : step.revision();
        if (revision < view.kvFloor()) {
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
                        ? readUpToLimit(view, step, revision, room, counts)
                        : RangeRead.answer(step, view, revision, room);
        if (room.isExceeded()) {
            throw new Rejection(EtcdError.ANSWER_TOO_LARGE);
        }
        return answer;
    }

    /// Refuses to delete what would not fit into the answer. A little later it may be more: the
    /// answer then says what was done.
    static void requireRoomForAll(ReadView view, KeyRange range) throws Rejection {
        if (range.isEmpty()) {
            return;
        }
        var room = AnswerBudget.ofCall();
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
                    return message.bytes <= ResponseBudget.ANSWER_BYTES_MAX && room.take(found);
                });
        if (message.bytes > ResponseBudget.ANSWER_BYTES_MAX || room.isExceeded()) {
            throw new Rejection(EtcdError.TOO_MUCH_TO_DELETE);
        }
    }

    /// The order of the answer is an order of the keys, and nothing is filtered out: what lies
    /// behind the limit needs only to be counted.
    private static boolean isCutWhileReading(KvOp.Range step) {
        long filters =
                step.minModRevision()
                        | step.maxModRevision()
                        | step.minCreateRevision()
                        | step.maxCreateRevision();
        return step.limit() > 0 && filters == 0 && step.sortTarget() == KvOp.SortTarget.KEY;
    }

    /// Some clients read in pages of a fixed number of keys, as Kubernetes does: a page that would
    /// be too large is a shorter one, and says that there is more.
    private static KvAnswer.Range readUpToLimit(
            ReadView view, KvOp.Range step, long revision, AnswerBudget room, KeyCounts counts) {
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
                    return room.take(one);
                });
        if (!reading.isCut || room.isExceeded()) {
            return new KvAnswer.Range(found, false, found.size());
        }
        long count = counts.count(view, step.range(), revision);
        if (!isDescending) {
            var next = new KeyRange(found.getLast().key().successor(), step.range().to());
            counts.keepRest(next, revision, count - found.size());
        }
        return new KvAnswer.Range(found, reading.isCut, count);
    }
}
