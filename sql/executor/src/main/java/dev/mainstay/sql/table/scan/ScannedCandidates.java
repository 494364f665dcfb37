package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.index.DistanceEstimator;
import dev.mainstay.sql.index.NearestCandidates;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Comparator;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The candidates among entries that no graph has. A first pass over the entries keeps the nearest
/// ones, which are enough for most searches. A second pass sorts all others.
final class ScannedCandidates implements NearestCandidates {

    private static final int FIRST_PASS_ROWS = Thresholds.of(1_000, 5);
    private static final byte[] NO_VALUE = {};

    private final Supplier<KeyCursor> entries;
    private final Supplier<DistanceEstimator> estimators;
    private final DistanceQueue queue;

    /// The queue has got all entries up to this rank.
    private long completeUpTo = Long.MIN_VALUE;

    private DistanceQueue.@Nullable Item head;
    private long compared;

    ScannedCandidates(
            Supplier<KeyCursor> entries, Supplier<DistanceEstimator> estimators, long heapLimit) {
        this.entries = entries;
        this.estimators = estimators;
        queue = new DistanceQueue(heapLimit);
    }

    @Override
    public boolean hasNext() {
        head = head == null ? queue.poll() : head;
        if (completeUpTo < Long.MAX_VALUE && (head == null || head.rank() > completeUpTo)) {
            scan();
            head = queue.poll();
        }
        return head != null;
    }

    private void scan() {
        queue.close();
        long after = completeUpTo;
        completeUpTo = Long.MAX_VALUE;
        var nearest = new PriorityQueue<Long>(Comparator.reverseOrder());
        DistanceEstimator estimator = null;
        try (var cursor = entries.get()) {
            while (cursor.next()) {
                Interrupts.check();
                estimator = estimator == null ? estimators.get() : estimator;
                estimator.estimate(cursor.key());
                compared += after == Long.MIN_VALUE ? 1 : 0;
                long rank = DistanceQueue.rank(estimator.lower());
                if (rank <= after || rank > completeUpTo) {
                    continue;
                }
                queue.add(new DistanceQueue.Item(rank, row(cursor), 0, NO_VALUE));
                if (after == Long.MIN_VALUE) {
                    nearest.add(rank);
                    completeUpTo =
                            nearest.size() > FIRST_PASS_ROWS ? nearest.remove() : completeUpTo;
                }
            }
        }
    }

    /// Returns the key of an entry's row without its storage number.
    static byte[] row(KeyCursor entry) {
        return TableLayout.suffix(
                IndexKeys.rowKey(0, entry.key(), entry.value(), entry.valueOffset()));
    }

    @Override
    public double lower() {
        return DistanceQueue.distance(Objects.requireNonNull(head).rank());
    }

    @Override
    public byte[] next() {
        var row = Objects.requireNonNull(head).key();
        head = null;
        return row;
    }

    @Override
    public long takeCompared() {
        long count = compared;
        compared = 0;
        return count;
    }

    @Override
    public void close() {
        queue.close();
    }
}
