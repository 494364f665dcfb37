package dev.mainstay.jepsen.nemesis;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// How fast faults follow each other.
///
/// @param faultMin the minimum duration of a fault; some faults inherently take longer
/// @param restMin the minimum pause between faults
/// @param recovery the time within which every node must serve again; a node may have to fetch a
///   checkpoint, which grows with the run
/// @param overlapPercent the share of faults that overlap with a second fault
/// @param lastingPercent the share of faults that last long although their nemesis does not ask for
///   it
public record FaultPace(
        Duration faultMin,
        Duration faultMax,
        Duration restMin,
        Duration restMax,
        Duration recovery,
        int overlapPercent,
        int lastingPercent) {

    /// The pace for short runs, with a fault every few seconds.
    public static final FaultPace BRISK =
            new FaultPace(
                    Duration.ofMillis(300),
                    Duration.ofSeconds(5),
                    Duration.ofMillis(300),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(60),
                    50,
                    0);

    public static final FaultPace CALM =
            new FaultPace(
                    Duration.ofMillis(300),
                    Duration.ofSeconds(8),
                    Duration.ofMillis(500),
                    Duration.ofSeconds(4),
                    Duration.ofMinutes(4),
                    50,
                    15);

    /// The pace for many faults in little time. Most end before the cluster has settled.
    public static final FaultPace RAPID =
            new FaultPace(
                    Duration.ofMillis(100),
                    Duration.ofMillis(1200),
                    Duration.ofMillis(100),
                    Duration.ofMillis(500),
                    Duration.ofMinutes(4),
                    80,
                    0);

    private static final Map<String, FaultPace> BY_NAME =
            new TreeMap<>(Map.of("calm", CALM, "brisk", BRISK, "rapid", RAPID));

    // What a lasting fault takes longer. It exceeds the time in which health must name the fault.
    private static final Duration LASTING = Duration.ofSeconds(17);
    private static final Duration LONG = Duration.ofMinutes(5);

    public static Set<String> names() {
        return BY_NAME.keySet();
    }

    public static Optional<FaultPace> named(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /// Returns the name of the default pace for a run of this length.
    public static String usual(Duration run) {
        return run.compareTo(LONG) < 0 ? "brisk" : "calm";
    }

    public FaultPace withRecovery(Duration other) {
        return new FaultPace(
                faultMin, faultMax, restMin, restMax, other, overlapPercent, lastingPercent);
    }

    Duration fault(Nemesis nemesis, RandomGenerator random) {
        var usual = between(faultMin, faultMax, random);
        var isLasting =
                nemesis.isLasting() || (lastingPercent > 0 && random.nextInt(100) < lastingPercent);
        return isLasting ? usual.plus(LASTING) : usual;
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
