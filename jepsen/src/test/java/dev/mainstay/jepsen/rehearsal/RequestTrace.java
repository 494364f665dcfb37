package dev.mainstay.jepsen.rehearsal;

import java.util.ArrayList;
import java.util.List;

/// Records where one request spends its time, over all its attempts. For one thread.
final class RequestTrace {

    /// @param what such as `pool leader`, or `commit on n1`
    record Phase(String what, double began, double ended) {}

    private final Timeline timeline;
    private final List<Phase> phases = new ArrayList<>();
    private String current = "not yet sent";
    private double since;

    RequestTrace(Timeline timeline, double due) {
        this.timeline = timeline;
        since = Math.min(due, timeline.now());
    }

    /// Ends the current phase, and begins the next one.
    void enter(String next) {
        var now = timeline.now();
        phases.add(new Phase(current, since, now));
        current = next;
        since = now;
    }

    List<Phase> finish() {
        enter("");
        return List.copyOf(phases);
    }
}
