package dev.mainstay.simulator.run;

import dev.mainstay.client.Mainstay;
import dev.mainstay.jepsen.checker.Availability;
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
import dev.mainstay.simulator.cluster.Scenario;
import dev.mainstay.simulator.cluster.SimulatedCluster;
import dev.mainstay.simulator.cluster.SimulatedNode;
import dev.mainstay.simulator.cluster.Trace;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One cluster runs workloads of `torture`, whose checkers then judge the history.
final class WorkloadScenario implements Scenario {

    private static final Duration CALL = Duration.ofSeconds(5);
    private static final Duration RECOVERED = Duration.ofSeconds(1);
    private static final Duration EVENTFUL = Duration.ofMillis(300);

    /// The calm rate of the workloads that watch for timeouts, which end in the middle of a fault.
    private static final int WATCHING_PERCENT = 60;

    private final Plan plan;
    private final SimulatedCluster cluster;
    private final Trace trace;
    private final List<Workload> workloads;
    private @Nullable Deadline calmFrom;

    WorkloadScenario(Plan plan, SimulatedCluster cluster, Trace trace) {
        this.plan = plan;
        this.cluster = cluster;
        this.trace = trace;
        workloads = plan.workloads().stream().map(Workloads::named).toList();
    }

    @Override
    public List<SimulatedNode> nodes() {
        return cluster.nodes();
    }

    @Override
    public void run(Recorder recorder)
            throws BadConfig, IOException, InterruptedException, ExecutionException {
        cluster.found();
        cluster.execute("alter system set ha.read_leases = '%s'".formatted(plan.readLeases()));
        var target = connect(recorder);
        for (var workload : workloads) {
            workload.begin(target);
        }
        calmFrom = Deadline.in(EVENTFUL);
        var workers = new Workers();
        for (var workload : workloads) {
            int percent =
                    workload.judgesTime() || workload.name().equals("sql-advisory")
                            ? WATCHING_PERCENT
                            : plan.calmPercent();
            for (var worker : workload.workers(target)) {
                workers.start(workload, new PacedWorker(worker, this::isEventful, percent));
            }
        }
        Injection.runAll(cluster, plan.faults(), recorder, () -> calmFrom = Deadline.in(EVENTFUL));
        cluster.awaitServing();
        calmFrom = Deadline.in(RECOVERED);
        Thread.sleep(RECOVERED);
        workers.stop(Duration.ofSeconds(30)).forEach(problem -> trace.fail("worker", problem));
        for (var workload : workloads) {
            workload.finish(target);
        }
        cluster.compareDigests();
    }

    private boolean isEventful() {
        return calmFrom != null && !calmFrom.hasPassed();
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

    @Override
    public void check(RunHistory history) {
        for (var workload : workloads) {
            Predicate<Event> concerns =
                    event ->
                            event.process() == Event.NEMESIS
                                    || event.workload().equals(workload.name());
            check(workload, new RunHistory(history.events().stream().filter(concerns).toList()));
        }
    }

    private void check(Workload workload, RunHistory history) {
        if (history.ops().stream().noneMatch(Op::isOk)) {
            trace.fail("no progress", "no call of %s has succeeded".formatted(workload.name()));
        }
        for (var checker : workload.checkers()) {
            // A plan may leave no majority for most of its time, so no share of calls must succeed.
            if (!(checker instanceof Availability)) {
                var verdict = checker.check(history);
                trace.noteWait(verdict.counts().getOrDefault("longest wait in ms", 0L));
                for (var anomaly : verdict.anomalies()) {
                    trace.fail(
                            anomaly.name() + " in " + workload.name(),
                            anomaly.explanation() + "\nsee the events " + anomaly.events());
                }
            }
        }
    }
}
