package dev.mainstay.simulator.run;

import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Recorder;
import dev.mainstay.jepsen.history.RunHistory;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.simulator.cluster.ProductCalls;
import dev.mainstay.simulator.cluster.Scenario;
import dev.mainstay.simulator.cluster.SimulatedCluster;
import dev.mainstay.simulator.cluster.SimulatedNode;
import dev.mainstay.simulator.cluster.Trace;
import dev.mainstay.simulator.cluster.TwoSites;
import dev.mainstay.simulator.machine.Host;
import dev.mainstay.simulator.machine.Scheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/// One run of a [Plan]. A finding that shows during the run ends it at once.
final class Simulation {

    /// The nodes store and log this path, so it must be the same in every JVM.
    private static final Path FOLDER = Path.of("/proc/self/cwd/hosts");

    private static final Duration LENGTH_MAX = Duration.ofMinutes(10);

    private final Plan plan;
    private final Scheduler scheduler;
    private final Trace trace;
    private final Scenario scenario;
    private final List<Event> events = new ArrayList<>();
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
        var hosts = SimulatedCluster.of(scheduler, FOLDER, plan.clockPercents(), plan.settings());
        hosts.setStepTime(plan.stepTime());
        scenario =
                plan.workloads().contains(TwoSites.NAME)
                        ? new TwoSites(hosts, plan.faults(), FOLDER.resolve("archive"))
                        : new WorkloadScenario(plan, hosts, trace);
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
            scenario.nodes().forEach(SimulatedNode::checkAlive);
            return hasEnded
                    || !trace.findings().isEmpty()
                    || scheduler.now() > LENGTH_MAX.toNanos();
        });
        var history = new RunHistory(events);
        if (hasEnded) {
            scenario.check(history);
        } else if (trace.findings().isEmpty()) {
            trace.fail("no progress", "the run does not end");
        }
        var threads =
                hasEnded
                        ? ""
                        : scenario.nodes().stream()
                                        .map(SimulatedNode::threadDump)
                                        .collect(Collectors.joining())
                                + clients.threadDump();
        return new Result(plan, trace, history, scheduler.now(), threads);
    }

    private void drive() {
        try {
            scenario.run(Recorder.forgetful(this::record));
            hasEnded = true;
        } catch (BadConfig | IOException | InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private void record(Event event) {
        events.add(event);
        var failure = event.failure();
        var about = event.about();
        var text =
                String.join(
                        " ",
                        "#" + event.index(),
                        event.workload() + "/" + event.process(),
                        event.type().name(),
                        event.function(),
                        String.valueOf(event.value()),
                        about.node(),
                        about.mode(),
                        about.revision() == 0 ? "" : "revision " + about.revision(),
                        failure == null ? "" : failure.message().replace('\n', ' '));
        if (failure != null && failure.message().startsWith("XX")) {
            trace.fail("internal error", text);
        } else {
            trace.add(text);
        }
    }
}
