package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.checker.CheckerVerdict;
import dev.mainstay.jepsen.cluster.Capacity;
import dev.mainstay.jepsen.report.ScopedVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The verdict `run/waits`, which a run gets at its start if the machine is too slow, and which
/// then replaces the verdicts on waits. `results.json` keeps it, so `--check` agrees with the run.
final class UnjudgedWaits {

    private static final String NAME = "waits";

    /// The checkers that limit waits. They also find hangs, which no machine excuses.
    private static final Set<String> CHECKERS =
            Set.of("waits", "health", "recovery", "availability");

    /// What a slow machine can cause with a faultless product.
    private static final Set<String> LATE =
            Set.of(
                    "long-wait",
                    "long-outage",
                    "slow-recovery",
                    "unavailable",
                    "unnamed-fault",
                    "forgotten-fault");

    private UnjudgedWaits() {}

    static CheckerVerdict on(Capacity capacity) {
        return CheckerVerdict.unknown(NAME, capacity.describe(), Map.of());
    }

    static boolean is(ScopedVerdict scoped) {
        return scoped.id().equals(ScopedVerdict.RUN + "/" + NAME);
    }

    /// Returns the verdicts that count. If the waits are not judged, their checkers appear only
    /// with a hang, and never as valid.
    static List<ScopedVerdict> counted(List<ScopedVerdict> all) {
        if (all.stream().noneMatch(UnjudgedWaits::is)) {
            return all;
        }
        var counted = new ArrayList<ScopedVerdict>();
        for (var scoped : all) {
            var verdict = scoped.verdict();
            var left = verdict.anomalies().stream().filter(a -> !LATE.contains(a.name())).toList();
            if (!CHECKERS.contains(verdict.checker())) {
                counted.add(scoped);
            } else if (!left.isEmpty()) {
                var rest =
                        new CheckerVerdict(
                                verdict.checker(), verdict.outcome(), left, verdict.counts());
                counted.add(new ScopedVerdict(scoped.scope(), rest, scoped.millis()));
            }
        }
        return counted;
    }
}
