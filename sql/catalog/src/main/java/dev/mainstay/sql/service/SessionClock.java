package dev.mainstay.sql.service;

import java.time.Instant;

/// The wall clock, in PostgreSQL's timestamp representation.
public final class SessionClock {

    private static final long EPOCH_SECONDS = 946_684_800;

    private SessionClock() {}

    /// Returns the microseconds since 2000-01-01 UTC.
    public static long micros() {
        var now = Instant.now();
        return (now.getEpochSecond() - EPOCH_SECONDS) * 1_000_000 + now.getNano() / 1_000;
    }
}
