package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.CheckerVerdict;
import dev.mainstay.jepsen.history.RunHistory;
import dev.mainstay.jepsen.report.ScopedVerdict;
import dev.mainstay.jepsen.workload.Workload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Runs the checkers of all workloads, two workloads at a time. Long histories are checked one at a
/// time, because two would not fit in memory.
final class WorkloadChecks {

    // Two histories with this many events fill half of the command's heap.
    private static final long EVENTS_OF_TWO = 800_000;
    // The run length whose history fits in a gigabyte when workloads are checked one at a time: 100
    // calls a second per workload, at a measured 700 bytes a call.
    private static final long SECONDS_PER_GIGABYTE = 7_200;

    private WorkloadChecks() {}

    /// Returns the length of the longest run whose history can be checked in this heap.
    static long secondsMax(long heapBytes) {
        return Math.round(SECONDS_PER_GIGABYTE * (heapBytes / (double) (1 << 30)));
    }

    static List<ScopedVerdict> judge(RunFiles runFiles, List<Workload> workloads)
            throws IOException, InterruptedException {
        var atATime = runFiles.eventsMax() > EVENTS_OF_TWO ? 1 : 2;
        try (var threads = Executors.newFixedThreadPool(atATime)) {
            var asked = new ArrayList<Future<List<ScopedVerdict>>>();
            for (var workload : workloads) {
                asked.add(threads.submit(() -> judge(runFiles, workload)));
            }
            var judgements = new ArrayList<ScopedVerdict>();
            try {
                for (var answer : asked) {
                    judgements.addAll(answer.get());
                }
            } catch (InterruptedException e) {
                threads.shutdownNow();
                throw e;
            }
            return judgements;
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e.getCause());
        }
    }

    private static List<ScopedVerdict> judge(RunFiles runFiles, Workload workload)
            throws IOException {
        var history = runFiles.of(workload.name());
        var judgements = new ArrayList<ScopedVerdict>();
        for (var checker : workload.checkers()) {
            long begin = System.nanoTime();
            var verdict = judge(checker, history);
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
            judgements.add(new ScopedVerdict(workload.name(), verdict, millis));
        }
        return judgements;
    }

    private static CheckerVerdict judge(Checker checker, RunHistory history) {
        try {
            return checker.check(history);
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            return CheckerVerdict.unknown(
                    checker.name(), "the checker failed: " + ErrorSummary.of(e), Map.of());
        }
    }
}
