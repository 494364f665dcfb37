package dev.mainstay.sql.index;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Links nodes into an HNSW graph (Malkov and Yashunin), while searches read the graph.
///
/// Near-duplicates would fill each other's lists of neighbours, and cut themselves off from the
/// graph. So only the first one gets links, and the others are chained to it.
///
/// @param neighbours the option `m`
/// @param buildBreadth the option `ef_construction`
record HnswLinker(VectorNode[] nodes, VectorTokenizer tokenizer, int neighbours, int buildBreadth) {

    /// Links a node whose number is above those of all linked nodes.
    ///
    /// @param top the node with the most levels, or null if the graph is empty
    void link(VectorNode node, @Nullable VectorNode top) {
        double random = 1 - new SplittableRandom(node.id).nextDouble();
        var links = new int[1 + (int) (-Math.log(random) / Math.log(neighbours))][0];
        if (top != null) {
            var key = node.key;
            var walk =
                    new HnswWalk(
                            nodes, node.number, top, other -> tokenizer.distance(key, other.key));
            for (int level = Math.min(links.length, top.links.length) - 1; level >= 0; level--) {
                walk.descendTo(level);
                var _ = walk.widen(buildBreadth, _ -> true);
                links[level] = select(walk.nearest(), neighbours, degree(level));
            }
            var nearest = nodes[links[0][0]];
            if (tokenizer.areAlike(key, nearest.key)) {
                node.nextAlike = nearest.nextAlike;
                nearest.nextAlike = node.number;
                return;
            }
        }
        node.links = links;
        for (int level = 0; level < links.length; level++) {
            for (int neighbour : links[level]) {
                addLink(nodes[neighbour], level, node.number);
            }
        }
    }

    private int degree(int level) {
        return level == 0 ? 2 * neighbours : neighbours;
    }

    /// Lets a list grow a quarter beyond its degree, because pruning it takes quadratic time.
    private void addLink(VectorNode from, int level, int to) {
        var links = from.links.clone();
        var list = Arrays.copyOf(links[level], links[level].length + 1);
        list[list.length - 1] = to;
        links[level] = list;
        if (list.length > degree(level) * 5 / 4) {
            var scored = new long[list.length];
            Arrays.setAll(
                    scored,
                    i ->
                            HnswWalk.scored(
                                    tokenizer.distance(from.key, nodes[list[i]].key), list[i]));
            Arrays.sort(scored);
            links[level] = select(scored, degree(level), degree(level));
        }
        from.links = links;
    }

    /// Chooses up to `most` candidates that lie in different directions, and fills up to `least`
    /// with the nearest of the others.
    ///
    /// @param candidates scored nodes, nearest first
    private int[] select(long[] candidates, int least, int most) {
        var chosen = new int[most];
        var skipped = new int[candidates.length];
        int count = 0;
        int skips = 0;
        for (int i = 0; i < candidates.length && count < most; i++) {
            if (isNearerToAny(candidates[i], chosen, count)) {
                skipped[skips++] = (int) candidates[i];
            } else {
                chosen[count++] = (int) candidates[i];
            }
        }
        int filling = Math.clamp(least - count, 0, skips);
        System.arraycopy(skipped, 0, chosen, count, filling);
        return Arrays.copyOf(chosen, count + filling);
    }

    private boolean isNearerToAny(long candidate, int[] chosen, int count) {
        var key = nodes[(int) candidate].key;
        for (int i = 0; i < count; i++) {
            if ((float) tokenizer.distance(key, nodes[chosen[i]].key)
                    <= HnswWalk.score(candidate)) {
                return true;
            }
        }
        return false;
    }
}
