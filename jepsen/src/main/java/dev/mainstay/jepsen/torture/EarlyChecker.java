package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.checker.Anomaly;
import dev.mainstay.jepsen.report.ScopedVerdict;
import dev.mainstay.jepsen.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Checks a run's history on its own thread while it grows, and signals once when an expected
/// anomaly appears, so that the run can end early. The whole history is still checked after the
/// run.
final class EarlyChecker implements AutoCloseable {

    private static final Duration EVERY = Duration.ofSeconds(5);

    private final Path folder;
    private final List<Workload> workloads;
    private final List<String> wanted;
    private final Runnable enough;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final Thread thread;

    private EarlyChecker(
            Path folder,
            List<Workload> workloads,
            List<String> wanted,
            Runnable enough,
            Duration every) {
        this.folder = folder;
        this.workloads = List.copyOf(workloads);
        this.wanted = List.copyOf(wanted);
        this.enough = enough;
        this.thread =
                Thread.ofPlatform().name("suspicion").unstarted(() -> checkPeriodically(every));
    }

    /// @param wanted the names of the expected anomalies; if empty, no thread is started
    static EarlyChecker of(
            Path folder, List<Workload> workloads, List<String> wanted, Runnable enough) {
        return of(folder, workloads, wanted, enough, EVERY);
    }

    static EarlyChecker of(
            Path folder,
            List<Workload> workloads,
            List<String> wanted,
            Runnable enough,
            Duration every) {
        var suspicion = new EarlyChecker(folder, workloads, wanted, enough, every);
        if (!wanted.isEmpty()) {
            suspicion.thread.start();
        }
        return suspicion;
    }

    /// Returns the first wanted anomaly that occurs in the verdicts.
    static Optional<String> confirmed(Collection<ScopedVerdict> judgements, List<String> wanted) {
        var there =
                judgements.stream()
                        .flatMap(judgement -> judgement.verdict().anomalies().stream())
                        .map(Anomaly::name)
                        .collect(Collectors.toSet());
        return wanted.stream().filter(there::contains).findFirst();
    }

    private void checkPeriodically(Duration every) {
        try {
            while (!stop.await(every.toMillis(), TimeUnit.MILLISECONDS)) {
                if (isJustified()) {
                    enough.run();
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isJustified() throws InterruptedException {
        try {
            return confirmed(WorkloadChecks.judge(RunFiles.in(folder), workloads), wanted)
                    .isPresent();
        } catch (IOException e) {
            // A line was still being written. The next check will read all of it.
            return false;
        }
    }

    @Override
    public void close() {
        stop.countDown();
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
