package dev.mainstay.sql.table;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.index.DistanceEstimator;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.index.VectorTokenizer;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.service.TableActivity;
import dev.mainstay.sql.txn.KeyCursor;
import java.util.Comparator;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Returns the rows that may be among the nearest to a vector, in no order. The sort above the scan
/// computes their distances.
///
/// The scan reads all entries of an `hnsw` or `ivfflat` index. It skips a row only if enough rows
/// that have passed the filter are nearer, so a filter never makes the result too short.
final class NearestScan implements Rows {

    /// A larger LIMIT skips no row, so that the bounds take little memory.
    private static final int COUNT_MAX = 100_000;

    /// The default of `ivfflat.probes` is as thorough as that of `hnsw.ef_search`.
    private static final int EFFORT_PER_PROBE = 40;

    private final Plan.IndexScan plan;
    private final ScanSource source;
    private final Execution execution;
    private final @Nullable StepStatistics actual;
    private final TableCounts.Counts counts;
    private final ScanProjection shape;
    private final Evaluator filter;
    private final Evaluator[] operands;
    private final int rowStorage;

    /// The least upper bounds of the rows that were returned, at most `count`; the greatest first.
    private final PriorityQueue<Double> nearest = new PriorityQueue<>(Comparator.reverseOrder());

    private long count;

    /// A row whose lower bound exceeds this is skipped.
    private double cutoff;

    /// Null while all distances are NULL, because of the query or of the entries that are read.
    private @Nullable DistanceEstimator estimator;

    private @Nullable KeyCursor entries;
    private boolean isAtNulls;

    /// Rows that were read and are not yet in `counts`.
    private long read;

    NearestScan(
            Plan.IndexScan plan,
            ScanSource source,
            Execution execution,
            TableCounts.Counts counts) {
        this.plan = plan;
        this.source = source;
        this.execution = execution;
        this.counts = counts;
        actual = execution.statistics(plan);
        shape = new ScanProjection(source, plan.columns());
        filter = Evaluators.condition(plan.filter(), execution);
        operands = Evaluators.compile(plan.keys().getFirst().expressions(), execution);
        rowStorage = source.layout().table().storage();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (entries == null) {
            begin();
        }
        for (var entry = nextEntry(); entry != null; entry = nextEntry()) {
            execution.checkCancelled();
            var key = entry.key();
            if (estimator != null) {
                // The token follows the position of its column.
                estimator.estimate(key, TableLayout.PREFIX_BYTES + 1);
                if (estimator.lower() > cutoff) {
                    continue;
                }
            }
            var row = fetch(IndexKeys.rowKey(rowStorage, key, entry.value(), entry.valueOffset()));
            if (row != null) {
                if (estimator != null) {
                    narrow(estimator.upper());
                }
                return row;
            }
        }
        return null;
    }

    private void begin() {
        var query = LargeValue.resolve(operands[0].value(Evaluator.NO_ROW, Evaluator.NO_ROW));
        count =
                operands[1].value(Evaluator.NO_ROW, Evaluator.NO_ROW) instanceof Long limit
                        ? Math.max(1, limit)
                        : Long.MAX_VALUE;
        var operatorClass = OperatorClass.of(plan.index().parts().getFirst().operatorClass());
        estimator =
                query == null
                        ? null
                        : new VectorTokenizer(operatorClass.name())
                                .estimator(query, deviations(operatorClass.method()));
        nearest.clear();
        cutoff = Double.POSITIVE_INFINITY;
        isAtNulls = false;
        entries = scan(1);
    }

    /// Returns the width of the bounds: 1.24 by default, and 2.3 for the greatest `ef_search`.
    private double deviations(IndexMethod method) {
        var settings = TokenScan.settings(execution);
        double effort =
                method == IndexMethod.HNSW
                        ? settings.applyAsDouble("hnsw.ef_search")
                        : settings.applyAsDouble("ivfflat.probes") * EFFORT_PER_PROBE;
        return Math.log1p(effort) / 3;
    }

    /// Opens the entries whose token begins with a byte: 1 for vectors, 0 for NULL.
    private KeyCursor scan(int firstByte) {
        var prefix = TableLayout.begin(new KeyBuilder(), plan.index().storage());
        var from = prefix.int1(0).int1(firstByte).toByteArray();
        return source.scan(from, IndexKeys.endOfPrefix(from), false);
    }

    /// Moves to the next entry. The rows without a vector follow only if the others are too few.
    private @Nullable KeyCursor nextEntry() {
        var cursor = Objects.requireNonNull(entries);
        if (cursor.next()) {
            return cursor;
        }
        if (isAtNulls || cutoff < Double.POSITIVE_INFINITY) {
            return null;
        }
        cursor.close();
        entries = null;
        isAtNulls = true;
        estimator = null;
        entries = scan(0);
        return nextEntry();
    }

    /// Returns null unless the row passes the filter.
    private @Nullable Object @Nullable [] fetch(byte[] key) {
        var stored = source.get(key);
        read++;
        @Nullable Object @Nullable [] row = stored == null ? null : shape.of(key, stored);
        if (row != null && filter.isTrue(row, Evaluator.NO_ROW)) {
            return shape.complete(row);
        }
        if (actual != null) {
            actual.removedByFilter++;
        }
        return null;
    }

    private void narrow(double upper) {
        if (count > COUNT_MAX) {
            return;
        }
        nearest.add(upper);
        if (nearest.size() > count) {
            nearest.remove();
        }
        if (nearest.size() == count) {
            cutoff = nearest.element();
        }
    }

    @Override
    public void allowUnread() {
        shape.allowUnread();
    }

    @Override
    public void rewind() {
        close();
    }

    @Override
    public void close() {
        counts.add(TableActivity.Kind.FETCHED, read);
        read = 0;
        if (entries != null) {
            entries.close();
            entries = null;
        }
    }
}
