package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.checker.Anomaly;
import dev.mainstay.jepsen.checker.CheckerVerdict;
import dev.mainstay.jepsen.report.ScopedVerdict;
import dev.mainstay.jepsen.workload.WorkloadTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The checks on a run as a whole, which no single workload can make. Thread-safe.
final class RunChecks {

    // Matches the errors that a node logs before it exits on an injected disk fault.
    private static final Pattern BAD_DISK =
            Pattern.compile("No space left on device|Input/output error|StorageFailure");
    private static final Journals OF_BAD_DISKS =
            new Journals(
                    List.of(BAD_DISK, Journals.STOPPING),
                    List.of(
                            BAD_DISK,
                            // The node finds this failure by a check, so it logs no cause.
                            Pattern.compile("FATAL cannot write this member's vote to disk")));

    private final Map<String, List<Anomaly>> anomalies = new LinkedHashMap<>();
    private final List<CheckerVerdict> more = new ArrayList<>();

    RunChecks() {
        for (var checker : List.of("liveness", "faults", "exits", "journals", "workers")) {
            anomalies.put(checker, new ArrayList<>());
        }
    }

    private synchronized void add(String checker, String name, Collection<String> explanations) {
        for (var explanation : explanations) {
            anomalies
                    .computeIfAbsent(checker, _ -> new ArrayList<>())
                    .add(new Anomaly(name, List.of(), explanation));
        }
    }

    synchronized void add(CheckerVerdict verdict) {
        more.add(verdict);
    }

    void silent(Collection<Integer> nodes, Duration within) {
        if (!nodes.isEmpty()) {
            var names =
                    nodes.stream().map(WorkloadTarget::nodeName).collect(Collectors.joining(", "));
            add(
                    "liveness",
                    "not-live",
                    List.of(
                            "%s did not serve %d s after the time to recover was over"
                                    .formatted(names, within.toSeconds())));
        }
    }

    void faults(Collection<String> problems) {
        add("faults", "fault-failed", problems);
    }

    void exits(Collection<String> exits) {
        add("exits", "unlicensed-exit", exits);
    }

    void workers(Collection<String> problems) {
        add("workers", "worker-failed", problems);
    }

    /// Reports each workload without a successful operation, because such a workload proves
    /// nothing.
    void idleWorkloads(Collection<String> all, Map<String, Long> ok) {
        for (var workload : all) {
            if (ok.getOrDefault(workload, 0L) == 0) {
                add(
                        "workers",
                        "nothing-done",
                        List.of("no operation of %s was acknowledged".formatted(workload)));
            }
        }
    }

    /// @param hadBadDisk true if a disk fault was injected, so the node may log it and exit
    void journal(String node, boolean hadBadDisk, Path journal) throws IOException {
        var journals = hadBadDisk ? OF_BAD_DISKS : Journals.STRICT;
        add("journals", "journal-error", journals.complaints(node, journal));
    }

    /// Records a failed cleanup. It violates no guarantee of the cluster, but makes the verdict
    /// unknown.
    void notCleanedUp(String why) {
        add(CheckerVerdict.unknown("clean-up", why, Map.of()));
    }

    synchronized List<ScopedVerdict> judgements() {
        var judgements = new ArrayList<ScopedVerdict>();
        anomalies.forEach((checker, found) ->
                judgements.add(
                        new ScopedVerdict(
                                ScopedVerdict.RUN,
                                CheckerVerdict.of(checker, found, Map.of()),
                                0)));
        more.forEach(verdict -> judgements.add(new ScopedVerdict(ScopedVerdict.RUN, verdict, 0)));
        return judgements;
    }
}
