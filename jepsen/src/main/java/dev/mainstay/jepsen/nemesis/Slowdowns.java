package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.cluster.KeyValues;
import dev.mainstay.jepsen.cluster.NodeProcess;
import dev.mainstay.support.Deadline;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// The nemeses that leave nodes alive but slow: throttled disks, and a process that seldom runs.
final class Slowdowns {

    private static final String FAMILY = "slow";
    private static final double SYNC_MILLIS_MIN = 100;
    private static final double SYNC_MILLIS_MAX = 3_000;
    private static final int READ_MILLIS_MAX = 10;
    // A starved process stops for less than the election timeout or for more, and then runs
    // briefly.
    private static final int STOP_MILLIS_MIN = 200;
    private static final int STOP_MILLIS_MAX = 900;
    private static final int RUN_MILLIS = 100;
    private static final int FILL_BYTES = 16 << 10;
    private static final Duration FILL_EVERY = Duration.ofMillis(200);
    private static final Duration PUT = Duration.ofSeconds(2);
    // The time limit for evidence.
    private static final Duration FIRST_TRACE = Duration.ofSeconds(60);

    private Slowdowns() {}

    static List<Nemesis> all() {
        return List.of(
                syncs("one", "one voter", _ -> 1),
                syncs("two", "two voters", _ -> 2),
                syncs("all", "all voters", voters -> voters),
                onDisks(
                        "reads",
                        "each uncached read of a voter takes 1 to 10 ms",
                        Slowdowns::slowReads),
                CompositeNemesis.of(
                                FAMILY,
                                "process",
                                "a voter runs for a tenth to a third of the time",
                                Slowdowns::starve)
                        .lasting());
    }

    private static CompositeNemesis onDisks(
            String kind, String about, CompositeNemesis.Doing doing) {
        return CompositeNemesis.of(FAMILY, kind, about, doing)
                .on(DiskFaults.FAMILY)
                .unless(DiskFaults::obstacle)
                .lasting();
    }

    private static Nemesis syncs(String kind, String whose, IntUnaryOperator count) {
        CompositeNemesis.Doing doing =
                (arena, random) -> {
                    var nodes = voters(arena, count.applyAsInt(arena.voters()), random);
                    return slowSyncs(arena, nodes, syncDelay(arena, random));
                };
        var about = "each sync of %s takes 0.1 to 3 s".formatted(whose);
        return onDisks("sync-" + kind, about, doing).taking(count);
    }

    private static List<Integer> voters(Arena arena, int count, RandomGenerator random)
            throws InterruptedException {
        var nodes = new LinkedHashSet<Integer>();
        nodes.add(ArenaQueries.leaderOrFollower(arena, random));
        nodes.addAll(ArenaQueries.voters(arena, ArenaQueries.shuffled(arena, random)));
        return nodes.stream().limit(count).toList();
    }

    /// Draws a delay on a logarithmic scale. Even a node with a slow clock measures the minimum.
    private static Duration syncDelay(Arena arena, RandomGenerator random) {
        int slowness = arena.clocks().map(Clocks::slownessPercent).orElse(0);
        double least = SYNC_MILLIS_MIN * (100 + slowness) / 100;
        return Duration.ofMillis(
                Math.round(least * Math.pow(SYNC_MILLIS_MAX / least, random.nextDouble())));
    }

    static Fault slowSyncs(Arena arena, List<Integer> nodes, Duration delay) throws IOException {
        var disks = arena.disks().orElseThrow();
        LongSupplier slowed =
                () -> nodes.stream().mapToLong(n -> DiskFaults.traces(disks, n).slowed()).sum();
        long before = slowed.getAsLong();
        long term = ArenaQueries.term(arena);
        for (var node : nodes) {
            disks.slow(node, delay);
        }
        return new CompositeFault(
                nodes,
                "each sync of %s takes %d ms"
                        .formatted(ArenaQueries.names(nodes), delay.toMillis()),
                () -> {
                    var _ = ArenaQueries.await(FIRST_TRACE, () -> slowed.getAsLong() > before);
                    long count = slowed.getAsLong() - before;
                    for (var node : nodes) {
                        disks.slow(node, Duration.ZERO);
                    }
                    return new Fault.Evidence(
                            count > 0, count + " syncs slowed, " + ArenaQueries.terms(term, arena));
                });
    }

    private static Fault slowReads(Arena arena, RandomGenerator random)
            throws IOException, InterruptedException {
        int node = ArenaQueries.leaderOrFollower(arena, random);
        int millis = random.nextInt(1, READ_MILLIS_MAX + 1);
        var disks = arena.disks().orElseThrow();
        LongSupplier slowed = () -> DiskFaults.traces(disks, node).slowedReads();
        long before = slowed.getAsLong();
        disks.slowReads(node, Duration.ofMillis(millis));
        return new CompositeFault(
                List.of(node),
                "each read of n%d takes %d ms".formatted(node, millis),
                () -> {
                    var deadline = Deadline.in(FIRST_TRACE);
                    while (slowed.getAsLong() == before && deadline.sleep(FILL_EVERY)) {
                        fillLog(arena, node);
                    }
                    long count = slowed.getAsLong() - before;
                    disks.slowReads(node, Duration.ZERO);
                    return new Fault.Evidence(count > 0, count + " reads slowed");
                });
    }

    /// Brings the next flush nearer. Under a light load, a node reads its files only after a flush.
    private static void fillLog(Arena arena, int node) {
        try (var values = new KeyValues(arena.endpoint(node), PUT)) {
            values.put("slow-reads", "v".repeat(FILL_BYTES));
        } catch (StatusRuntimeException _) {
            // Other faults may be under way.
        }
    }

    private static Fault starve(Arena arena, RandomGenerator random) throws InterruptedException {
        int node = ArenaQueries.leaderOrFollower(arena, random);
        int millis = random.nextInt(STOP_MILLIS_MIN, STOP_MILLIS_MAX + 1);
        long term = ArenaQueries.term(arena);
        var meanwhile =
                BackgroundFault.start(stop -> starveUntil(stop, arena.process(node), millis));
        return new CompositeFault(
                List.of(node),
                "n%d stops for %d ms after every %d ms".formatted(node, millis, RUN_MILLIS),
                () -> {
                    int stops = meanwhile.end(FIRST_TRACE);
                    return new Fault.Evidence(
                            stops > 0, stops + " stops, " + ArenaQueries.terms(term, arena));
                });
    }

    /// Returns how often the process was seen stopped.
    private static int starveUntil(BackgroundFault.Stop stop, NodeProcess process, int stopMillis)
            throws IOException, InterruptedException {
        int stops = 0;
        do {
            process.pause();
            try {
                Thread.sleep(stopMillis);
                stops += process.isPaused() ? 1 : 0;
            } finally {
                process.resume();
            }
            stop.await(RUN_MILLIS);
        } while (!stop.isAsked());
        return stops;
    }
}
