package dev.mainstay.sql.session;

import java.time.Instant;

/// The time as SQL counts it.
final class SessionClock {

    private static final long EPOCH_SECONDS = 946_684_800;

    private SessionClock() {}

    /// Microseconds since 2000-01-01 UTC.
    static long micros() {
        var now = Instant.now();
        return (now.getEpochSecond() - EPOCH_SECONDS) * 1_000_000 + now.getNano() / 1_000;
    }
}
