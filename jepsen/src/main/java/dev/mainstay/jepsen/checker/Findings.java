package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Collects a checker's anomalies: the first few of each name, and their total number. Used by one
/// thread.
final class Findings {

    private static final int KEPT_PER_NAME = 5;

    private final String checker;
    private final List<Anomaly> kept = new ArrayList<>();
    private final Map<String, Long> found = new TreeMap<>();
    private final Map<String, Long> counts = new TreeMap<>();

    Findings(String checker) {
        this.checker = checker;
    }

    void count(String what, long more) {
        counts.merge(what, more, Long::sum);
    }

    /// Records an anomaly.
    ///
    /// @param events event indexes in any order; negative indexes mean "unknown" and are dropped
    void add(String name, String explanation, List<Long> events) {
        if (found.merge(name, 1L, Long::sum) > KEPT_PER_NAME) {
            return;
        }
        var sorted = new TreeSet<>(events);
        kept.add(new Anomaly(name, List.copyOf(sorted.tailSet(0L)), explanation));
    }

    void add(String name, String explanation, Op... ops) {
        var events = new ArrayList<Long>();
        for (var op : ops) {
            events.add(op.invoke().index());
            var completion = op.completion();
            if (completion != null) {
                events.add(completion.index());
            }
        }
        add(name, explanation, events);
    }

    /// Returns how many anomalies with this name were found.
    long found(String name) {
        return found.getOrDefault(name, 0L);
    }

    CheckerVerdict verdict() {
        found.forEach((name, n) -> counts.put("found " + name, n));
        return CheckerVerdict.of(checker, kept, counts);
    }
}
