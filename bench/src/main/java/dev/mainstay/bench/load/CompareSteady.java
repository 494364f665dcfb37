package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.disk.DiskLatency;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// `bench/compare steady`: measures by turns the time of the apply thread, and the waits of a
/// [SteadyLoad] beside other work.
public final class CompareSteady {
    private static final Map<String, String> OPTIONS =
            Map.of(
                    "a",
                    "postgres",
                    "scale",
                    "10",
                    "mode",
                    "prepared",
                    "warmup",
                    "150",
                    "rounds",
                    "5",
                    "rate",
                    "200",
                    "seconds",
                    "15");

    private static final int ROUND_SECONDS = 5;
    private static final SqlSuite.Trial TPC_B =
            (side, seconds) -> side.builtin("tpcb-like", 16, seconds);

    private static final String REPORT =
            "SELECT bid, count(*), sum(abalance) FROM pgbench_accounts GROUP BY bid;";
    private static final String BULK =
            """
            CREATE TABLE copied AS TABLE pgbench_accounts;
            CREATE INDEX ON copied (aid);
            UPDATE copied SET abalance = abalance + 1;
            """;

    private final Options options;
    private final DiskLatency disk;

    /// For each row of the result, the cells of the systems so far.
    private final Map<String, List<String>> table = new LinkedHashMap<>();

    /// What happens beside the load.
    private record Event(String name, SqlSuite.Step step) {}

    private CompareSteady(Options options, DiskLatency disk) {
        this.options = options;
        this.disk = disk;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var options = Options.orExit(arguments, OPTIONS);
        var folder = Directories.temporary("latency");
        var systems = new ArrayList<SqlSystem>();
        try {
            var disk = new DiskLatency(folder);
            for (var product : (options.text("a") + ",mainstay").split(",", -1)) {
                systems.add(SqlSystem.start(product, options, disk.environment()));
            }
            new CompareSteady(options, disk).run(systems);
        } finally {
            for (var system : systems) {
                system.close();
            }
            Directories.delete(folder);
        }
    }

    private void run(List<SqlSystem> systems) throws IOException, InterruptedException {
        for (var system : systems) {
            system.awaitWarmup();
            table.computeIfAbsent("", _ -> new ArrayList<>()).add(system.name());
            table.computeIfAbsent("---", _ -> new ArrayList<>()).add("---");
            var _ = system.loads().initialize();
            var _ = TPC_B.run(system.loads(), system.isJava() ? options.number("warmup") : 1);
        }
        measureSerialThreads(systems);
        if (options.number("seconds") > 0) {
            for (var system : systems) {
                measureWaits(system);
                system.awaitIdle(Duration.ofMinutes(1));
            }
        }
        System.out.println();
        table.forEach(
                (row, cells) -> System.out.printf("| %s | %s |%n", row, String.join(" | ", cells)));
    }

    private void measureSerialThreads(List<SqlSystem> systems) throws IOException {
        var threads = new ArrayList<SerialThreads>();
        var means = new ArrayList<Map<SerialThreads.Job, Double>>();
        for (var system : systems) {
            threads.add(SerialThreads.of(system));
            means.add(new EnumMap<>(SerialThreads.Job.class));
        }
        int rounds = options.number("rounds");
        for (int round = 1; round <= rounds; round++) {
            for (int i = 0; i < systems.size(); i++) {
                var mean = means.get(i);
                var micros = threads.get(i).measure(TPC_B, systems.get(i).loads(), ROUND_SECONDS);
                micros.forEach((job, time) -> mean.merge(job, time / rounds, Double::sum));
                System.out.printf(
                        "%s: round %d: %.0f µs to apply%n",
                        systems.get(i).name(), round, micros.get(SerialThreads.Job.APPLY));
            }
        }
        for (var job : SerialThreads.Job.values()) {
            for (int i = 0; i < systems.size(); i++) {
                var mean = means.get(i).get(job);
                add(
                        "the thread that " + job.description,
                        systems.get(i),
                        mean == null ? "" : "%.0f µs".formatted(mean));
            }
        }
    }

    private List<Event> events() {
        int seconds = options.number("seconds");
        SqlSuite.Step rest = side -> side.psql("SELECT pg_sleep(" + seconds + ")");
        SqlSuite.Step reports = side -> side.script(REPORT, 4, seconds);
        return List.of(
                new Event("at the start of the load", rest),
                new Event("with nothing else running", rest),
                new Event(
                        "with 5 ms more for a sync, and 1 ms for a read",
                        side -> withSlowDisks(rest, side)),
                new Event("beside four report queries", reports),
                new Event(
                        "beside copying, indexing and updating all accounts",
                        side -> side.timed(BULK)),
                new Event("beside the reports, after that update", reports));
    }

    private void withSlowDisks(SqlSuite.Step step, SqlLoads side) throws IOException {
        disk.delaySyncs(Duration.ofMillis(5));
        disk.delayReads(Duration.ofMillis(1));
        step.run(side);
        disk.delaySyncs(Duration.ZERO);
        disk.delayReads(Duration.ZERO);
    }

    private void measureWaits(SqlSystem system) throws IOException {
        var events = events();
        var times = new long[events.size() + 1];
        var load =
                new SteadyLoad(
                        system.loads(), options.number("rate"), 100_000 * options.number("scale"));
        try (load) {
            for (int i = 0; i < events.size(); i++) {
                events.get(i).step.run(system.loads());
                times[i + 1] = load.elapsed();
            }
        }
        // During the first event, the clients connect and compile their own code.
        for (int i = 1; i < events.size(); i++) {
            var waits = load.waits(times[i], times[i + 1]);
            add(
                    "p99 " + events.get(i).name,
                    system,
                    "%d ms for %d s"
                            .formatted(
                                    waits.getValueAtPercentile(99) / 1_000,
                                    TimeUnit.NANOSECONDS.toSeconds(times[i + 1] - times[i])));
        }
    }

    private void add(String row, SqlSystem system, String cell) {
        System.out.printf("%s: %s: %s%n", system.name(), row, cell);
        table.computeIfAbsent(row, _ -> new ArrayList<>()).add(cell);
    }
}
