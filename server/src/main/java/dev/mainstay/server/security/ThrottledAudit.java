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
    private final Minute signOns = new Minute();

    private final Minute refusals = new Minute();

    public void signedOn(String door, String user, String from, String method) {
        if (signOns.isNews(List.of(door, user, from, method), System.nanoTime())) {
            Audit.signedOn(door, user, from, method);
        }
    }

    public void refused(String door, String user, String from, String why) {
        if (refusals.isNews(List.of(door, user, from, why), System.nanoTime())) {
            Audit.refused(door, user, from, why);
        }
    }

    /// The lines logged in the current minute, which begins with the first of them.
    static final class Minute {

        private final Set<List<String>> told = new HashSet<>();
        private long begunNanos;

        synchronized boolean isNews(List<String> line, long nowNanos) {
            if (told.isEmpty() || nowNanos - begunNanos > MINUTE_NANOS) {
                told.clear();
                begunNanos = nowNanos;
            }
            if (told.size() > LINES_MAX || !told.add(line)) {
                return false;
            }
            if (told.size() > LINES_MAX) {
                Audit.leavesOut(LINES_MAX);
                return false;
            }
            return true;
        }
    }
}
