package dev.mainstay.simulator.run;

import dev.mainstay.jepsen.workload.Workloads;
import dev.mainstay.simulator.cluster.FaultKind;
import dev.mainstay.simulator.cluster.PlannedFault;
import dev.mainstay.simulator.cluster.PlannedFault.Role;
import dev.mainstay.simulator.cluster.TwoSites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// All that a seed chooses before its simulation begins.
///
/// @param clockPercents the rate of each node's monotonic clock
/// @param tinyPercent the chance of each threshold to be tiny
/// @param calmPercent see [PacedWorker]
/// @param stepTime how long each step of a node's thread takes one of the node's cores
record Plan(
        long seed,
        List<Integer> clockPercents,
        Map<String, String> settings,
        String readLeases,
        int tinyPercent,
        Duration latency,
        Duration wakeDelay,
        List<String> workloads,
        int calmPercent,
        List<PlannedFault> faults,
        Duration stepTime) {

    /// The planned time of the faults.
    static final Duration LENGTH = Duration.ofSeconds(20);

    /// How much faster one clock may run than another, as the manual states it.
    static final int DRIFT_PERCENT = 25;

    /// The workloads of our JDBC driver and of SQL over gRPC.
    private static final List<String> OWN_CLIENTS =
            List.of("sql-driver", "sql-driver-session", "sql-grpc");

    static Plan of(long seed) {
        var random = new SplittableRandom(seed);
        int slowest = pick(random, 100, 100 * 100 / (100 + DRIFT_PERCENT));
        int tinyPercent = pick(random, 0, 0, 0, 0, 0, 20, 50, 100);
        boolean hasSites = seed % 10 == 0;
        return new Plan(
                seed,
                IntStream.range(0, hasSites ? TwoSites.HOSTS : pick(random, 3, 3, 3, 5))
                        .mapToObj(_ -> pick(random, 100, slowest))
                        .toList(),
                settings(random.split()),
                pick(random, "off", "leader", "all"),
                tinyPercent,
                Duration.ofNanos(pick(random, 50_000, 500_000, 3_000_000)),
                Duration.ofNanos(pick(random, 20_000, 200_000, 1_000_000)),
                hasSites ? List.of(TwoSites.NAME) : workloads(random.split(), seed % 10 == 7),
                pick(random, 10, 20, 40),
                hasSites ? siteFaults(random.split()) : faults(random.split()),
                Duration.ofNanos(pick(random, 2_000, 10_000, 50_000)));
    }

    @SafeVarargs
    private static <T> T pick(RandomGenerator random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static Map<String, String> settings(RandomGenerator random) {
        return new TreeMap<>(
                Map.of(
                        "startup.warm_up", "false",
                        "disk.reserve", "0",
                        "memory.block_cache", "8MiB",
                        "ha.election_timeout", pick(random, "300ms", "600ms", "1s"),
                        "log.segment_bytes", "64KiB",
                        "log.checkpoint_bytes", pick(random, "64KiB", "1MiB"),
                        "log.kept_bytes", "0",
                        "log.kept_entries", pick(random, "0", "50", "50000")));
    }

    private static List<String> workloads(RandomGenerator random, boolean hasOwnClients) {
        var names = new ArrayList<>(Workloads.defaults());
        names.removeAll(List.of(Workloads.ARCHIVE, "progress"));
        names.removeAll(OWN_CLIENTS);
        names.add("sql-large");
        // Each seed has one or two of the workloads for the protocols that keep state in memory.
        var chosen =
                new LinkedHashSet<>(
                        List.of(
                                pick(random, "progress", "progress-crowded"),
                                names.get(random.nextInt(names.size()))));
        for (int i = 0; i < 2; i++) {
            chosen.add(
                    pick(
                            random,
                            "sql-sequence",
                            "sql-locks",
                            "sql-advisory",
                            "sql-hot-row",
                            "logical"));
        }
        if (chosen.contains("sql-hot-row")) {
            chosen.add("sql-hot-row-routed");
        }
        if (hasOwnClients) {
            chosen.addAll(OWN_CLIENTS);
        }
        return List.copyOf(chosen);
    }

    /// Each seed leaves out about half of the kinds, so that the others meet each other more often.
    private static List<PlannedFault> faults(RandomGenerator random) {
        var kinds = new ArrayList<>(List.of(FaultKind.KILL));
        for (var kind : FaultKind.values()) {
            kinds.addAll(Collections.nCopies(random.nextInt(2) * kind.weight(), kind));
        }
        var faults = new ArrayList<PlannedFault>();
        // Half of the seeds have only short faults, and mostly hit the leader.
        boolean isBrisk = random.nextBoolean();
        if (!isBrisk) {
            // These are the usual lasting faults of a cloud.
            kinds.addAll(Collections.nCopies(5, FaultKind.SLOW_SYNC));
            kinds.addAll(Collections.nCopies(5, FaultKind.ISOLATE));
        }
        long begin = 0;
        for (long end = 0; end < LENGTH.toMillis(); ) {
            var kind = kinds.get(random.nextInt(kinds.size()));
            boolean overlaps =
                    !faults.isEmpty() && random.nextInt(3) == 0 && kind != FaultKind.REPLACE;
            int delay =
                    random.nextInt(overlaps ? faults.getLast().millis() : isBrisk ? 1_200 : 2_000);
            int millis = isBrisk ? pick(random, 500, 1_500, 3_000) : longestMillis(random, kind);
            faults.add(
                    new PlannedFault(
                            kind,
                            random.nextInt(4) < (isBrisk ? 3 : 1) ? Role.LEADER : Role.ANY,
                            overlaps,
                            delay,
                            random.nextInt(millis / 2, millis),
                            0,
                            random.nextLong()));
            begin = (overlaps ? begin : end) + delay;
            end = Math.max(end, begin + faults.getLast().millis());
        }
        return faults;
    }

    /// Some faults last about as long as an election, and some outlast the leases of locks.
    /// Slowness does its harm only when it lasts.
    private static int longestMillis(RandomGenerator random, FaultKind kind) {
        if (kind.isSlowness()) {
            return 24_000;
        }
        return pick(random, 300, 1_000, 2_000, 3_000, 6_000, 12_000, 12_000, 20_000);
    }

    private static List<PlannedFault> siteFaults(RandomGenerator random) {
        Supplier<FaultKind> kinds =
                () ->
                        pick(
                                random,
                                FaultKind.KILL,
                                FaultKind.POWER,
                                FaultKind.PAUSE,
                                FaultKind.ISOLATE,
                                FaultKind.DELAY);
        return Stream.generate(kinds)
                .limit(4)
                .map(kind ->
                        new PlannedFault(
                                kind,
                                random.nextBoolean() ? Role.LEADER : Role.ANY,
                                false,
                                random.nextInt(2_000),
                                random.nextInt(100, 3_000),
                                0,
                                random.nextLong()))
                .toList();
    }

    /// Returns the plan with only those faults whose numbers, from 1, are listed.
    Plan withOnly(Collection<Integer> kept) {
        var fewer = new ArrayList<PlannedFault>();
        faults.forEach(
                fault -> fewer.add(kept.contains(fewer.size() + 1) ? fault : fault.disarmed()));
        return new Plan(
                seed,
                clockPercents,
                settings,
                readLeases,
                tinyPercent,
                latency,
                wakeDelay,
                workloads,
                calmPercent,
                fewer,
                stepTime);
    }

    /// Returns the numbers of the faults that do something.
    List<Integer> faultNumbers() {
        return IntStream.rangeClosed(1, faults.size())
                .filter(number -> faults.get(number - 1).kind() != FaultKind.NONE)
                .boxed()
                .toList();
    }
}
