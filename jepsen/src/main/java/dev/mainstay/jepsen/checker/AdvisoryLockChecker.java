package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Checks that no two sessions hold one advisory lock at a time (`two-holders`).
///
/// The calls are `lock`, `confirm` and `unlock` of `[key, grant]`, where `grant` numbers the
/// attempts to lock. A session that loses its lock must end, so each call that succeeds proves that
/// the session held the lock at some moment of that call. One grant can thus precede another only
/// if its last successful call began before the other's `lock` returned. The checker reports two
/// grants of which neither can precede the other. It needs no clock, and tolerates late answers.
public final class AdvisoryLockChecker implements Checker {

    private record Grant(Op lock, Op last) {

        boolean canPrecede(Grant other) {
            return last.begin() < other.lock.end();
        }

        @Override
        public String toString() {
            var granted = Objects.requireNonNull(lock.completion()).nanos();
            return "a session of %s had got it by %s, and held it at %s or later"
                    .formatted(
                            lock.about().node(),
                            TimeSpan.seconds(granted),
                            TimeSpan.seconds(last.invoke().nanos()));
        }
    }

    @Override
    public String name() {
        return "mutual-exclusion";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        var byKey = new TreeMap<Long, Map<Long, Grant>>();
        for (var op : history.ops()) {
            if (op.isOk()) {
                byKey.computeIfAbsent(EventValues.number(op.value(), 0), _ -> new LinkedHashMap<>())
                        .merge(
                                EventValues.number(op.value(), 1),
                                new Grant(op, op),
                                (known, _) -> new Grant(known.lock(), op));
            }
        }
        byKey.forEach((key, grants) -> judge(key, grants.values(), findings));
        return findings.verdict();
    }

    /// @param grants in the order in which they were asked for
    private static void judge(long key, Collection<Grant> grants, Findings findings) {
        findings.count("grants", grants.size());
        var open = new ArrayList<Grant>();
        for (var grant : grants) {
            open.removeIf(earlier -> earlier.last().begin() < grant.lock().begin());
            for (var earlier : open) {
                if (!earlier.canPrecede(grant) && !grant.canPrecede(earlier)) {
                    findings.add(
                            "two-holders",
                            "two sessions held the advisory lock %d\n%s\n%s"
                                    .formatted(key, earlier, grant),
                            earlier.lock(),
                            earlier.last(),
                            grant.lock(),
                            grant.last());
                }
            }
            open.add(grant);
        }
    }
}
