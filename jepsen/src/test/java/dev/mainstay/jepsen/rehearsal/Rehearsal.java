package dev.mainstay.jepsen.rehearsal;

import dev.mainstay.jepsen.cluster.Capacity;
import dev.mainstay.jepsen.rehearsal.Timeline.Action;
import dev.mainstay.jepsen.torture.DriverLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/// The course of a rehearsal. Four threads run side by side: the traffic, the incidents, the
/// maintenance, and the sampling of memory and disks.
///
/// The incidents end after 60 % of the time, because a restart would hide a leak of memory. From
/// then on only the leadership moves.
final class Rehearsal {

    /// @param minutes the least length: every kind of step runs, however long that takes
    /// @param rate requests a second at the full load
    /// @param incident the only kind of incident, or `all`
    /// @param upgrade the unpacked package to which the nodes are upgraded
    record Plan(
            long seed,
            int minutes,
            int rate,
            Capacity capacity,
            String incident,
            Path upgrade,
            Path folder) {}

    private final Plan plan;
    private final Sites sites;
    private final Subscriber subscriber;
    private final Shop shop = new Shop();
    private final Timeline timeline;
    private final Usage usage;
    private final Maintenance maintenance;
    private final CountDownLatch upgraded = new CountDownLatch(1);
    // Keeps the working memory of a dump or a load out of the heap histograms.
    private final Semaphore maintaining = new Semaphore(1, true);
    private volatile boolean haveIncidentsEnded;
    private volatile boolean hasMaintenanceEnded;
    private volatile boolean hasFailed;

    private Rehearsal(Plan plan, Sites sites, Subscriber subscriber) {
        this.plan = plan;
        this.sites = sites;
        this.subscriber = subscriber;
        timeline = new Timeline(plan.capacity());
        usage = new Usage(sites, timeline);
        maintenance =
                new Maintenance(
                        sites, subscriber, shop, timeline, plan.seed() + 1_000_003, plan.folder());
    }

    /// Runs the rehearsal on hosts whose nodes have never started, and writes the report.
    static Timeline run(Plan plan, Sites sites, Subscriber subscriber) throws Exception {
        sites.startPrimary();
        var postgres = sites.leader(sites.primary()).database("postgres");
        postgres.run("CREATE DATABASE " + Sites.DATABASE);
        postgres.run("ALTER SYSTEM SET ha.archive = '%s'".formatted(Sites.ARCHIVE));
        sites.shop().run(Database.script("tables.sql") + Database.script("primary.sql"));
        subscriber.subscribe(sites);
        sites.startStandby();
        sites.awaitHealth();
        var rehearsal = new Rehearsal(plan, sites, subscriber);
        rehearsal.run();
        return rehearsal.timeline;
    }

    private void run() throws Exception {
        var rate = plan.rate() * plan.capacity().load();
        var checks = new FinalChecks(sites, subscriber, timeline);
        try (var _ = new DriverLog(plan.folder(), timeline::now);
                var pools = new ConnectionPools(sites)) {
            var traffic = new Traffic(sites, pools, timeline);
            try (var threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
                threads.execute(() ->
                        attempt(
                                "the traffic",
                                () -> traffic.send(shop, plan.seed(), rate, this::isOver)));
                threads.execute(() -> attempt("the sampling", () -> usage.sample(this::isOver)));
                threads.execute(() -> attempt("the maintenance", this::maintain));
                attempt("the incidents", () -> runIncidents(pools));
                haveIncidentsEnded = true;
                upgraded.countDown();
            }
            traffic.judge();
            if (!hasFailed) {
                attempt(
                        "the final checks",
                        () -> {
                            drain(traffic);
                            checks.checkApplication(shop);
                            checks.checkCopies(plan.upgrade());
                        });
            }
        }
        checks.checkErrors();
        new RehearsalReport(plan, timeline, usage.samples()).write();
    }

    private boolean isOver() {
        return hasFailed || (haveIncidentsEnded && hasMaintenanceEnded);
    }

    /// Runs a part, whose failure ends the other parts after their current step.
    private void attempt(String part, Action action) {
        try {
            action.run();
        } catch (Exception | AssertionError e) {
            hasFailed = true;
            timeline.judge(part + " can be completed", false, e.toString());
        }
    }

    private void runIncidents(ConnectionPools pools) throws Exception {
        var seconds = plan.minutes() * 60.0;
        var incidents = new Incidents(sites, timeline, plan.seed() + 2_000_003);
        timeline.sleepUntil(timeline.now() + 0.03 * seconds);
        incidents.upgrade(plan.upgrade());
        pools.addDriver();
        upgraded.countDown();
        var steps = new ArrayList<Action>();
        for (var round = 0; round < Math.max(1, plan.minutes() / 20); round++) {
            steps.addAll(incidents.round(plan.incident()));
        }
        spread(steps, 0.6 * seconds);
        // Each node leads once or twice, and so fills the caches of a leader, before the
        // measurement.
        spread(
                List.of(incidents::switchOver, incidents::switchOver),
                timeline.now() + 0.1 * seconds);
        if (!hasFailed) {
            var before = holdings("heap-before.txt");
            var end = Math.max(seconds, timeline.now() + 0.2 * seconds);
            spread(List.of(incidents::switchOver, incidents::switchOver), end);
            usage.judge(before, holdings("heap-after.txt"));
        }
    }

    /// A histogram stops a node, and on a busy machine a leader for long enough to be replaced.
    private List<Usage.Holdings> holdings(String file) throws Exception {
        var holdings = new ArrayList<Usage.Holdings>();
        maintaining.acquire();
        try {
            timeline.step(
                    "pause each node for a heap histogram",
                    Timeline.Effect.PAUSES_NODES,
                    () -> holdings.addAll(usage.holdings(file)));
        } finally {
            maintaining.release();
        }
        return holdings;
    }

    /// Runs the steps at equal distances, and returns at the time `end` or later. A step that is
    /// late begins at once.
    private void spread(List<Action> steps, double end) throws Exception {
        var began = timeline.now();
        for (var i = 0; i <= steps.size() && !hasFailed; i++) {
            timeline.sleepUntil(began + (end - began) * (i + 1) / (steps.size() + 1));
            if (i < steps.size()) {
                steps.get(i).run();
            }
        }
    }

    private void maintain() throws Exception {
        upgraded.await();
        // The manual says to put off this extension until the upgrade has finished.
        if (!hasFailed) {
            maintenance.migrate("amcheck", "CREATE EXTENSION amcheck");
        }
        for (var round = 1; !hasFailed && (round <= 2 || hasTimeLeft()); round++) {
            for (var step : maintenance.round(round)) {
                if (hasFailed || (round > 2 && !hasTimeLeft())) {
                    break;
                }
                maintaining.acquire();
                try {
                    step.run();
                } finally {
                    maintaining.release();
                }
                if (hasTimeLeft()) {
                    timeline.sleepUntil(timeline.now() + plan.minutes() * 0.75);
                }
            }
        }
        hasMaintenanceEnded = true;
    }

    private boolean hasTimeLeft() {
        return timeline.now() < plan.minutes() * 60.0;
    }

    /// Lets the application finish its jobs and deliver its events.
    private void drain(Traffic traffic) throws Exception {
        while (!sites.shop()
                .run("SELECT 1 FROM job UNION ALL SELECT 1 FROM outbox LIMIT 1")
                .isEmpty()) {
            if (!traffic.serve(shop.ship()) || !traffic.serve(shop.relay())) {
                throw new IllegalStateException("the queues cannot be emptied");
            }
        }
        maintenance.migrate(FinalChecks.END, "SELECT");
    }
}
