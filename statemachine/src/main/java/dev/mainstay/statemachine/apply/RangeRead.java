package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.command.KvAnswer.Found;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.KvOp.SortOrder;
import dev.mainstay.statemachine.command.KvOp.SortTarget;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Computes the answer of a KV range from a scan, with etcd's filters, sort order, limit and count.
/// The count covers all keys in the range, regardless of limit and filters.
public final class RangeRead implements ReadView.Visitor {

    private final KvOp.Range op;
    private final AnswerBudget budget;

    /// The matches in the requested order. Never more than the limit, since the range may have
    /// millions.
    private final Collection<Found> found;

    /// The same collection as `found` if the requested order is not the scan order; else null.
    private final @Nullable TreeSet<Found> sorted;

    /// Given a sort target but no sort order, etcd sorts only the first `limit + 1` keys.
    private final long sortedMax;

    private long passed;
    private long count;

    private RangeRead(KvOp.Range op, AnswerBudget budget) {
        this.op = op;
        this.budget = budget;
        boolean isWalkInOrder =
                op.sortTarget() == SortTarget.KEY && op.sortOrder() != SortOrder.DESCEND;
        this.sorted = isWalkInOrder ? null : new TreeSet<>(order(op));
        this.sortedMax =
                op.sortOrder() == SortOrder.NONE && op.limit() > 0 && !isFiltered(op)
                        ? Math.max(op.limit(), op.limit() + 1)
                        : Long.MAX_VALUE;
        this.found = sorted == null ? new ArrayList<>() : sorted;
    }

    /// Answers `op` from a view as of `revision`, which the caller has checked against the view's
    /// KV floor and position. If the budget is exceeded, the answer is incomplete.
    public static KvAnswer.Range answer(
            KvOp.Range op, ReadView view, long revision, AnswerBudget budget) {
        return answer(op, budget, visitor -> walk(op, view, revision, visitor));
    }

    /// Answers `op` from `scan`, which visits the keys of the range in ascending order.
    static KvAnswer.Range answer(
            KvOp.Range op, AnswerBudget budget, Consumer<ReadView.Visitor> scan) {
        var read = new RangeRead(op, budget);
        scan.accept(read);
        return read.finish();
    }

    private static void walk(
            KvOp.Range op, ReadView view, long revision, ReadView.Visitor visitor) {
        if (!op.range().isOneKey()) {
            view.scan(op.range(), revision, false, visitor);
            return;
        }
        var key = op.range().from();
        var version = view.get(key, revision);
        if (version != null) {
            visitor.visit(key, version);
        }
    }

    @Override
    public boolean visit(Key key, Version version) {
        count++;
        budget.countScannedKey();
        if (!op.countOnly() && passes(version)) {
            passed++;
            if (passed <= sortedMax) {
                keep(key, version);
            }
        }
        return !budget.isExceeded();
    }

    private void keep(Key key, Version version) {
        boolean isFull = op.limit() > 0 && found.size() >= op.limit();
        if (isFull && sorted == null) {
            return;
        }
        boolean needsValue = !op.keysOnly() || op.sortTarget() == SortTarget.VALUE;
        var one = new Found(key, needsValue ? version : version.withoutValue());
        budget.charge(one);
        found.add(one);
        if (isFull && sorted != null) {
            budget.refund(sorted.removeLast());
        }
    }

    private static boolean isFiltered(KvOp.Range op) {
        return op.minModRevision() != 0
                || op.maxModRevision() != 0
                || op.minCreateRevision() != 0
                || op.maxCreateRevision() != 0;
    }

    private boolean passes(Version version) {
        return isWithin(version.modRevision(), op.minModRevision(), op.maxModRevision())
                && isWithin(
                        version.createRevision(), op.minCreateRevision(), op.maxCreateRevision());
    }

    private static boolean isWithin(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    private KvAnswer.Range finish() {
        var shown = new ArrayList<>(found);
        if (op.keysOnly()) {
            shown.replaceAll(one -> new Found(one.key(), one.version().withoutValue()));
        }
        return new KvAnswer.Range(shown, passed > shown.size(), count);
    }

    /// Returns the requested order, with ties in key order.
    private static Comparator<Found> order(KvOp.Range op) {
        Comparator<Found> order =
                switch (op.sortTarget()) {
                    case KEY -> Comparator.comparing(Found::key);
                    case VERSION -> Comparator.comparingLong(one -> one.version().version());
                    case CREATE -> Comparator.comparingLong(one -> one.version().createRevision());
                    case MOD -> Comparator.comparingLong(one -> one.version().modRevision());
                    case VALUE ->
                            (one, other) ->
                                    Arrays.compareUnsigned(
                                            one.version().value(), other.version().value());
                };
        boolean descends = op.sortOrder() == SortOrder.DESCEND;
        return (descends ? order.reversed() : order).thenComparing(Found::key);
    }
}
