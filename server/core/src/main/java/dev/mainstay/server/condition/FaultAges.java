package dev.mainstay.server.condition;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts for how long each fault has been seen in consecutive rounds. For one thread.
final class FaultAges {

    /// A longer round means that this process was paused, and has observed nothing meanwhile.
    private static final Duration ROUND_MAX = Duration.ofSeconds(1);

    private Map<List<Object>, Duration> before = Map.of();
    private Map<List<Object>, Duration> now = new HashMap<>();
    private Duration step = Duration.ZERO;

    /// Begins a round, and forgets the faults that the last round has not seen.
    void advance(Duration elapsed) {
        step = elapsed.compareTo(ROUND_MAX) < 0 ? elapsed : ROUND_MAX;
        before = now;
        now = new HashMap<>();
    }

    /// Records that a fault is seen in this round, and returns whether it has lasted for `limit`.
    boolean hasLasted(Duration limit, Object... fault) {
        var key = List.of(fault);
        var known = before.get(key);
        var age = known == null ? Duration.ZERO : known.plus(step);
        now.put(key, age);
        return age.compareTo(limit) >= 0;
    }
}
