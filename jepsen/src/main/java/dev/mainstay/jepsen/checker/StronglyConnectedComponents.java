package dev.mainstay.jepsen.checker;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// Finds the strongly connected components of a graph, restricted to some kinds of edges, and
/// cycles within them.
///
/// A search can forbid two [DependencyGraph#RW] edges in a row. Each node then has two states: `2 *
/// node + 1` if it was reached by such an edge, and `2 * node` otherwise.
final class StronglyConnectedComponents {

    private static final int NONE = -1;

    private final DependencyGraph graph;
    private final int kinds;
    private final boolean isSpaced;
    private final List<int[]> knots = new ArrayList<>();
    // The component of each state.
    private final int[] part;
    // The state of the last cycle search: which states it reached, by which edge, and from where.
    private final BitSet reached = new BitSet();
    private final int[] arrival;
    private final int[] cameFrom;
    private final int[] queue;
    private long edgesVisited;

    /// @param kinds a mask of the edge kinds to follow
    /// @param isSpaced true to forbid two [DependencyGraph#RW] edges in a row
    StronglyConnectedComponents(DependencyGraph graph, int kinds, boolean isSpaced) {
        this.graph = graph;
        this.kinds = kinds;
        this.isSpaced = isSpaced;
        int states = 2 * graph.nodes();
        part = new int[states];
        arrival = new int[states];
        cameFrom = new int[states];
        queue = new int[states];
        new Tarjan(states).run();
    }

    /// Returns the states of each component that has more than one.
    List<int[]> all() {
        return knots;
    }

    /// Returns how many edges the cycle searches have visited.
    long edgesVisited() {
        return edgesVisited;
    }

    /// Returns the component's internal edges of the given kinds, each of which starts a cycle.
    List<Integer> edges(int[] component, int some) {
        List<Integer> edges = new ArrayList<>();
        for (int state : component) {
            for (int at = graph.first(state / 2); at < graph.first(state / 2 + 1); at++) {
                int next = next(state, graph.outgoing(at), some);
                if (next != NONE && part[next] == part[state]) {
                    edges.add(graph.outgoing(at));
                }
            }
        }
        return edges;
    }

    /// Returns a shortest cycle that starts with this edge and continues with edges of the given
    /// kinds; empty if there is none.
    List<Integer> cycle(int first, int some) {
        int goal = 2 * graph.from(first);
        int start = next(goal, first, kinds);
        reached.clear();
        reach(start, first, NONE);
        queue[0] = start;
        for (int i = 0, known = 1; i < known; i++) {
            int state = queue[i];
            for (int at = graph.first(state / 2); at < graph.first(state / 2 + 1); at++) {
                edgesVisited++;
                int next = next(state, graph.outgoing(at), some);
                if (next == NONE || part[next] != part[goal] || reached.get(next)) {
                    continue;
                }
                reach(next, graph.outgoing(at), state);
                if (next == goal) {
                    return edgesTo(goal);
                }
                queue[known++] = next;
            }
        }
        return List.of();
    }

    private void reach(int state, int edge, int from) {
        reached.set(state);
        arrival[state] = edge;
        cameFrom[state] = from;
    }

    private List<Integer> edgesTo(int goal) {
        List<Integer> edges = new ArrayList<>();
        for (int state = goal; state != NONE; state = cameFrom[state]) {
            edges.add(arrival[state]);
        }
        return edges.reversed();
    }

    private int next(int state, int edge, int some) {
        int kind = graph.kind(edge);
        int node = graph.to(edge);
        if ((kind & some & kinds) == 0) {
            return NONE;
        }
        if (!isSpaced) {
            return 2 * node;
        }
        return switch (kind) {
            case DependencyGraph.RW -> state % 2 == 1 ? NONE : 2 * node + 1;
            case DependencyGraph.PASS -> 2 * node + state % 2;
            default -> 2 * node;
        };
    }

    /// Tarjan's algorithm, with a stack of its own instead of recursion.
    private final class Tarjan {

        private final int[] number;
        private final int[] low;
        private final int[] cursor;
        private final int[] path;
        private final int[] unassigned;
        private int pathLength;
        private int unassignedCount;
        private int numbers;
        private int parts;

        Tarjan(int states) {
            number = new int[states];
            low = new int[states];
            cursor = new int[states];
            path = new int[states];
            unassigned = new int[states];
        }

        void run() {
            for (int root = 0; root < number.length; root += 2) {
                if (number[root] == 0) {
                    enter(root);
                    while (pathLength > 0) {
                        advance(path[pathLength - 1]);
                    }
                }
            }
        }

        private void enter(int state) {
            number[state] = ++numbers;
            low[state] = numbers;
            cursor[state] = graph.first(state / 2);
            path[pathLength++] = state;
            unassigned[unassignedCount++] = state;
        }

        private void advance(int state) {
            while (cursor[state] < graph.first(state / 2 + 1)) {
                int next = next(state, graph.outgoing(cursor[state]++), kinds);
                if (next == NONE) {
                    continue;
                }
                if (number[next] == 0) {
                    enter(next);
                    return;
                }
                if (part[next] == 0) {
                    low[state] = Math.min(low[state], number[next]);
                }
            }
            pathLength--;
            if (pathLength > 0) {
                int parent = path[pathLength - 1];
                low[parent] = Math.min(low[parent], low[state]);
            }
            if (low[state] == number[state]) {
                assign(state);
            }
        }

        private void assign(int root) {
            parts++;
            int from = unassignedCount;
            do {
                from--;
                part[unassigned[from]] = parts;
            } while (unassigned[from] != root);
            if (unassignedCount - from > 1) {
                knots.add(Arrays.copyOfRange(unassigned, from, unassignedCount));
            }
            unassignedCount = from;
        }
    }
}
