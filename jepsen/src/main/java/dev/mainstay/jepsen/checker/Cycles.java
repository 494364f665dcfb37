package dev.mainstay.jepsen.checker;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the cycles of a dependency graph, and classifies them as anomalies. Used once, by one
/// thread.
///
/// Whether a forbidden cycle exists is decided exactly, in linear time. One cycle is reported per
/// strongly connected component: the one with the fewest kinds of edges, and then a short one.
final class Cycles {

    /// One edge of a cycle between transactions.
    ///
    /// @param key the key that causes the dependency; null if there is none
    record Step(int from, int to, int kind, @Nullable Object key) {}

    record Cycle(String name, List<Step> steps) {}

    // The number of starting edges tried in search of a short cycle. The search for a cycle with a
    // single RW edge tries all of them, up to [#EDGE_VISITS_MAX] edge visits.
    private static final int TRIES_MAX = 32;
    private static final long EDGE_VISITS_MAX = 50_000_000;

    private static final int VERSIONS = DependencyGraph.WW | DependencyGraph.PASS;
    private static final int INFORMATION = VERSIONS | DependencyGraph.WR;
    private static final int ALL = INFORMATION | DependencyGraph.RW;

    private final DependencyGraph graph;
    private final Predicate<String> isForbidden;
    private final List<Cycle> found = new ArrayList<>();
    private final Map<String, Long> allowed = new TreeMap<>();
    // The nodes of cycles already reported. A larger component around them adds nothing.
    private final BitSet reported = new BitSet();
    private long edgeVisitsLeft = EDGE_VISITS_MAX;

    Cycles(DependencyGraph graph, Predicate<String> isForbidden) {
        this.graph = graph;
        this.isForbidden = isForbidden;
        for (int order : new int[] {0, DependencyGraph.PROCESS, DependencyGraph.REALTIME}) {
            findCycles(VERSIONS | order, false);
            findCycles(INFORMATION | order, false);
            findCycles(ALL | order, true);
            findCycles(ALL | order, false);
        }
    }

    List<Cycle> found() {
        return found;
    }

    /// Returns the number of components with a permitted cycle, by anomaly name.
    Map<String, Long> allowed() {
        return allowed;
    }

    private void findCycles(int kinds, boolean isSpaced) {
        var components = new StronglyConnectedComponents(graph, kinds, isSpaced);
        for (var component : components.all()) {
            if (isReported(component)) {
                continue;
            }
            var cycle = named(plainest(components, component, kinds, isSpaced));
            if (isForbidden.test(cycle.name())) {
                found.add(cycle);
                cycle.steps().forEach(step -> reported.set(step.from()));
            } else if (cycle.name().endsWith(suffix(kinds))) {
                allowed.merge(cycle.name(), 1L, Long::sum);
            }
        }
    }

    private static String suffix(int kinds) {
        if ((kinds & DependencyGraph.REALTIME) != 0) {
            return "-realtime";
        }
        return (kinds & DependencyGraph.PROCESS) != 0 ? "-process" : "";
    }

    private boolean isReported(int[] component) {
        for (int state : component) {
            if (reported.get(state / 2)) {
                return true;
            }
        }
        return false;
    }

    private List<Integer> plainest(
            StronglyConnectedComponents components, int[] component, int kinds, boolean isSpaced) {
        if (isSpaced) {
            var single = single(components, component, kinds);
            if (!single.isEmpty()) {
                return single;
            }
        }
        var edges = components.edges(component, DependencyGraph.RW);
        if (edges.isEmpty()) {
            edges = components.edges(component, kinds);
        }
        List<Integer> shortest = List.of();
        for (int edge : edges.subList(0, Math.min(TRIES_MAX, edges.size()))) {
            var cycle = components.cycle(edge, kinds);
            if (!cycle.isEmpty() && (shortest.isEmpty() || cycle.size() < shortest.size())) {
                shortest = cycle;
            }
        }
        assert !shortest.isEmpty() : "a knot without a cycle";
        return shortest;
    }

    /// Finds a cycle with exactly one RW edge; empty if none is found.
    private List<Integer> single(
            StronglyConnectedComponents components, int[] component, int kinds) {
        List<Integer> shortest = List.of();
        int foundCount = 0;
        for (int edge : components.edges(component, DependencyGraph.RW)) {
            long before = components.edgesVisited();
            var cycle = components.cycle(edge, kinds & ~DependencyGraph.RW);
            edgeVisitsLeft -= components.edgesVisited() - before;
            if (!cycle.isEmpty() && (shortest.isEmpty() || cycle.size() < shortest.size())) {
                shortest = cycle;
            }
            foundCount += cycle.isEmpty() ? 0 : 1;
            if (foundCount == TRIES_MAX || edgeVisitsLeft < 0) {
                break;
            }
        }
        return shortest;
    }

    private Cycle named(List<Integer> edges) {
        var steps = withoutDetours(steps(edges));
        return new Cycle(name(steps), steps);
    }

    /// Converts edges to steps, skipping the nodes that stand for unseen appends.
    private List<Step> steps(List<Integer> edges) {
        List<Step> steps = new ArrayList<>();
        int shift = 0;
        while (!graph.isTxn(graph.from(edges.get(shift)))) {
            shift++;
        }
        for (int i = 0; i < edges.size(); i++) {
            int edge = edges.get((shift + i) % edges.size());
            int to = graph.to(edge);
            if (!graph.isTxn(to)) {
                i++;
                to = graph.to(edges.get((shift + i) % edges.size()));
            }
            steps.add(new Step(graph.from(edge), to, graph.kind(edge), graph.key(edge)));
        }
        return steps;
    }

    /// Merges consecutive real-time steps, since real-time order is transitive.
    private static List<Step> withoutDetours(List<Step> steps) {
        // Starts at another kind of step, so that no run of real-time steps wraps around.
        int shift = 0;
        while (steps.get(shift).kind() == DependencyGraph.REALTIME) {
            shift++;
        }
        List<Step> direct = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            var step = steps.get((shift + i) % steps.size());
            if (step.kind() == DependencyGraph.REALTIME
                    && direct.getLast().kind() == DependencyGraph.REALTIME) {
                step = new Step(direct.removeLast().from(), step.to(), step.kind(), null);
            }
            direct.add(step);
        }
        return direct;
    }

    private static String name(List<Step> steps) {
        int kinds = 0;
        int rw = 0;
        boolean isSpaced = true;
        int last = steps.getLast().kind();
        for (var step : steps) {
            kinds |= step.kind();
            if (step.kind() == DependencyGraph.RW) {
                rw++;
                isSpaced &= last != DependencyGraph.RW;
            }
            last = step.kind();
        }
        return switch (rw) {
                    case 0 -> (kinds & DependencyGraph.WR) == 0 ? "G0" : "G1c";
                    case 1 -> "G-single";
                    default -> isSpaced ? "G-nonadjacent" : "G2-item";
                }
                + suffix(kinds);
    }
}
