package dev.mainstay.jepsen.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A finished history: events in the order of their index.
public record RunHistory(List<Event> events) {

    public RunHistory {
        events = List.copyOf(events);
    }

    /// Returns one workload's events, with their original indexes.
    public RunHistory of(String workload) {
        return new RunHistory(
                events.stream().filter(event -> event.workload().equals(workload)).toList());
    }

    /// Returns all clients' calls in invocation order, without faults.
    public List<Op> ops() {
        return pairs(false);
    }

    /// Returns the faults, each as an operation from its start until it was healed.
    public List<Op> faults() {
        return pairs(true);
    }

    private List<Op> pairs(boolean ofNemesis) {
        Map<Long, Integer> open = new HashMap<>();
        List<Op> ops = new ArrayList<>();
        for (var event : events) {
            if ((event.process() == Event.NEMESIS) != ofNemesis) {
                continue;
            }
            // Faults overlap, so they are matched by their number. A client has one call at a time.
            var who = ofNemesis ? faultKey(event) : event.process();
            if (!event.isCompletion()) {
                open.put(who, ops.size());
                ops.add(new Op(event, null));
            } else {
                var at = open.remove(who);
                if (at == null) {
                    throw new IllegalArgumentException("completes nothing: " + event);
                }
                ops.set(at, new Op(ops.get(at).invoke(), event));
            }
        }
        return List.copyOf(ops);
    }

    // Returns the fault's number, which is stored in the otherwise unused `term`.
    private static long faultKey(Event event) {
        return event.about().term();
    }
}
