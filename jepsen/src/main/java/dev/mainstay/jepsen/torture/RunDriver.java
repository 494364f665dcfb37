package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.history.HistoryFile;
import dev.mainstay.jepsen.history.HistoryWriter;
import dev.mainstay.jepsen.history.Recorder;
import dev.mainstay.jepsen.nemesis.Arena;
import dev.mainstay.jepsen.nemesis.FaultSchedule;
import dev.mainstay.jepsen.workload.Workload;
import dev.mainstay.jepsen.workload.WorkloadTarget;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Drives one run: it starts the workloads and workers, injects faults, heals them, waits until the
/// cluster serves again, and lets the workloads make their final reads.
///
/// One thread calls [#run], which leaves the history in the run's folder. Any thread may call
/// [#stop].
final class RunDriver {

    /// The faults after which a node may log a disk error and exit.
    private static final List<String> BAD_DISKS = List.of("disk/full", "disk/sync-error");

    private final Arena arena;
    private final RunPlan task;
    private final Path folder;
    private final Tally tally = new Tally();
    private final CountDownLatch stop = new CountDownLatch(1);
    private final RunChecks findings = new RunChecks();
    // Volatile, because the progress line reads it from another thread.
    private volatile @Nullable NodeMonitor monitor;
    private volatile Phase phase = Phase.BEGIN;
    // Used only by the run's own thread.
    private @Nullable MemberComparison members;
    private final Set<String> badDisks = new HashSet<>();

    /// @param folder the run's empty folder
    RunDriver(Arena arena, RunPlan task, Path folder) {
        this.arena = arena;
        this.task = task;
        this.folder = folder;
    }

    /// The phases of a run.
    enum Phase {
        BEGIN("beginning"),
        FAULTS("running"),
        RECOVERY("recovering"),
        FINISH("reading what is left"),
        OVER("over");

        private final String text;

        Phase(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    /// A run's results other than its history.
    ///
    /// @param left the skipped nemeses, each with the reason
    record Ran(RunChecks findings, Map<String, String> left, boolean isCutShort) {}

    /// Ends the run early. Active faults are still healed, and the history is still checked.
    void stop() {
        stop.countDown();
    }

    Tally tally() {
        return tally;
    }

    Phase phase() {
        return phase;
    }

    String leader() {
        var looking = monitor;
        return looking == null ? LeaderReports.UNKNOWN : looking.leader();
    }

    Ran run() throws IOException, InterruptedException {
        Map<String, String> left;
        Map<String, Path> journals;
        if (!task.capacity().judgesWaits()) {
            findings.add(UnjudgedWaits.on(task.capacity()));
        }
        try {
            left = play();
        } finally {
            // The logs of a failed run are saved too, because they may show the cause.
            journals = Journals.keep(arena, folder);
        }
        phase = Phase.OVER;
        if (members != null) {
            findings.add(members.withCalls(folder.resolve(HistoryFile.NAME)));
        }
        findings.idleWorkloads(
                task.workloads().stream().map(Workload::name).toList(), tally.okByWorkload());
        for (var journal : journals.entrySet()) {
            var name = journal.getKey();
            findings.journal(name, badDisks.contains(name), journal.getValue());
        }
        return new Ran(findings, left, stop.getCount() == 0);
    }

    /// Runs the workloads and faults, and returns the skipped nemeses.
    private Map<String, String> play() throws IOException, InterruptedException {
        try (var writer = new HistoryWriter(folder.resolve(HistoryFile.NAME));
                var clients = Clients.connect(endpoints(), task.timing().call())) {
            var recorder = Recorder.forgetful(writer.andThen(tally));
            var site = clients.site(recorder, task, arena);
            try (var _ = new DriverLog(folder, () -> recorder.nanos() / 1e9);
                    var looking =
                            new NodeMonitor(
                                    arena, recorder, tally, folder.resolve(RunFiles.SIGHTINGS))) {
                monitor = looking;
                looking.start();
                var left = attack(recorder, site);
                findings.exits(looking.exits());
                return left;
            }
        }
    }

    private List<String> endpoints() {
        var all = new ArrayList<String>();
        for (var node = 0; node < arena.size(); node++) {
            all.add(arena.endpoint(node));
        }
        return all;
    }

    private Map<String, String> attack(Recorder recorder, WorkloadTarget site)
            throws IOException, InterruptedException {
        var begun = begin(site);
        var crew = new Workers(task.capacity().load());
        Map<String, String> left;
        try {
            start(begun, site, crew);
            phase = Phase.FAULTS;
            left = faults(recorder);
            phase = Phase.RECOVERY;
            awaitServing();
            if (begun.stream().anyMatch(Workload::judgesTime)) {
                // Also in a run that is cut short, or a node would have no time to recover.
                Thread.sleep(task.timing().recovery());
            } else {
                var _ = stop.await(task.timing().recovery().toMillis(), TimeUnit.MILLISECONDS);
            }
        } finally {
            // No worker may outlive the run, even after an error.
            findings.workers(crew.stop(task.timing().call().plusSeconds(5)));
        }
        phase = Phase.FINISH;
        finish(begun, site);
        members = task.members().apply(endpoints());
        return left;
    }

    private static void start(List<Workload> workloads, WorkloadTarget site, Workers crew) {
        for (var workload : workloads) {
            for (var worker : workload.workers(site)) {
                crew.start(workload, worker);
            }
        }
    }

    /// Begins the workloads, and returns those that began successfully.
    private List<Workload> begin(WorkloadTarget site) throws InterruptedException {
        var begun = new ArrayList<Workload>();
        for (var workload : task.workloads()) {
            try {
                workload.begin(site);
                begun.add(workload);
            } catch (RuntimeException | AssertionError e) {
                findings.workers(
                        List.of(workload.name() + " could not begin: " + ErrorSummary.of(e)));
            }
        }
        return begun;
    }

    /// Injects faults until the recovery period or [#stop], then heals them all. Returns the
    /// skipped nemeses.
    private Map<String, String> faults(Recorder recorder) throws InterruptedException {
        var schedule =
                new FaultSchedule(
                        arena, recorder, task.nemeses(), task.timing().pace(), task.seed());
        var over = new CountDownLatch(1);
        var result =
                new FutureTask<FaultSchedule.Result>(() -> {
                    try {
                        return schedule.run(task.timing().faults());
                    } finally {
                        over.countDown();
                    }
                });
        var thread = Thread.ofPlatform().name("faults").start(result);
        try {
            while (!over.await(50, TimeUnit.MILLISECONDS)) {
                if (stop.getCount() == 0) {
                    thread.interrupt();
                    over.await();
                }
            }
        } catch (InterruptedException e) {
            thread.interrupt();
            thread.join();
            throw e;
        }
        try {
            var _ = result.get();
        } catch (ExecutionException e) {
            if (!isInterruption(e)) {
                findings.faults(List.of("the schedule of faults failed: " + e.getCause()));
            }
        }
        var made = schedule.result();
        findings.faults(made.problems());
        for (var nemesis : BAD_DISKS) {
            made.targets()
                    .getOrDefault(nemesis, Set.of())
                    .forEach(node -> badDisks.add(WorkloadTarget.nodeName(node)));
        }
        return made.left();
    }

    /// Returns true if an interrupt caused the exception. The interrupt that stops a run may arrive
    /// wrapped.
    private static boolean isInterruption(Throwable e) {
        for (var cause = e.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof InterruptedException) {
                return true;
            }
        }
        return false;
    }

    private void awaitServing() throws InterruptedException {
        var atMost = task.timing().serving();
        var silent = new ArrayList<Integer>();
        for (var node = 0; node < arena.size(); node++) {
            if (!arena.isRunning(node)) {
                silent.add(node);
            }
        }
        silent.addAll(arena.awaitServing(atMost));
        findings.silent(silent, atMost);
    }

    private void finish(List<Workload> begun, WorkloadTarget site) throws InterruptedException {
        var threads = new ArrayList<Thread>();
        for (var workload : begun) {
            threads.add(
                    Thread.ofVirtual()
                            .name("finish-" + workload.name())
                            .start(() -> finish(workload, site)));
        }
        var deadline = Deadline.in(task.timing().finish());
        for (var thread : threads) {
            if (!thread.join(deadline.remaining())) {
                findings.workers(List.of(thread.getName() + " took too long"));
                thread.interrupt();
                thread.join();
            }
        }
    }

    private void finish(Workload workload, WorkloadTarget site) {
        try {
            workload.finish(site);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | AssertionError e) {
            findings.workers(List.of(workload.name() + " could not finish: " + ErrorSummary.of(e)));
        }
    }
}
