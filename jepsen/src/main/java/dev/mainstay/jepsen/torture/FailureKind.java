package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.checker.Anomaly;
import dev.mainstay.jepsen.report.ScopedVerdict;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// What an anomaly says about the cluster. The gravest kind comes first.
enum FailureKind {
    /// A client saw what a guarantee forbids, or the members hold different data.
    WRONG_ANSWER,
    /// A node ended, logged an error or misreported the health, or a command on the archive failed.
    NODE_FAILURE,
    /// Clients got no answer, or waited too long for one.
    MISSING_PROGRESS,
    /// A checker, a worker or a fault did not do its work, so a wrong answer may have gone unseen.
    NOT_JUDGED;

    /// Matches the problems of faults and workers that are waits for the cluster.
    private static final Pattern WAIT =
            Pattern.compile("did not serve|served no read|never ended|took too long|no answer");

    /// Classifies an anomaly by what `results.json` keeps of it, so that `--check` agrees with the
    /// run. A name that is not listed is a wrong answer, so a new checker is never played down.
    static FailureKind of(Anomaly anomaly) {
        return switch (anomaly.name()) {
            case "long-wait",
                    "long-outage",
                    "never-recovered",
                    "slow-recovery",
                    "unavailable",
                    "always-refused",
                    "never-answered",
                    "watch-stuck",
                    "not-live",
                    "nothing-done" ->
                    MISSING_PROGRESS;
            case "unlicensed-exit",
                    "journal-error",
                    "unnamed-fault",
                    "forgotten-fault",
                    "not-verified",
                    "not-restored" ->
                    NODE_FAILURE;
            case "fault-failed", "worker-failed" -> ofProblem(anomaly.explanation());
            case "unknown" -> NOT_JUDGED;
            default -> WRONG_ANSWER;
        };
    }

    private static FailureKind ofProblem(String problem) {
        if (problem.contains("went back in time")) {
            return WRONG_ANSWER;
        }
        if (WAIT.matcher(problem).find()) {
            return MISSING_PROGRESS;
        }
        return problem.endsWith("does not run") ? NODE_FAILURE : NOT_JUDGED;
    }

    /// Lists each kind that occurs with its anomalies, such as `wrong answer: G1a, stale-read; not
    /// judged: run/digests`. A verdict that is unknown appears under its checker's name.
    static String describe(Collection<ScopedVerdict> verdicts) {
        var names = new EnumMap<FailureKind, Set<String>>(FailureKind.class);
        for (var scoped : verdicts) {
            for (var anomaly : scoped.verdict().anomalies()) {
                names.computeIfAbsent(of(anomaly), _ -> new TreeSet<>())
                        .add(anomaly.name().equals("unknown") ? scoped.id() : anomaly.name());
            }
        }
        var text = new StringJoiner("; ");
        names.forEach((kind, found) -> text.add(kind.words() + ": " + String.join(", ", found)));
        return text.toString();
    }

    String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
