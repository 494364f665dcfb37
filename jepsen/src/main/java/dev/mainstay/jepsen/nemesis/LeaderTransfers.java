package dev.mainstay.jepsen.nemesis;

import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/// The nemesis that transfers leadership continually.
final class LeaderTransfers {

    private static final int EVERY_MILLIS_MIN = 1_000;
    private static final int EVERY_MILLIS_MAX = 3_000;
    // The time limit for the first granted transfer. None is granted while a new member fetches the
    // state.
    private static final Duration FIRST = Duration.ofMinutes(4);

    private LeaderTransfers() {}

    static List<Nemesis> all() {
        return List.of(
                CompositeNemesis.of(
                                "transfer",
                                "storm",
                                "leadership is handed over every 1 to 3 s",
                                LeaderTransfers::storm)
                        .on(CompositeNemesis.LEADERSHIP)
                        .taking(_ -> 0));
    }

    private static Fault storm(Arena arena, RandomGenerator random) {
        var term = ArenaQueries.term(arena);
        var meanwhile = BackgroundFault.start(stop -> transfers(arena, random, stop));
        return new CompositeFault(
                List.of(),
                "leadership transfers",
                () -> {
                    var granted = meanwhile.end(FIRST.plusSeconds(20));
                    return new Fault.Evidence(
                            granted > 0,
                            "%d granted, %s".formatted(granted, ArenaQueries.terms(term, arena)));
                });
    }

    private static int transfers(Arena arena, RandomGenerator random, BackgroundFault.Stop stop)
            throws IOException, InterruptedException {
        var granted = 0;
        var deadline = Deadline.in(FIRST);
        // A transfer to a partitioned node takes seconds to fail, so the next attempt picks another
        // node.
        var refused = -1;
        while (!stop.isAsked() || (granted == 0 && !deadline.hasPassed())) {
            var target = target(arena, refused, random);
            if (target >= 0 && arena.transfer(target)) {
                granted++;
                refused = -1;
                stop.await(random.nextInt(EVERY_MILLIS_MIN, EVERY_MILLIS_MAX));
            } else {
                refused = target;
                Thread.sleep(100);
            }
        }
        return granted;
    }

    /// Returns a running voter that follows, preferably other than `refused`; -1 if there is none.
    private static int target(Arena arena, int refused, RandomGenerator random) {
        int leader = arena.leader().orElse(-1);
        var others =
                ArenaQueries.voters(arena, ArenaQueries.running(arena)).stream()
                        .filter(node -> node != leader)
                        .toList();
        var better = others.stream().filter(node -> node != refused).toList();
        return others.isEmpty() ? -1 : ArenaQueries.any(better.isEmpty() ? others : better, random);
    }
}
