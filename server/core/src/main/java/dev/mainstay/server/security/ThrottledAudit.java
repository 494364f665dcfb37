package dev.mainstay.server.security;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Limits the [Audit] lines that a client can trigger at will: each distinct line once a minute,
/// and at most 100 of them. Any thread.
public final class ThrottledAudit {

    static final int LINES_MAX = 100;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// Logins have their own limit, so that a flood of refusals cannot hide them.
    private final Minute logins = new Minute();

    private final Minute refusals = new Minute();

    public void loggedIn(String api, String user, String from, String method) {
        if (logins.shouldLog(List.of(api, user, from, method), System.nanoTime())) {
            Audit.loggedIn(api, user, from, method);
        }
    }

    public void refused(String api, String user, String from, String why) {
        if (refusals.shouldLog(List.of(api, user, from, why), System.nanoTime())) {
            Audit.refused(api, user, from, why);
        }
    }

    /// The lines logged in the current minute, which begins with the first of them.
    static final class Minute {

        private final Set<List<String>> logged = new HashSet<>();
        private long begunNanos;

        synchronized boolean shouldLog(List<String> line, long nowNanos) {
            if (logged.isEmpty() || nowNanos - begunNanos > MINUTE_NANOS) {
                logged.clear();
                begunNanos = nowNanos;
            }
            if (logged.size() > LINES_MAX || !logged.add(line)) {
                return false;
            }
            if (logged.size() > LINES_MAX) {
                Audit.suppressed(LINES_MAX);
                return false;
            }
            return true;
        }
    }
}
