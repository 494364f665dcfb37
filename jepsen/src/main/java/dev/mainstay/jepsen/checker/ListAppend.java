package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Judges transactions that append to lists and read them. Runs on its caller's thread.
///
/// A read of a list shows all appends before it, in order; so who came before whom can be told, and
/// a cycle is a proof that no order exists. Forbidden is what the claimed [IsolationLevel] forbids;
/// what else was seen is counted as allowed.
///
/// A transaction of unknown outcome is taken to have committed if anybody saw an append of it, and
/// not to have happened otherwise.
///
/// Calls are `txn`, or `look` for one that reads what a node has: that may miss what was
/// acknowledged before it began, and is held to all the rest of the level.
public final class ListAppend implements Checker {

    private static final int SHOWN_PER_NAME = 5;

    private final IsolationLevel level;

    /// @param level what the store claims
    public ListAppend(IsolationLevel level) {
        this.level = level;
    }

    @Override
    public String name() {
        return "list-append";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var txns = Transactions.of(history);
        Map<String, Long> counts = new TreeMap<>();
        counts.put("transactions", (long) txns.all().size());
        counts.put("committed", (long) txns.committed().cardinality());
        counts.put("keys", (long) txns.chains().size());
        if (!txns.flaws().isEmpty()) {
            return CheckerVerdict.unknown(name(), "no verdict: " + txns.flaws().getFirst(), counts);
        }
        var anomalies = new Shown(counts);
        new Observations(txns, anomalies::add).look();

        var graph = new DependencyGraph(txns);
        counts.put("dependencies", (long) graph.edges());
        var cycles = new Cycles(graph, level::forbids);
        var proof = new CycleExplanation(txns);
        cycles.found().forEach(cycle -> anomalies.add(cycle.name(), proof.of(cycle)));
        cycles.allowed().forEach((name, count) -> counts.put("allowed " + name, count));
        return CheckerVerdict.of(name(), anomalies.shown, counts);
    }

    /// The first few of every name that is forbidden, and the number of all.
    private final class Shown {

        private final List<Anomaly> shown = new ArrayList<>();
        private final Map<String, Integer> perName = new HashMap<>();
        private final Map<String, Long> counts;

        Shown(Map<String, Long> counts) {
            this.counts = counts;
        }

        void add(String name, Anomaly anomaly) {
            boolean isForbidden = level.forbids(name);
            counts.merge(isForbidden ? name : "allowed " + name, 1L, Long::sum);
            if (isForbidden && perName.merge(name, 1, Integer::sum) <= SHOWN_PER_NAME) {
                shown.add(anomaly);
            }
        }
    }
}
