package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks transactions that append to lists and read them, like Elle's list-append checker.
///
/// A read of a list shows all earlier appends in order. That reveals the dependencies between
/// transactions, and a cycle proves that no valid order exists. Anomalies that the claimed
/// [IsolationLevel] forbids fail the check; others are counted as allowed.
///
/// A transaction with an unknown outcome counts as committed if any read saw one of its appends,
/// and as not executed otherwise.
///
/// The calls are `txn`, and `look` for a local read-only transaction. A `look` may miss what was
/// acknowledged before it began, but must satisfy the rest of the level.
public final class ListAppend implements Checker {

    private static final int SHOWN_PER_NAME = 5;

    private final IsolationLevel level;

    /// @param level the isolation level that the store claims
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
        new Observations(txns, anomalies::add).findAnomalies();

        var graph = new DependencyGraph(txns);
        counts.put("dependencies", (long) graph.edges());
        var cycles = new Cycles(graph, level::forbids);
        var proof = new CycleExplanation(txns);
        cycles.found().forEach(cycle -> anomalies.add(cycle.name(), proof.of(cycle)));
        cycles.allowed().forEach((name, count) -> counts.put("allowed " + name, count));
        return CheckerVerdict.of(name(), anomalies.shown, counts);
    }

    /// Counts all anomalies, and keeps the first few of each forbidden kind.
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
