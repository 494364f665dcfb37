package dev.mainstay.jepsen.nemesis;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// How fast faults follow each other.
///
/// @param faultMin how long a fault lasts at least; some need longer by themselves
/// @param restMin between the end of one and the begin of the next
/// @param recovery after which every node must serve again; it may have to fetch a checkpoint, and
///   the longer a run, the larger that is
/// @param overlapPercent of faults that get company
public record FaultPace(
        Duration faultMin,
        Duration faultMax,
        Duration restMin,
        Duration restMax,
        Duration recovery,
        int overlapPercent) {

    /// For short runs: a fault every few seconds.
    public static final FaultPace BRISK =
            new FaultPace(
                    Duration.ofMillis(300),
                    Duration.ofSeconds(5),
                    Duration.ofMillis(300),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(60),
                    50);

    public static final FaultPace CALM =
            new FaultPace(
                    Duration.ofMillis(300),
                    Duration.ofSeconds(8),
                    Duration.ofMillis(500),
                    Duration.ofSeconds(4),
                    Duration.ofMinutes(4),
                    50);

    /// For many faults in little time: most are over before anything has settled.
    public static final FaultPace RAPID =
            new FaultPace(
                    Duration.ofMillis(100),
                    Duration.ofMillis(1200),
                    Duration.ofMillis(100),
                    Duration.ofMillis(500),
                    Duration.ofMinutes(4),
                    80);

    private static final Map<String, FaultPace> BY_NAME =
            new TreeMap<>(Map.of("calm", CALM, "brisk", BRISK, "rapid", RAPID));

    private static final Duration LONG = Duration.ofMinutes(5);

    public static Set<String> names() {
        return BY_NAME.keySet();
    }

    public static Optional<FaultPace> named(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /// The name of the usual one for a run of this length.
    public static String usual(Duration run) {
        return run.compareTo(LONG) < 0 ? "brisk" : "calm";
    }

    Duration fault(RandomGenerator random) {
        return between(faultMin, faultMax, random);
    }

    Duration rest(RandomGenerator random) {
        return between(restMin, restMax, random);
    }

    boolean overlaps(RandomGenerator random) {
        return random.nextInt(100) < overlapPercent;
    }

    private static Duration between(Duration min, Duration max, RandomGenerator random) {
        var spread = max.toMillis() - min.toMillis();
        return min.plusMillis(spread <= 0 ? 0 : random.nextLong(spread + 1));
    }
}
