package dev.mainstay.simulator.run;

import dev.mainstay.client.Mainstay;
import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.Recorder;
import dev.mainstay.jepsen.history.RunHistory;
import dev.mainstay.jepsen.torture.Workers;
import dev.mainstay.jepsen.workload.Workload;
import dev.mainstay.jepsen.workload.WorkloadTarget;
import dev.mainstay.jepsen.workload.Workloads;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.simulator.cluster.Injection;
import dev.mainstay.simulator.cluster.ProductCalls;
import dev.mainstay.simulator.cluster.SimulatedCluster;
import dev.mainstay.simulator.cluster.SimulatedNode;
import dev.mainstay.simulator.cluster.Trace;
import dev.mainstay.simulator.machine.Host;
import dev.mainstay.simulator.machine.Scheduler;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/// One run of a [Plan]: a new cluster, the workloads of `torture` beside the faults, a calm end,
/// and the checks. A finding that shows during the run ends it at once.
final class Simulation {

    /// The nodes store and log this path, so it must be the same in every JVM.
    private static final Path FOLDER = Path.of("/proc/self/cwd/hosts");

    private static final Duration CALL = Duration.ofSeconds(5);
    private static final Duration CALM = Duration.ofSeconds(1);
    private static final Duration EVENTFUL = Duration.ofMillis(300);
    private static final int PROGRESS_PERCENT = 60;
    private static final Duration LENGTH_MAX = Duration.ofMinutes(10);

    private final Plan plan;
    private final Scheduler scheduler;
    private final Trace trace;
    private final SimulatedCluster cluster;
    private final List<Workload> workloads;
    private final List<Event> events = new ArrayList<>();
    private Deadline calmFrom = Deadline.now();
    private boolean hasEnded;

    /// @param threads the stacks of the nodes' threads at the end of a failed run
    record Result(Plan plan, Trace trace, RunHistory history, long nanos, String threads) {

        boolean isValid() {
            return trace.findings().isEmpty();
        }
    }

    private Simulation(Plan plan) throws IOException {
        this.plan = plan;
        ProductCalls.chooseThresholds(plan.seed(), plan.tinyPercent());
        scheduler = new Scheduler(plan.seed(), plan.wakeDelay());
        scheduler.network().setLatency(plan.latency());
        trace = Trace.begin(scheduler);
        cluster = SimulatedCluster.of(scheduler, FOLDER, 0, plan.clockPercents(), plan.settings());
        workloads = plan.workloads().stream().map(Workloads::named).toList();
    }

    static Result run(Plan plan) throws IOException {
        var simulation = new Simulation(plan);
        var watchdog = StuckStep.watch(simulation.scheduler, plan.seed());
        try {
            return simulation.run();
        } finally {
            watchdog.interrupt();
            simulation.scheduler.network().shutDown();
            Directories.delete(FOLDER);
        }
    }

    private Result run() {
        var clients =
                new Host(scheduler, "clients", "127.0.0.1", 100)
                        .start(this::drive, (_, e) -> trace.fail("uncaught exception", e));
        scheduler.runUntil(() -> {
            cluster.nodes().forEach(SimulatedNode::checkAlive);
            return hasEnded
                    || !trace.findings().isEmpty()
                    || scheduler.now() > LENGTH_MAX.toNanos();
        });
        var history = new RunHistory(events);
        if (hasEnded) {
            workloads.forEach(this::check);
        } else if (trace.findings().isEmpty()) {
            trace.fail("no progress", "the run does not end");
        }
        var threads =
                hasEnded
                        ? ""
                        : cluster.nodes().stream()
                                        .map(SimulatedNode::threadDump)
                                        .collect(Collectors.joining())
                                + clients.threadDump();
        return new Result(plan, trace, history, scheduler.now(), threads);
    }

    private void drive() {
        var recorder = Recorder.forgetful(this::record);
        try {
            cluster.found();
            cluster.execute("alter system set ha.read_leases = '%s'".formatted(plan.readLeases()));
            var target = connect(recorder);
            for (var workload : workloads) {
                workload.begin(target);
            }
            hurry();
            var workers = new Workers();
            for (var workload : workloads) {
                int percent = workload.judgesTime() ? PROGRESS_PERCENT : plan.calmPercent();
                workload.workers(target)
                        .forEach(worker ->
                                workers.start(
                                        workload,
                                        new PacedWorker(
                                                worker, () -> !calmFrom.hasPassed(), percent)));
            }
            Injection.runAll(cluster, plan.faults(), recorder, this::hurry);
            cluster.awaitServing();
            calmFrom = Deadline.in(CALM);
            Thread.sleep(CALM);
            workers.stop(Duration.ofSeconds(30)).forEach(problem -> trace.fail("worker", problem));
            for (var workload : workloads) {
                workload.finish(target);
            }
            cluster.compareDigests();
            hasEnded = true;
        } catch (BadConfig | IOException | InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private WorkloadTarget connect(Recorder recorder) {
        var endpoints = cluster.endpoints();
        var database =
                Mainstay.builder(endpoints.toArray(String[]::new))
                        .timeout(CALL)
                        .attemptTimeout(CALL.dividedBy(4))
                        .connect();
        int slowness = Collections.min(plan.clockPercents()) < 100 ? Plan.DRIFT_PERCENT : 0;
        return new WorkloadTarget(
                endpoints,
                endpoints.size(),
                database,
                endpoints.stream().map(database::pinned).toList(),
                recorder,
                plan.seed(),
                "simulation/",
                CALL,
                Plan.LENGTH,
                Optional.empty(),
                slowness);
    }

    private void hurry() {
        calmFrom = Deadline.in(EVENTFUL);
    }

    private void record(Event event) {
        if (event.process() == Event.NEMESIS) {
            hurry();
        }
        events.add(event);
        var failure = event.failure();
        var about = event.about();
        var text =
                "#"
                        + event.index()
                        + " "
                        + event.workload()
                        + "/"
                        + event.process()
                        + " "
                        + event.type()
                        + " "
                        + event.function()
                        + " "
                        + event.value()
                        + (about.node().isEmpty() ? "" : " at " + about.node())
                        + (about.mode().isEmpty() ? "" : " " + about.mode())
                        + (about.revision() == 0 ? "" : " revision " + about.revision())
                        + (failure == null ? "" : ": " + failure.message().replace('\n', ' '));
        if (failure != null && failure.message().startsWith("XX")) {
            trace.fail("internal error", text);
        } else {
            trace.add(text);
        }
    }

    private void check(Workload workload) {
        var history =
                new RunHistory(
                        events.stream()
                                .filter(event ->
                                        event.process() == Event.NEMESIS
                                                || event.workload().equals(workload.name()))
                                .toList());
        if (history.ops().stream().noneMatch(Op::isOk)) {
            trace.fail("no progress", "no call of %s has succeeded".formatted(workload.name()));
        }
        for (var checker : workload.checkers()) {
            // A plan may leave no majority for most of its time, so no share of calls must succeed.
            if (!(checker instanceof Availability)) {
                for (var anomaly : checker.check(history).anomalies()) {
                    trace.fail(
                            anomaly.name() + " in " + workload.name(),
                            anomaly.explanation() + "\nsee the events " + anomaly.events());
                }
            }
        }
    }
}
