package dev.mainstay.jepsen.nemesis;

import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// The nemeses that make wall clocks jump, drift, or strobe back and forth.
final class ClockFaults {

    private static final String FAMILY = "clock";
    private static final int JUMP_MIN_MILLIS = 100;
    private static final int JUMP_MAX_MILLIS = 300_000;
    private static final int DRIFT_MAX_PPM = 100_000;
    private static final int STROBE_MAX_MILLIS = 5_000;
    private static final int STROBE_EVERY_MILLIS = 100;
    // The time limit for the process to read its clock.
    private static final Duration LOOK = Duration.ofSeconds(30);
    private static final Duration STROBE_END = LOOK.plusSeconds(20);

    private ClockFaults() {}

    static List<Nemesis> all() {
        return List.of(
                recipe("jump", "a node's wall clock jumps by 100 ms to 300 s", ClockFaults::jump),
                recipe("drift", "a node's wall clock runs up to 10 % off", ClockFaults::drift),
                recipe("strobe", "a node's wall clock jumps to and fro", ClockFaults::strobe));
    }

    private static Nemesis recipe(String kind, String about, CompositeNemesis.Doing doing) {
        return CompositeNemesis.of(FAMILY, kind, about, doing)
                .on(FAMILY)
                .unless(ClockFaults::obstacle);
    }

    private static Optional<String> obstacle(Arena arena) {
        return arena.clocks().isPresent()
                ? Optional.empty()
                : Optional.of("the clocks of these nodes are not in our hands");
    }

    private static Fault jump(Arena arena, RandomGenerator random)
            throws IOException, InterruptedException {
        return jump(
                arena,
                ArenaQueries.any(ArenaQueries.awake(arena), random),
                either(random, upTo(random, JUMP_MIN_MILLIS, JUMP_MAX_MILLIS)));
    }

    static Fault jump(Arena arena, int node, Duration offset)
            throws IOException, InterruptedException {
        var clocks = arena.clocks().orElseThrow();
        clocks.shift(node, offset);
        var isSeenAtOnce = ArenaQueries.await(LOOK, () -> seen(clocks, node).equals(offset));
        return new CompositeFault(
                List.of(node),
                "the clock of n%d is off by %d ms".formatted(node, offset.toMillis()),
                () -> {
                    // Another fault may have killed the process before it read its clock.
                    var isSeen =
                            isSeenAtOnce
                                    || ArenaQueries.await(
                                            LOOK, () -> seen(clocks, node).equals(offset));
                    clocks.shift(node, Duration.ZERO);
                    return new Fault.Evidence(
                            isSeen,
                            isSeen ? "its process saw it" : "its process did not look at it");
                });
    }

    private static Fault drift(Arena arena, RandomGenerator random) throws IOException {
        int node = ArenaQueries.any(ArenaQueries.awake(arena), random);
        var clocks = arena.clocks().orElseThrow();
        var rate = random.nextInt(1, DRIFT_MAX_PPM + 1) * (random.nextBoolean() ? 1 : -1);
        clocks.drift(node, rate);
        return new CompositeFault(
                List.of(node),
                "the clock of n%d gains %d ppm".formatted(node, rate),
                () -> {
                    var isSeen =
                            ArenaQueries.await(
                                    LOOK,
                                    () ->
                                            Long.signum(seen(clocks, node).toNanos())
                                                    == Integer.signum(rate));
                    var offset = seen(clocks, node);
                    clocks.drift(node, 0);
                    return new Fault.Evidence(
                            isSeen, "its process saw it off by %d ms".formatted(offset.toMillis()));
                });
    }

    private static Fault strobe(Arena arena, RandomGenerator random) {
        int node = ArenaQueries.any(ArenaQueries.awake(arena), random);
        var clocks = arena.clocks().orElseThrow();
        var offset = either(random, upTo(random, JUMP_MIN_MILLIS, STROBE_MAX_MILLIS));
        var meanwhile = BackgroundFault.start(stop -> flip(clocks, node, offset, stop));
        return new CompositeFault(
                List.of(node),
                "the clock of n%d jumps by %d ms and back".formatted(node, offset.toMillis()),
                () -> {
                    var seen = meanwhile.end(STROBE_END);
                    return new Fault.Evidence(seen > 0, "its process saw %d jumps".formatted(seen));
                });
    }

    /// Strobes the clock until stopped, and then resets it. Returns how many jumps the process saw.
    private static int flip(Clocks clocks, int node, Duration offset, BackgroundFault.Stop stop)
            throws IOException, InterruptedException {
        var seen = 0;
        try {
            while (!stop.isAsked()) {
                seen += flipOnce(clocks, node, offset) ? 1 : 0;
                stop.await(STROBE_EVERY_MILLIS);
            }
            // Another fault may have kept the node down until now.
            var end = Deadline.in(LOOK);
            while (seen == 0 && !end.hasPassed()) {
                seen += flipOnce(clocks, node, offset) ? 1 : 0;
            }
            return seen;
        } finally {
            clocks.shift(node, Duration.ZERO);
        }
    }

    /// Shifts the clock and resets it. Returns true if the process saw the shift.
    private static boolean flipOnce(Clocks clocks, int node, Duration offset)
            throws IOException, InterruptedException {
        clocks.shift(node, offset);
        TimeUnit.MILLISECONDS.sleep(STROBE_EVERY_MILLIS);
        var isSeen = clocks.offset(node).equals(offset);
        clocks.shift(node, Duration.ZERO);
        return isSeen;
    }

    private static Duration seen(Clocks clocks, int node) {
        try {
            return clocks.offset(node);
        } catch (IOException e) {
            return Duration.ZERO;
        }
    }

    /// Returns a log-uniformly distributed duration, so that every order of magnitude is equally
    /// likely.
    private static Duration upTo(RandomGenerator random, int least, int most) {
        var exponent = random.nextDouble(Math.log(least), Math.log(most));
        return Duration.ofMillis(Math.round(Math.exp(exponent)));
    }

    private static Duration either(RandomGenerator random, Duration size) {
        return random.nextBoolean() ? size : size.negated();
    }
}
