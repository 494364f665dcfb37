package dev.mainstay.jepsen.schedules;

import java.time.Duration;

/// How long a session must be shown waiting for a lock before the schedule goes on. A quick pace
/// can raise a false alarm on a busy machine, so a difference that involves a wait is reported only
/// if it shows at the careful pace too.
enum Pace {
    QUICK(Duration.ofMillis(3), Duration.ofMillis(400)),
    CAREFUL(Duration.ofMillis(300), Duration.ofSeconds(4));

    /// For a session that waits on PostgreSQL too.
    final Duration expectedWait;

    final Duration unexpectedWait;

    Pace(Duration expectedWait, Duration unexpectedWait) {
        this.expectedWait = expectedWait;
        this.unexpectedWait = unexpectedWait;
    }
}
