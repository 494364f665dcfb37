package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks that leases live as long as they are kept alive, and not much longer.
///
/// Calls, with TTLs in seconds:
///
/// - `grant` of `[lease, ttl]`; `keepalive` of `[lease, ttl]`, with 0 if the lease does not exist;
/// - `attach` of `[lease]`, which puts the lease's only key; `revoke` of `[lease]`;
/// - `look` of `[lease, 1 or 0]`, a strict read of whether the key exists;
/// - `term`, which reports `[leader]` and the term as one node knows them.
///
/// A lease must not expire early: its key exists until the TTL has passed since the last
/// acknowledged renewal was *sent*. It must also expire eventually: the key is gone and renewals
/// fail once the TTL plus some slack has passed, both since the last renewal *ended* and since the
/// current leader was first seen. A new leader gives every lease its full TTL, so a leader change
/// restarts the wait.
public final class LeaseChecker implements Checker {

    private final long slackNanos;

    /// @param slack the time allowed for an expiry to go through the log
    public LeaseChecker(Duration slack) {
        slackNanos = slack.toNanos();
    }

    @Override
    public String name() {
        return "lease";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        List<Op> terms = new ArrayList<>();
        Map<Long, OneLease> leases = new HashMap<>();
        for (var op : history.ops()) {
            switch (op.function()) {
                case "term" -> terms.add(op);
                case "grant", "keepalive", "attach", "revoke", "look" ->
                        leases.computeIfAbsent(
                                        EventValues.number(op.value(), 0), _ -> new OneLease())
                                .take(op);
                default -> {
                    // A call on a lock.
                }
            }
        }
        terms.sort(Comparator.comparingLong(Op::end));
        var steady = new LeaderPeriods(terms);
        findings.count("leases", leases.size());
        findings.count("terms", steady.changes());
        leases.forEach((id, lease) -> judge(id, lease, steady, findings));
        return findings.verdict();
    }

    private void judge(long id, OneLease lease, LeaderPeriods steady, Findings findings) {
        for (var op : lease.observations) {
            if (lease.isGone(op)) {
                findings.count("seen gone", 1);
                judgeGone(id, lease, op, findings);
            } else {
                findings.count("seen alive", 1);
                judgeAlive(id, lease, op, steady, findings);
            }
        }
    }

    private static void judgeGone(long id, OneLease lease, Op op, Findings findings) {
        if (!lease.wasThere(op) || lease.isRevokeBegun(op)) {
            return;
        }
        var renewal = lease.longest();
        var answered = nanosOfEnd(op);
        if (renewal != null && answered < renewal.until()) {
            findings.add(
                    "expired-early",
                    ("lease %d was gone %d ms before its time to live had passed since "
                                    + "the renewal that event %d sent")
                            .formatted(
                                    id,
                                    Duration.ofNanos(renewal.until() - answered).toMillis(),
                                    renewal.op().begin()),
                    renewal.op(),
                    op);
        }
    }

    private void judgeAlive(
            long id, OneLease lease, Op op, LeaderPeriods steady, Findings findings) {
        var asked = op.invoke().nanos();
        var revoke = lease.revoke;
        if (revoke != null && revoke.isOk() && revoke.end() < op.begin()) {
            findings.add("outlived", "lease %d was revoked, and lives".formatted(id), revoke, op);
            return;
        }
        var last = lease.lastRenewalBefore(op);
        if (last == null || nanosOfEnd(last) > asked) {
            return;
        }
        var from = Math.max(nanosOfEnd(last), steady.since(asked));
        var late = asked - from - lease.ttlNanos() - slackNanos;
        if (late > 0) {
            findings.add(
                    "outlived",
                    ("lease %d lives %d ms longer than its time to live and the slack "
                                    + "allow, counted from its last renewal and from the last "
                                    + "change of leaders")
                            .formatted(id, Duration.ofNanos(late).toMillis()),
                    last,
                    op);
        }
    }

    private static long nanosOfEnd(Op op) {
        var completion = op.completion();
        return completion == null ? Long.MAX_VALUE : completion.nanos();
    }

    /// @param until the time until which the lease must live
    private record Renewal(Op op, long until) {}

    private static final class OneLease {

        private final List<Op> renewals = new ArrayList<>();
        private final List<Op> observations = new ArrayList<>();
        private @Nullable Op grant;
        private @Nullable Op attach;
        private @Nullable Op revoke; // unless it certainly failed

        void take(Op op) {
            switch (op.function()) {
                case "grant" -> grant = op;
                case "attach" -> attach = op;
                case "revoke" -> revoke = op.type() == Event.Type.FAIL ? revoke : op;
                default -> {
                    if (op.isOk()) {
                        observations.add(op);
                    }
                }
            }
            var isRenewal = op.function().equals("grant") || op.function().equals("keepalive");
            if (isRenewal && !(op.isOk() && isGone(op))) {
                renewals.add(op);
            }
        }

        boolean isGone(Op op) {
            return EventValues.number(op.value(), 1) == 0;
        }

        /// Returns true if the key or lease that `op` observes was certainly created before `op`
        /// began.
        boolean wasThere(Op op) {
            var made = op.function().equals("look") ? attach : grant;
            return made != null && made.isOk() && made.end() < op.begin();
        }

        boolean isRevokeBegun(Op op) {
            return revoke != null && revoke.begin() < op.end();
        }

        /// Returns the acknowledged renewal that expires last.
        @Nullable Renewal longest() {
            @Nullable Renewal best = null;
            for (var op : renewals) {
                if (op.isOk()) {
                    var ttl = Duration.ofSeconds(EventValues.number(op.value(), 1)).toNanos();
                    var until = op.invoke().nanos() + ttl;
                    best = best == null || until > best.until() ? new Renewal(op, until) : best;
                }
            }
            return best;
        }

        /// Returns the possible renewal that ended last, among the other calls that began before
        /// `look` ended.
        @Nullable Op lastRenewalBefore(Op look) {
            @Nullable Op last = null;
            for (var op : renewals) {
                var isCandidate =
                        !op.equals(look) && op.begin() < look.end() && op.type() != Event.Type.FAIL;
                if (isCandidate && (last == null || nanosOfEnd(op) > nanosOfEnd(last))) {
                    last = op;
                }
            }
            return last;
        }

        long ttlNanos() {
            var ttl = 0L;
            for (var op : renewals) {
                ttl =
                        Math.max(
                                ttl,
                                EventValues.isNull(op.value(), 1)
                                        ? 0
                                        : EventValues.number(op.value(), 1));
            }
            return Duration.ofSeconds(ttl).toNanos();
        }
    }
}
