package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.cluster.arena.ArenaBuilder.Wires;
import dev.mainstay.jepsen.mutant.PlantedBug;
import dev.mainstay.jepsen.nemesis.FaultPace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The validated command-line options, with defaults filled in.
///
/// @param nemeses the names of families or of single nemeses
/// @param pace the name of the [FaultPace]
/// @param nodes the number of voters
/// @param cascading the number of cascading replicas
/// @param endpoints the addresses of a user's cluster; empty for a disposable cluster
/// @param latencyMillis the one-way delay between nodes
/// @param clockDriftPercent how much faster all other monotonic clocks run than [#slowNode]'s
/// @param settings the nodes' settings, and perhaps the cluster's `ha.read_leases`
/// @param folder the run's folder
record RunOptions(
        List<String> workloads,
        List<String> nemeses,
        Duration time,
        String pace,
        long seed,
        int nodes,
        int cascading,
        List<String> endpoints,
        Wires wires,
        int latencyMillis,
        int clockDriftPercent,
        Optional<PlantedBug> mutant,
        Map<String, String> settings,
        Path folder) {

    RunOptions {
        workloads = List.copyOf(workloads);
        nemeses = List.copyOf(nemeses);
        endpoints = List.copyOf(endpoints);
        settings = Map.copyOf(settings);
    }

    boolean isOwnCluster() {
        return endpoints.isEmpty();
    }

    /// Returns the voter whose monotonic clock `--clock-drift` slows.
    int slowNode() {
        return Math.floorMod(seed, nodes);
    }

    RunPlan.Timing timing() {
        return RunPlan.Timing.of(time, FaultPace.named(pace).orElseThrow());
    }

    /// Returns the command line that repeats this run.
    String command() {
        var words = new ArrayList<String>();
        words.add("bin/mainstay torture --seed " + seed);
        words.add("--time " + time.toSeconds());
        words.add("--pace " + pace);
        words.add("--workload " + String.join(",", workloads));
        words.add("--nemesis " + (nemeses.isEmpty() ? "none" : String.join(",", nemeses)));
        if (isOwnCluster()) {
            words.add("--nodes " + nodes);
            if (cascading > 0) {
                words.add("--cascading " + cascading);
            }
            words.add("--mode " + modeName());
            if (latencyMillis > 0) {
                words.add("--latency " + latencyMillis);
            }
            if (clockDriftPercent > 0) {
                words.add("--clock-drift " + clockDriftPercent);
            }
        } else {
            words.add("--endpoints " + String.join(",", endpoints));
        }
        mutant.ifPresent(planted -> words.add("--mutant " + planted.name()));
        new TreeMap<>(settings).forEach((key, value) -> words.add("--set " + key + "=" + value));
        return String.join(" ", words);
    }

    String modeName() {
        return switch (wires) {
            case RELAYS -> "relay";
            case NAMESPACES -> "namespace";
        };
    }
}
