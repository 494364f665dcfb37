package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.index.NearestCandidates;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.index.VectorSearch;
import dev.mainstay.sql.index.VectorTokenizer;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempFile;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.statistics.TableCounts;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import dev.mainstay.sql.txn.StoredValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Returns rows in the order of their exact distances from a vector.
///
/// The candidates come from the index's graph and from the transaction's own writes or, if the node
/// has no graph for the snapshot, from all stored entries. A candidate only names a row: the row in
/// the snapshot decides the filter and the distance.
///
/// The scan works in batches. It fetches candidates until no further one seems nearer than the
/// batch's last row. A row that a later batch finds to be nearer after all is left out, to keep the
/// order. The first batch has the size of the LIMIT, so the filter never makes a result too short.
public final class NearestScan implements Rows {

    /// A larger batch takes all rows, so that its distances need not stay in memory.
    private static final int BATCH_MAX = 100_000;

    /// A search for up to so many rows seeks no spare ones.
    private static final int SHORT_SEARCH_ROWS = 40;

    /// The default of `ivfflat.probes` is as thorough as that of `hnsw.ef_search`.
    private static final int EFFORT_PER_PROBE = 40;

    /// The graph compares about so many entries for each step of its breadth.
    private static final int ENTRIES_PER_STEP = 10;

    /// Where all entries are compared, the bounds are wide enough to miss next to no row.
    /// PostgreSQL would search a small table exactly.
    private static final double THOROUGH_DEVIATIONS = 4;

    private final VectorGraphs graphs;
    private final Plan.IndexScan plan;
    private final ScanSource source;
    private final Execution execution;
    private final boolean reportsWork;
    private final @Nullable StepStatistics actual;
    private final TableCounts.Counts counts;
    private final ScanProjection shape;
    private final Evaluator filter;
    private final Evaluator value;
    private final Evaluator count;
    private final Evaluator distance;

    /// See [IndexCondition.DistanceBound].
    private record Bound(Evaluator value, Evaluator condition) {}

    private final List<Bound> bounds;

    /// The conditions of the bounds that are about the query vector of this run.
    private List<Evaluator> stops = List.of();

    /// The query vector, as the second input of `distance`.
    private final @Nullable Object[] query = {null};

    private final List<NearestCandidates> candidates = new ArrayList<>();

    /// The keys of the rows that were fetched.
    private final SpillMap seen;

    /// The fetched rows that have passed the filter.
    private final DistanceQueue found;

    /// The entries whose distance is NULL, which follow all others.
    private @Nullable KeyCursor nulls;

    private boolean hasBegun;
    private boolean isAtEnd;
    private long returned;
    private long batchEnd;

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
        shape = new ScanProjection(source, plan.columns());
        filter = Evaluators.condition(plan.filter(), execution);
        var nearest = (IndexCondition.Nearest) plan.keys().getFirst();
        reportsWork = nearest.reportsWork();
        actual = reportsWork ? execution.statistics(plan) : null;
        value = Evaluators.compile(nearest.value(), execution);
        count = Evaluators.compile(nearest.count(), execution);
        distance = Evaluators.compile(nearest.distance(), execution);
        bounds =
                nearest.bounds().stream()
                        .map(bound ->
                                new Bound(
                                        Evaluators.compile(bound.value(), execution),
                                        Evaluators.condition(bound.condition(), execution)))
                        .toList();
        seen = new SpillMap(heapLimit(), TempFile::ofSession);
        found = new DistanceQueue(heapLimit());
    }

    private long heapLimit() {
        return source.transaction().collectionLimit();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            begin();
            fillBatch(evaluate(count) instanceof Long limit ? Math.max(1, limit) : Long.MAX_VALUE);
        } else if (returned == batchEnd) {
            fillBatch(returned);
        }
        var row = found.poll();
        while (row == null && fetchNull()) {
            row = found.poll();
        }
        if (row == null) {
            return null;
        }
        returned++;
        read += reportsWork ? 0 : 1;
        return shape.complete(shape.of(row.key(), new StoredValue(row.value(), 0, row.tag())));
    }

    private static @Nullable Object evaluate(Evaluator constant) {
        return LargeValue.resolve(constant.value(Evaluator.NO_ROW, Evaluator.NO_ROW));
    }

    private void begin() {
        counts.addScan(execution.env().statementMicros());
        hasBegun = true;
        isAtEnd = false;
        returned = 0;
        var vector = evaluate(value);
        query[0] = vector;
        stops =
                bounds.stream()
                        .filter(bound -> Objects.equals(evaluate(bound.value), vector))
                        .map(Bound::condition)
                        .toList();
        if (vector != null) {
            openCandidates(vector);
        }
    }

    private void openCandidates(Object vector) {
        var from = IndexGraph.range(plan.index().storage(), false).from().bytes();
        var to = IndexKeys.endOfPrefix(from);
        var snapshot = source.snapshot(from);
        var graph = snapshot == null ? null : graphs.find(plan.index().storage(), snapshot);
        if (snapshot != null && graph != null) {
            long revision = snapshot.position().revision();
            candidates.add(
                    new VectorSearch(
                            graph.graph(), vector, deviations(graph), revision, breadth(graph)));
        }
        var operatorClass = OperatorClass.of(plan.index().parts().getFirst().operatorClass());
        candidates.add(
                new ScannedCandidates(
                        () ->
                                graph == null
                                        ? source.scan(from, to, false)
                                        : source.transaction().scanBuffered(from, to),
                        () ->
                                new VectorTokenizer(operatorClass.name())
                                        .estimator(vector, THOROUGH_DEVIATIONS),
                        heapLimit()));
    }

    /// Returns the width of the bounds: 1.9 by default, and 3.5 for the greatest `ef_search`.
    private double deviations(VectorGraphs.Found graph) {
        double effort =
                graph.lists() == 0
                        ? setting("hnsw.ef_search")
                        : setting("ivfflat.probes") * EFFORT_PER_PROBE;
        return graph.graph().linked() == 0 ? THOROUGH_DEVIATIONS : Math.log1p(effort) / 2;
    }

    /// A search of an `ivfflat` index compares about as many entries as the probed lists would
    /// have.
    private long breadth(VectorGraphs.Found graph) {
        if (graph.lists() == 0) {
            return (long) setting("hnsw.ef_search");
        }
        double entries = setting("ivfflat.probes") * graph.graph().count() / graph.lists();
        return (long) Math.max(EFFORT_PER_PROBE, entries / ENTRIES_PER_STEP);
    }

    private double setting(String name) {
        return TokenScan.settings(execution).applyAsDouble(name);
    }

    /// Fetches candidates until `found` begins with the next `size` rows, or has all that are left.
    private void fillBatch(long size) {
        // The ranks of the batch's rows, the greatest first.
        var batch = new PriorityQueue<Long>(Comparator.reverseOrder());
        long wanted = size > BATCH_MAX ? size : size + spareRows(returned + size);
        long kept = size > BATCH_MAX ? 0 : wanted;
        found.forNearest(kept, batch::add);
        var from = nearestCandidates();
        while (from != null
                && (batch.size() < wanted || DistanceQueue.rank(from.lower()) < batch.element())) {
            var row = fetch(from.next());
            // An own write may have given the row another vector than the candidate had.
            if (row != null && row.tag() != 0) {
                from.noteDistance(DistanceQueue.distance(row.rank()));
            }
            if (row != null && found.add(row)) {
                batch.add(row.rank());
                if (batch.size() > kept) {
                    batch.remove();
                }
            }
            from = nearestCandidates();
        }
        batchEnd = from == null ? Long.MAX_VALUE : returned + size;
        if (actual != null) {
            for (var each : candidates) {
                actual.entriesCompared += each.takeCompared();
            }
        }
    }

    /// Returns how many rows a batch seeks beyond its end. Far from the query the distances lie so
    /// densely that some bound at the end of each batch is wrong.
    private static long spareRows(long end) {
        return Math.max(0, end - SHORT_SEARCH_ROWS) / 4;
    }

    /// Returns the source of the nearest candidate, or null if no candidate can pass the filter.
    private @Nullable NearestCandidates nearestCandidates() {
        NearestCandidates nearest = null;
        for (var each : candidates) {
            if (each.hasNext()
                    && (nearest == null || Double.compare(each.lower(), nearest.lower()) < 0)) {
                nearest = each;
            }
        }
        return nearest == null
                        || (Double.isFinite(nearest.lower()) && isOutOfBounds(nearest.lower()))
                ? null
                : nearest;
    }

    private boolean isOutOfBounds(@Nullable Double least) {
        @Nullable Object[] input = {least};
        for (var stop : stops) {
            if (!stop.isTrue(input, Evaluator.NO_ROW)) {
                return true;
            }
        }
        return false;
    }

    /// Fetches the row of the next entry whose distance is NULL. Returns false at the end.
    private boolean fetchNull() {
        if (isAtEnd || isOutOfBounds(null)) {
            return false;
        }
        if (nulls == null) {
            int storage = plan.index().storage();
            var to = IndexGraph.range(storage, query[0] != null).span().to();
            nulls = source.scan(IndexGraph.range(storage, true).from().bytes(), to, false);
        }
        isAtEnd = !nulls.next();
        var row = isAtEnd ? null : fetch(ScannedCandidates.row(nulls));
        if (row != null) {
            found.add(row);
        }
        return !isAtEnd;
    }

    /// Returns a row with its revision as the tag, or null if the row was fetched before, is not in
    /// the snapshot, or fails the filter.
    private DistanceQueue.@Nullable Item fetch(byte[] suffix) {
        execution.checkCancelled();
        if (seen.findTag(suffix, SpillMap.NEWEST) != SpillMap.NO_TAG) {
            return null;
        }
        seen.put(suffix, 0, null);
        var key = RowVectors.rowKey(source.layout(), suffix);
        var stored = source.get(key);
        if (stored == null) {
            return null;
        }
        read += reportsWork ? 1 : 0;
        @Nullable Object[] row = shape.of(key, stored);
        if (!filter.isTrue(row, Evaluator.NO_ROW)) {
            if (actual != null) {
                actual.removedByFilter++;
            }
            return null;
        }
        return new DistanceQueue.Item(
                distance.value(row, query) instanceof Double exact
                        ? DistanceQueue.rank(exact)
                        : DistanceQueue.NULL_RANK,
                key,
                stored.revision(),
                Arrays.copyOfRange(stored.value(), stored.offset(), stored.value().length));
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
        hasBegun = false;
        candidates.forEach(NearestCandidates::close);
        candidates.clear();
        seen.close();
        found.close();
        if (nulls != null) {
            nulls.close();
            nulls = null;
        }
    }
}
