package dev.mainstay.sql.index;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.BitSet;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.apache.lucene.util.LongHeap;
import org.jspecify.annotations.Nullable;

/// The candidates from a [VectorGraph] at one revision. They include rows that got a vector only
/// later, so a row may come more than once.
///
/// The walk through the graph stays ahead of the vectors that were taken. When the walk has visited
/// half of the graph or can reach no more, the search compares all other vectors. So it yields
/// every row in the end.
public final class VectorSearch implements NearestCandidates {

    /// One step of the beam's width takes as long as comparing so many vectors.
    private static final int VECTORS_PER_STEP = Thresholds.of(25, 3);

    /// The remaining rows of one vector.
    private record Run(double lower, VectorNode.Entry entry) {}

    private final VectorGraph graph;
    private final Object query;
    private final double deviations;
    private final long revision;
    private final long breadth;
    private final VectorNode[] nodes;
    private final int end;
    private final BitSet compared = new BitSet();

    /// The compared nodes that were not taken yet, scored by their lower bounds.
    private final LongHeap waiting = new LongHeap(1_024);

    private final PriorityQueue<Run> runs =
            new PriorityQueue<>(Comparator.comparingDouble(Run::lower));

    /// The estimators of plain and of centred tokens, once they are needed.
    private final @Nullable DistanceEstimator[] estimators = new @Nullable DistanceEstimator[2];

    /// Null once all vectors are compared.
    private @Nullable HnswWalk walk;

    /// The run whose first row [#next] has just returned.
    private @Nullable Run last;

    private int taken;
    private int reported;

    /// @param revision the graph must have all changes up to this revision
    /// @param breadth by how many vectors the beam is at least ahead of those that were taken
    public VectorSearch(
            VectorGraph graph, Object query, double deviations, long revision, long breadth) {
        this.graph = graph;
        this.query = query;
        this.deviations = deviations;
        this.revision = revision;
        this.breadth = breadth;
        // The graph grows meanwhile, and in this order each value covers the ones before it.
        int linked = graph.linked();
        var top = graph.top;
        end = graph.size;
        nodes = graph.nodes;
        if (top == null || breadth * VECTORS_PER_STEP > linked) {
            compareFrom(0);
            return;
        }
        walk = begin(top);
        graph.leftOut.forEach(this::compareIfLive);
        compareFrom(linked);
    }

    /// Also starts at the query's own vector, if the graph has it.
    private HnswWalk begin(VectorNode top) {
        var begun = new HnswWalk(nodes, end, top, this::compareChain);
        // On level 0 the chunks of one document can fill the whole beam. The sparser level 1 shows
        // whether another cluster is nearer.
        begun.descendTo(1);
        var _ = begun.widen(Math.max(1, breadth * 3 / 5), _ -> true);
        begun.descendTo(0);
        var own = graph.byId.get(graph.plain.vectorId(graph.plain.key(query)));
        if (own != null && own.links.length > 0) {
            begun.visit(own.number);
        } else if (own != null) {
            compareIfLive(own);
        }
        return begun;
    }

    private void compareFrom(int first) {
        for (int i = compared.nextClearBit(first); i < end; i = compared.nextClearBit(i + 1)) {
            compareIfLive(nodes[i]);
        }
    }

    private void compareIfLive(VectorNode node) {
        Interrupts.check();
        if (node.number < end && isLive(node)) {
            var _ = compare(node);
        }
    }

    /// Compares a node and its near-duplicates, and returns the node's score.
    private double compareChain(VectorNode node) {
        for (var alike = nextAlike(node); alike != null; alike = nextAlike(alike)) {
            compareIfLive(alike);
        }
        return compare(node);
    }

    /// A chain may lead through nodes that are newer than the search.
    private @Nullable VectorNode nextAlike(VectorNode node) {
        int number = node.nextAlike;
        return number < 0 ? null : graph.nodes[number];
    }

    private double compare(VectorNode node) {
        var key = node.key;
        var estimator = estimator(VectorTokenizer.isCentred(key));
        estimator.estimate(key);
        if (!compared.get(node.number)) {
            compared.set(node.number);
            float lower = (float) estimator.lower();
            waiting.push(
                    HnswWalk.scored(
                            lower > estimator.lower() ? Math.nextDown(lower) : lower, node.number));
        }
        return estimator.score();
    }

    private DistanceEstimator estimator(boolean isCentred) {
        var estimator = estimators[isCentred ? 1 : 0];
        if (estimator == null) {
            estimator = (isCentred ? graph.linking : graph.plain).estimator(query, deviations);
            estimators[isCentred ? 1 : 0] = estimator;
        }
        return estimator;
    }

    private boolean isLive(VectorNode node) {
        return VectorNode.live(node.first, revision) != null;
    }

    private boolean isChainLive(VectorNode first) {
        var node = first;
        while (node != null && !isLive(node)) {
            node = nextAlike(node);
        }
        return node != null;
    }

    @Override
    public boolean hasNext() {
        if (last != null) {
            var _ = addRun(last.lower, last.entry.next);
            last = null;
        }
        widen();
        while (waiting.size() > 0
                && (runs.isEmpty() || Double.compare(HnswWalk.score(waiting.top()), lower()) < 0)) {
            long nearest = waiting.pop();
            taken += addRun(HnswWalk.score(nearest), nodes[(int) nearest].first) ? 1 : 0;
            widen();
        }
        return !runs.isEmpty();
    }

    private boolean addRun(double lower, VectorNode.@Nullable Entry from) {
        var entry = VectorNode.live(from, revision);
        return entry != null && runs.add(new Run(lower, entry));
    }

    private void widen() {
        if (walk != null
                && (!walk.widen(breadth + Math.max(breadth, 3L * taken) / 2, this::isChainLive)
                        || waiting.size() == 0
                        || waiting.size() + taken > end / 2)) {
            walk = null;
            compareFrom(0);
        }
    }

    @Override
    public double lower() {
        return runs.element().lower;
    }

    @Override
    public byte[] next() {
        last = runs.remove();
        return last.entry.row;
    }

    /// Gives the other rows of the same vector an exact bound, so that only the wanted ones are
    /// fetched.
    @Override
    public void noteDistance(double distance) {
        if (last != null && last.entry.added <= revision) {
            last = new Run(distance, last.entry);
        }
    }

    @Override
    public long takeCompared() {
        long before = reported;
        reported = compared.cardinality();
        return reported - before;
    }
}
