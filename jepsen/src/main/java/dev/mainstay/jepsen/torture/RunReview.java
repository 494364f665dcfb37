package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.checker.CheckerVerdict.Outcome;
import dev.mainstay.jepsen.checker.RecoveryChecker;
import dev.mainstay.jepsen.checker.RevisionFloor;
import dev.mainstay.jepsen.cluster.Capacity.Verdict;
import dev.mainstay.jepsen.history.HistoryFile;
import dev.mainstay.jepsen.report.Report;
import dev.mainstay.jepsen.report.RunRecord;
import dev.mainstay.jepsen.report.ScopedVerdict;
import dev.mainstay.jepsen.workload.Workload;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Checks a run's folder, renders its report and prints a summary. Runs on its caller's thread.
final class RunReview {

    /// The limit is for each verdict, so that the consequences of a failure cannot hide its cause.
    private static final int ANOMALIES_SHOWN = 3;

    private static final int LINES_SHOWN = 12;

    private final Path folder;
    private final RunFolder.About about;
    private final PrintStream out;

    RunReview(Path folder, RunFolder.About about, PrintStream out) {
        this.folder = folder;
        this.about = about;
        this.out = out;
    }

    /// The verdicts and totals of a run.
    record Result(List<ScopedVerdict> judgements, long operations, long faults) {

        boolean isValid() {
            return judgements.stream().allMatch(judgement -> judgement.verdict().isValid());
        }

        Verdict verdict() {
            var isRestValid =
                    judgements.stream().allMatch(j -> j.verdict().isValid() || UnjudgedWaits.is(j));
            return isValid() ? Verdict.PASS : isRestValid ? Verdict.NOT_JUDGED : Verdict.FAIL;
        }

        /// Returns the overall verdict. One violation makes a run invalid, even if other verdicts
        /// are unknown.
        private String word() {
            var isInvalid =
                    judgements.stream().anyMatch(j -> j.verdict().outcome() == Outcome.INVALID);
            return isValid() ? "VALID" : isInvalid ? "INVALID" : "UNKNOWN";
        }

        /// Returns the last line that the command prints. Programs read its first seven words.
        String summary(String seed) {
            return String.format(
                    Locale.ROOT,
                    "%s: %,d operations, %,d faults, seed %s%s",
                    word(),
                    operations,
                    faults,
                    seed.isEmpty() ? "unknown" : seed,
                    switch (verdict()) {
                        case PASS -> "";
                        case NOT_JUDGED -> " (" + Verdict.NOT_JUDGED.text() + ")";
                        case FAIL -> " (" + FailureKind.describe(judgements) + ")";
                    });
        }
    }

    /// @param ofRun the verdicts on the run as a whole
    /// @param shownIn the folder for the results and the report; if empty, neither is written
    Result review(List<ScopedVerdict> ofRun, List<Workload> workloads, Optional<Path> shownIn)
            throws IOException, InterruptedException {
        var runFiles = RunFiles.in(folder);
        var all = new ArrayList<>(ofRun);
        all.addAll(ofAllWorkloads());
        all.addAll(WorkloadChecks.judge(runFiles, workloads));
        var judgements = UnjudgedWaits.counted(all);
        var anomalies = judgements.stream().flatMap(j -> j.verdict().anomalies().stream()).toList();
        var shown = runFiles.shown(anomalies);
        var bands = runFiles.bands();
        if (shownIn.isPresent()) {
            var record =
                    new RunRecord(
                            about.name(),
                            about.facts(),
                            about.fact("replay"),
                            judgements,
                            bands,
                            runFiles.sightings(),
                            about.capabilities());
            show(shownIn.get(), runFiles, record, shown);
        }
        tell(judgements);
        return new Result(List.copyOf(judgements), shown.calls().size(), bands.size());
    }

    /// Runs the checks that span workloads: a revision that one workload saw binds the strict reads
    /// of all, and a majority that serves one workload serves all.
    private List<ScopedVerdict> ofAllWorkloads() throws IOException {
        long begin = System.nanoTime();
        var floor = new RevisionFloor.Pass();
        var recovery = new RecoveryChecker();
        HistoryFile.forEach(folder.resolve(HistoryFile.NAME), floor.andThen(recovery));
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
        return List.of(
                new ScopedVerdict("all", floor.verdict(), millis),
                new ScopedVerdict("all", recovery.verdict(), millis));
    }

    private void show(Path into, RunFiles runFiles, RunRecord record, RunFiles.Shown shown)
            throws IOException {
        Files.createDirectories(into);
        runFiles.writeFaults(into);
        RunFolder.write(into, record, shown.calls());
        new Report(record, shown.calls(), shown.excerpts()).write(into).ifPresent(out::println);
    }

    private void tell(List<ScopedVerdict> judgements) {

        for (var judgement : judgements) {
            var verdict = judgement.verdict();
            out.printf(
                    "%-8s %s%n", verdict.outcome().name().toLowerCase(Locale.ROOT), judgement.id());
            int told = 0;
            for (var anomaly : verdict.anomalies()) {

                if (told++ < ANOMALIES_SHOWN) {
                    out.println("  " + anomaly.name() + ":");
                    anomaly.explanation()
                            .lines()
                            .limit(LINES_SHOWN)
                            .forEach(line -> out.println("    " + line));
                }
            }
            if (told > ANOMALIES_SHOWN) {
                out.printf("  and %d more anomalies%n", told - ANOMALIES_SHOWN);
            }
        }
    }
}
