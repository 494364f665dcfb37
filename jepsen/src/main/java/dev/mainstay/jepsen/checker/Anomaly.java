package dev.mainstay.jepsen.checker;

import java.util.List;

/// A violation that a checker found.
///
/// @param name its usual name, such as `stale-read`, `G-single-realtime` or `lost-update`
/// @param events the indexes of the fewest events that show it, in order
/// @param explanation for a reader who knows the workload, one line per step
public record Anomaly(String name, List<Long> events, String explanation) {

    public Anomaly {
        events = List.copyOf(events);
    }
}
