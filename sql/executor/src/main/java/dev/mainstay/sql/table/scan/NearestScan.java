package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.index.DistanceEstimator;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.index.VectorGraph;
import dev.mainstay.sql.index.VectorTokenizer;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.statistics.TableCounts;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import java.util.Comparator;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Returns the rows that may be among the nearest to a vector, in no order. The sort above the scan
/// computes their distances.
///
/// The scan takes entries from the index's [VectorGraph] and from the transaction's own writes. If
/// the node has no graph for the snapshot, the scan reads all stored entries. It skips a row only
/// if enough rows that have passed the filter are nearer, so a filter never makes the result too
/// short.
public final class NearestScan implements Rows {

    /// A larger LIMIT skips no row, so that the bounds take little memory.
    private static final int COUNT_MAX = 100_000;

    /// The default of `ivfflat.probes` is as thorough as that of `hnsw.ef_search`.
    private static final int EFFORT_PER_PROBE = 40;

    /// The graph compares about so many entries for each candidate that it yields.
    private static final int ENTRIES_PER_CANDIDATE = 10;

    /// The bounds of about so many rows overlap with those of each wanted row.
    private static final int CANDIDATES_PER_ROW = 3;

    private final VectorGraphs graphs;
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

    /// Null if `entries` has all entries, or the search has ended.
    private VectorGraph.@Nullable Search search;

    private @Nullable KeyCursor entries;
    private boolean isAtNulls;

    /// Rows that were read and are not yet in `counts`.
    private long read;

    public NearestScan(
            Plan.IndexScan plan,
            ScanSource source,
            Execution execution,
            TableCounts.Counts counts,
            VectorGraphs graphs) {
        this.graphs = graphs;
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
        var near = nextOfGraph();
        if (near != null) {
            return near;
        }
        for (var entry = nextEntry(); entry != null; entry = nextEntry()) {
            execution.checkCancelled();
            var key = entry.key();
            if (estimator != null) {
                countCompared(1);
                estimator.estimate(key);
                if (estimator.lower() > cutoff) {
                    continue;
                }
            }
            var row = fetch(key, entry.value(), entry.valueOffset());
            if (row != null) {
                return row;
            }
        }
        return null;
    }

    private @Nullable Object @Nullable [] nextOfGraph() {
        if (search == null) {
            return null;
        }
        for (var key = search.next(cutoff); key != null; key = search.next(cutoff)) {
            execution.checkCancelled();
            // The graph also has entries that the snapshot lacks. Own writes follow in `entries`.
            var entry = source.get(key);
            if (entry != null && entry.revision() != 0) {
                var row = fetch(key, entry.value(), entry.offset());
                if (row != null) {
                    return row;
                }
            }
        }
        countCompared(search.compared());
        search = null;
        return null;
    }

    private void countCompared(long compared) {
        if (actual != null) {
            actual.entriesCompared += compared;
        }
    }

    private void begin() {
        counts.addScan(execution.env().statementMicros());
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
        var range = IndexGraph.range(plan.index().storage(), false);
        var from = range.from().bytes();
        var snapshot = source.snapshot(from);
        var found = snapshot == null ? null : graphs.find(plan.index().storage(), snapshot);
        if (snapshot == null || found == null || estimator == null || count > COUNT_MAX) {
            entries = scan(false);
            return;
        }
        search = found.graph().search(estimator, snapshot.position().revision(), breadth(found));
        entries = source.transaction().scanBuffered(from, IndexKeys.endOfPrefix(from));
    }

    /// Returns the width of the bounds: 1.24 by default, and 2.3 for the greatest `ef_search`.
    private double deviations(IndexMethod method) {
        double effort =
                method == IndexMethod.HNSW
                        ? setting("hnsw.ef_search")
                        : setting("ivfflat.probes") * EFFORT_PER_PROBE;
        return Math.log1p(effort) / 3;
    }

    /// Returns how many candidates to ask the graph for. A search of an `ivfflat` index compares
    /// about as many entries as the probed lists would have.
    private long breadth(VectorGraphs.Found found) {
        double effort =
                found.lists() == 0
                        ? setting("hnsw.ef_search")
                        : Math.max(
                                EFFORT_PER_PROBE,
                                setting("ivfflat.probes")
                                        * found.graph().count()
                                        / found.lists()
                                        / ENTRIES_PER_CANDIDATE);
        return (long) effort + CANDIDATES_PER_ROW * count;
    }

    private double setting(String name) {
        return TokenScan.settings(execution).applyAsDouble(name);
    }

    private KeyCursor scan(boolean isOfNulls) {
        var range = IndexGraph.range(plan.index().storage(), isOfNulls);
        return source.scan(range.from().bytes(), range.span().to(), false);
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
        entries = scan(true);
        return nextEntry();
    }

    /// Returns the row of the entry that was estimated last, or null unless it passes the filter.
    private @Nullable Object @Nullable [] fetch(byte[] entry, byte[] value, int offset) {
        var key = IndexKeys.rowKey(rowStorage, entry, value, offset);
        var stored = source.get(key);
        read++;
        @Nullable Object @Nullable [] row = stored == null ? null : shape.of(key, stored);
        if (row != null && filter.isTrue(row, Evaluator.NO_ROW)) {
            if (estimator != null) {
                narrow(estimator.upper());
            }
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
        counts.add(Kind.FETCHED, read);
        read = 0;
        search = null;
        if (entries != null) {
            entries.close();
            entries = null;
        }
    }
}
