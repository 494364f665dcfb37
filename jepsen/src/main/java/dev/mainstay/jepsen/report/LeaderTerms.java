package dev.mainstay.jepsen.report;

import dev.mainstay.jepsen.report.NodeSample.State;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The leader and term over time, derived from the node samples. Immutable.
public final class LeaderTerms {

    /// A node was seen to lead a new term.
    public record Change(double seconds, int node, long term) {}

    /// A period in which a node's state and term did not change.
    record Stretch(double from, double to, State state, long term) {}

    private final List<NodeSample> sightings;
    private final List<Change> changes;

    /// @param sightings in order of time
    public LeaderTerms(List<NodeSample> sightings) {
        this.sightings = List.copyOf(sightings);
        this.changes = changes(this.sightings);
    }

    private static List<Change> changes(List<NodeSample> sightings) {
        var changes = new ArrayList<Change>();
        long highest = 0;
        for (var seen : sightings) {
            if (seen.state() == State.LEADS && seen.term() > highest) {
                highest = seen.term();
                changes.add(new Change(seen.nanos() / 1e9, seen.node(), seen.term()));
            }
        }
        return List.copyOf(changes);
    }

    /// Returns all leaders, including the first.
    List<Change> all() {
        return changes;
    }

    /// Returns the leader changes, which exclude the first leader.
    public List<Change> changes() {
        return changes.isEmpty() ? changes : changes.subList(1, changes.size());
    }

    List<Integer> nodes() {
        return sightings.stream().map(NodeSample::node).distinct().sorted().toList();
    }

    /// Returns one node's consecutive periods up to the end of the run.
    List<Stretch> of(int node, double endSeconds) {
        var stretches = new ArrayList<Stretch>();
        NodeSample first = null;
        for (var seen : sightings) {
            if (seen.node() != node) {
                continue;
            }
            if (first == null) {
                first = seen;
            } else if (seen.state() != first.state() || seen.term() != first.term()) {
                stretches.add(stretch(first, seen.nanos() / 1e9));
                first = seen;
            }
        }
        if (first != null) {
            stretches.add(stretch(first, endSeconds));
        }
        return stretches;
    }

    private static Stretch stretch(NodeSample first, double to) {
        return new Stretch(first.nanos() / 1e9, to, first.state(), first.term());
    }

    /// How many log entries a node was behind the most advanced node at one moment.
    record Lag(double seconds, long entries) {}

    List<Lag> lag(int node) {
        var newest = new TreeMap<Integer, Long>();
        var lags = new ArrayList<Lag>();
        for (var seen : sightings) {
            if (seen.applied() > 0) {
                newest.put(seen.node(), seen.applied());
            }
            if (seen.node() == node && newest.containsKey(node)) {
                long most = newest.values().stream().mapToLong(Long::longValue).max().orElse(0);
                lags.add(new Lag(seen.nanos() / 1e9, most - newest.get(node)));
            }
        }
        return lags;
    }
}
