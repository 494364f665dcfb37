package dev.mainstay.sql.index;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.apache.lucene.util.LongHeap;
import org.apache.lucene.util.NumericUtils;

/// A best-first walk through an HNSW graph, from the top level down. Unlike the usual search with a
/// fixed `ef`, the walk can go on with a wider beam. Belongs to one thread.
///
/// The heaps hold *scored nodes*: a score and a node's number in a `long` that sorts by the score.
final class HnswWalk {

    /// The beam on the levels that only lead down. A beam of one often ends in the wrong cluster.
    private static final int DESCENT_BEAM = 4;

    private static final int HEAP_CAPACITY = 256;

    private final VectorNode[] nodes;
    private final int end;
    private final ToDoubleFunction<VectorNode> score;
    private final BitSet visited;

    /// The visited nodes whose neighbours are still to be visited.
    private final LongHeap frontier = new LongHeap(HEAP_CAPACITY);

    /// The nearest of the other visited nodes, as complements, so that the farthest is on top.
    private final LongHeap beam = new LongHeap(HEAP_CAPACITY);

    private final LongHeap behindBeam = new LongHeap(HEAP_CAPACITY);
    private int level;

    /// @param end the walk ignores the nodes from this number on
    /// @param score is called once for each visited node
    HnswWalk(VectorNode[] nodes, int end, VectorNode top, ToDoubleFunction<VectorNode> score) {
        this.nodes = nodes;
        this.end = end;
        this.score = score;
        visited = new BitSet(end);
        level = top.links.length - 1;
        visit(top.number);
    }

    static long scored(double score, int number) {
        return (long) NumericUtils.floatToSortableInt((float) score) << Integer.SIZE | number;
    }

    static float score(long scored) {
        return NumericUtils.sortableIntToFloat((int) (scored >> Integer.SIZE));
    }

    /// Visits a node, which must have links on the walk's level.
    void visit(int number) {
        if (number < end && !visited.get(number)) {
            visited.set(number);
            frontier.push(scored(score.applyAsDouble(nodes[number]), number));
        }
    }

    void descendTo(int target) {
        for (; level > target; level--) {
            var _ = widen(DESCENT_BEAM, _ -> true);
            while (beam.size() > 0) {
                frontier.push(~beam.pop());
            }
            frontier.pushAll(behindBeam);
            behindBeam.clear();
        }
    }

    /// Walks on until it has visited the neighbours of the `width` nearest nodes that count.
    /// Returns false if the walk has run out of nodes.
    boolean widen(long width, Predicate<VectorNode> counts) {
        while (beam.size() < width && behindBeam.size() > 0) {
            beam.push(~behindBeam.pop());
        }
        while (frontier.size() > 0 && (beam.size() < width || frontier.top() < ~beam.top())) {
            long nearest = frontier.pop();
            var node = nodes[(int) nearest];
            for (int neighbour : node.links[level]) {
                visit(neighbour);
            }
            if (counts.test(node)) {
                beam.push(~nearest);
                if (beam.size() > width) {
                    behindBeam.push(~beam.pop());
                }
            }
        }
        return frontier.size() > 0;
    }

    /// Returns the scored nodes of the beam, nearest first.
    long[] nearest() {
        var nearest = new long[beam.size()];
        Arrays.setAll(nearest, i -> ~beam.get(i + 1));
        Arrays.sort(nearest);
        return nearest;
    }
}
