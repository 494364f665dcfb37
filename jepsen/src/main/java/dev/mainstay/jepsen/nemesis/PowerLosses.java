package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Simulates power loss: processes end at once, and unsynced data is lost. Healing restarts the
/// nodes.
final class PowerLosses {

    private static final String FAMILY = "power";

    private PowerLosses() {}

    static List<Nemesis> all() {
        return List.of(
                CompositeNemesis.of(
                                FAMILY,
                                "one",
                                "a node loses its power, and what it had not synced",
                                (arena, random) ->
                                        lose(
                                                arena,
                                                List.of(
                                                        ArenaQueries.any(
                                                                ArenaQueries.awake(arena),
                                                                random))))
                        .unless(DiskFaults::obstacle),
                CompositeNemesis.of(
                                FAMILY,
                                "all",
                                "all nodes lose their power at once, and what they had not synced",
                                (arena, _) -> lose(arena, ArenaQueries.all(arena)))
                        .taking(nodes -> nodes)
                        .unless(DiskFaults::obstacle));
    }

    static Fault lose(Arena arena, List<Integer> victims) throws IOException {
        var disks = arena.disks().orElseThrow();
        var term = ArenaQueries.term(arena);
        var running = victims.stream().filter(arena::isRunning).toList();
        var emptied = new ArrayList<Integer>();
        var files = 0L;
        // Kills all nodes first, so that none keeps running while another's disk is rolled back.
        for (var node : running) {
            arena.process(node).killWithoutWaiting();
        }
        for (var node : victims) {
            // Waits until all threads are gone, so that none writes to the rolled-back disk.
            if (arena.isRunning(node)) {
                arena.process(node).kill();
            }
            var before = disks.traces(node);
            disks.losePower(node);
            var after = disks.traces(node);
            if (after.powerLosses() > before.powerLosses()) {
                emptied.add(node);
            }
            files += after.lostFiles() - before.lostFiles();
        }
        // A node that was already down had nothing to lose.
        var isProven =
                !emptied.isEmpty()
                        && emptied.containsAll(running)
                        && victims.stream().noneMatch(arena::isRunning);
        var trace =
                "%d disks put back to what was synced, %d files".formatted(emptied.size(), files);
        return new CompositeFault(
                victims,
                "loss of power of " + ArenaQueries.names(victims),
                () -> {
                    for (var node : victims) {
                        arena.start(node);
                    }
                    return new Fault.Evidence(
                            isProven, trace + ", " + ArenaQueries.terms(term, arena));
                });
    }
}
