package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.cluster.arena.ArenaBuilder.Wires;
import dev.mainstay.jepsen.cluster.link.NamespaceWiring;
import dev.mainstay.jepsen.history.HistoryFile;
import dev.mainstay.jepsen.mutant.PlantedBug;
import dev.mainstay.jepsen.nemesis.FaultPace;
import dev.mainstay.jepsen.nemesis.Nemeses;
import dev.mainstay.jepsen.nemesis.ReadLeaseChanges;
import dev.mainstay.jepsen.workload.Workload;
import dev.mainstay.jepsen.workload.Workloads;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command line of `mainstay torture`, which is validated before anything starts.
@Command(
        name = "mainstay torture",
        mixinStandardHelpOptions = true,
        description = {
            "Tests a cluster under faults.",
            "",
            "Starts a throw-away cluster, runs clients while it injects"
                    + " faults, and checks what the clients saw. Exits with 0 only if"
                    + " the verdict is VALID."
        })
final class TortureCommand implements Callable<Integer> {

    private static final int SECONDS_MIN = 5;
    private static final String NONE = "none";
    private static final String TRANSFER = "transfer";

    private final PrintStream out;

    @Option(
            names = "--workload",
            split = ",",
            paramLabel = "NAME",
            description = "The workloads to run, from --list (default: all but the heavy ones).")
    private @Nullable List<String> workloads;

    @Option(
            names = "--without",
            split = ",",
            paramLabel = "NAME",
            description = "Workloads to leave out.")
    private List<String> without = new ArrayList<>();

    @Option(
            names = "--nemesis",
            split = ",",
            paramLabel = "NAME",
            description =
                    "The faults to inject: families or kinds from --list, or none"
                            + " (default: all but crash-point; with --endpoints none).")
    private @Nullable List<String> nemeses;

    @Option(
            names = "--time",
            paramLabel = "SECONDS",
            description = "How long clients work (default: 60).")
    private @Nullable Integer seconds;

    @Option(
            names = "--pace",
            paramLabel = "calm|brisk|rapid",
            description =
                    "How fast faults follow each other, and how short they are (default: brisk,"
                            + " from 300 s on calm).")
    private @Nullable String pace;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "The seed of all random choices (default: random).")
    private @Nullable Long seed;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of nodes, 1 to 9 (default: 3).")
    private @Nullable Integer nodes;

    @Option(
            names = "--cascading",
            paramLabel = "N",
            description =
                    "Adds a chain of cascading replicas behind the last node, 0 to 3 (default: 0).")
    private int cascading;

    @Option(
            names = "--mutant",
            paramLabel = "NAME",
            description = "Plants a deliberate bug that the run must find.")
    private @Nullable String mutant;

    @Option(
            names = "--endpoints",
            split = ",",
            paramLabel = "HOST:PORT",
            description =
                    "The gRPC addresses of a running cluster to test instead of a"
                            + " throw-away one. The only fault allowed is --nemesis transfer."
                            + " The test's keys have their own prefix and are removed at the"
                            + " end.")
    private @Nullable List<String> endpoints;

    @Option(
            names = "--mode",
            paramLabel = "relay|namespace",
            defaultValue = "relay",
            description =
                    "How links between nodes are cut: by TCP relays, or in network namespaces,"
                            + " which needs root (default: relay).")
    private String mode = "relay";

    @Option(
            names = "--latency",
            paramLabel = "MILLIS",
            description = "The one-way delay between nodes without a fault, 0 to 50 (default: 0).")
    private int latency;

    @Option(
            names = "--clock-drift",
            paramLabel = "PERCENT",
            description =
                    "Slows one node's monotonic clock, so that the others run this much faster,"
                            + " 0 to 100 (default: 0). Read leases tolerate 25.")
    private int clockDrift;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting of the throw-away nodes, or ha.read_leases.")
    private @Nullable Map<String, String> settings;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "The run's folder (default: jepsen/target/runs/<utc>-<seed>).")
    private @Nullable Path folder;

    @Option(names = "--list", description = "Lists the workloads and faults, and exits.")
    private boolean lists;

    @Option(
            names = "--check",
            paramLabel = "DIR",
            description =
                    "Checks the history in a run's folder again, without a cluster."
                            + " With --out, writes a report there.")
    private @Nullable Path checked;

    TortureCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, Refused {
        if (lists) {
            new Catalogue(out).print(nodes == null ? 3 : nodes, cascading);
            return 0;
        }
        if (checked != null) {
            return check(checked);
        }
        var options = wish();
        var torture = new Torture(options, out);
        Signals.onInterrupt(torture::stop);
        var result = torture.run();
        out.println("report: " + options.folder().resolve("report.html"));
        out.println(result.summary(Long.toString(options.seed())));
        return result.verdict().exitCode();
    }

    private int check(Path ofRun) throws IOException, InterruptedException, Refused {
        var history = ofRun.resolve(HistoryFile.NAME);
        if (!Files.exists(history)
                && !Files.exists(history.resolveSibling(HistoryFile.NAME + ".gz"))) {
            throw Refused.usage("no " + HistoryFile.NAME + " in " + ofRun);
        }
        requireEmpty(folder);
        var known = new ArrayList<Workload>();
        for (var name : RunFiles.in(ofRun).workloads()) {
            known.add(workload(name));
        }
        if (known.isEmpty()) {
            throw Refused.usage("an empty history: " + history);
        }
        var about = RunFolder.read(ofRun);
        if (about.fact("topology").startsWith("[")) {
            // The run used a user's cluster, so check it with the same workload variants.
            known.replaceAll(Workload::harmless);
        }
        var result =
                new RunReview(ofRun, about, out)
                        .review(RunFolder.runJudgements(ofRun), known, Optional.ofNullable(folder));
        out.println(result.summary(about.fact("seed")));
        return result.verdict().exitCode();
    }

    private RunOptions wish() throws IOException, Refused {
        var planted = planted();
        long number = seed == null ? ThreadLocalRandom.current().nextLong(1, 1_000_000) : seed;
        var time = time(planted);
        return new RunOptions(
                wishedWorkloads(planted),
                wishedNemeses(planted),
                time,
                checkedPace(time),
                number,
                checkedNodes(),
                checkedCascading(),
                checkedEndpoints(),
                wires(),
                checkedCondition("--latency", latency, 50),
                checkedClockDrift(),
                planted,
                checkedSettings(planted),
                checkedFolder(number));
    }

    private Optional<PlantedBug> planted() throws IOException, Refused {
        if (mutant == null) {
            return Optional.empty();
        }
        if (endpoints != null) {
            throw Refused.usage("--mutant needs a throw-away cluster: not with --endpoints");
        }
        return Optional.of(PlantedBugs.named(mutant));
    }

    private List<String> wishedWorkloads(Optional<PlantedBug> planted) throws Refused {
        var names = workloads;
        if (names == null) {
            names =
                    planted.map(PlantedBug::workloads)
                            .orElseGet(
                                    endpoints == null
                                            ? Workloads::defaults
                                            : Workloads::harmlessDefaults);
        }
        for (var name : without) {
            var _ = workload(name);
        }
        names = names.stream().filter(name -> !without.contains(name)).toList();
        if (names.isEmpty()) {
            throw Refused.usage("--without leaves no workload");
        }
        for (var name : names) {
            if (workload(name).needsThrowAwayCluster() && endpoints != null) {
                throw Refused.usage(
                        "the workload %s needs a throw-away cluster: not with --endpoints"
                                .formatted(name));
            }
        }
        return names.stream().distinct().toList();
    }

    private static Workload workload(String name) throws Refused {
        try {
            return Workloads.named(name);
        } catch (IllegalArgumentException e) {
            throw Refused.usage(String.valueOf(e.getMessage()));
        }
    }

    private List<String> wishedNemeses(Optional<PlantedBug> planted) throws Refused {
        var names = nemeses;
        if (names == null) {
            var all = Nemeses.standard().defaultFamilies();
            names = planted.map(PlantedBug::nemeses).orElse(endpoints == null ? all : List.of());
        } else if (names.equals(List.of(NONE))) {
            names = List.of();
        }
        try {
            for (var nemesis : Nemeses.standard().named(names)) {
                if (endpoints != null && !nemesis.family().equals(TRANSFER)) {
                    throw Refused.usage(
                            "--endpoints: only transfer is done to a running cluster, not "
                                    + Nemeses.name(nemesis));
                }
            }
        } catch (IllegalArgumentException e) {
            throw Refused.usage(String.valueOf(e.getMessage()));
        }
        return names.stream().distinct().toList();
    }

    private Duration time(Optional<PlantedBug> planted) throws Refused {
        int wished =
                seconds == null ? planted.map(PlantedBug::suggestedSeconds).orElse(60) : seconds;
        long most = WorkloadChecks.secondsMax(Runtime.getRuntime().maxMemory());
        if (wished < SECONDS_MIN || wished > most) {
            var why = ": what a longer run leaves does not fit into memory to be judged";
            throw Refused.usage(
                    "--time is %d to %d seconds, not %d%s"
                            .formatted(SECONDS_MIN, most, wished, wished > most ? why : ""));
        }
        return Duration.ofSeconds(wished);
    }

    private String checkedPace(Duration time) throws Refused {
        if (pace == null) {
            return FaultPace.usual(time);
        }
        if (FaultPace.named(pace).isEmpty()) {
            throw Refused.usage(
                    "--pace is one of %s, not %s"
                            .formatted(String.join(", ", FaultPace.names()), pace));
        }
        return pace;
    }

    private int checkedNodes() throws Refused {
        int wished = nodes == null ? 3 : nodes;
        if (wished < 1 || wished > 9) {
            throw Refused.usage("--nodes is 1 to 9, not " + wished);
        }
        if (wished < 3 && !List.of(NONE).equals(nemeses)) {
            throw Refused.usage("fewer than 3 nodes survive no fault: use --nemesis none");
        }
        return wished;
    }

    private int checkedCascading() throws Refused {
        if (cascading < 0 || cascading > 3) {
            throw Refused.usage("--cascading is 0 to 3, not " + cascading);
        }
        return cascading;
    }

    private int checkedCondition(String option, int value, int most) throws Refused {
        if (value < 0 || value > most) {
            throw Refused.usage("%s is 0 to %d, not %d".formatted(option, most, value));
        }
        if (value > 0 && endpoints != null) {
            throw Refused.usage(option + " needs a throw-away cluster: not with --endpoints");
        }
        return value;
    }

    private int checkedClockDrift() throws Refused {
        int percent = checkedCondition("--clock-drift", clockDrift, 100);
        var obstacle = DryRunArena.withoutEmulation();
        if (percent > 0 && obstacle.isPresent()) {
            throw Refused.here("--clock-drift: " + obstacle.get());
        }
        return percent;
    }

    private List<String> checkedEndpoints() throws Refused {
        if (endpoints == null) {
            return List.of();
        }
        if (settings != null || nodes != null || cascading != 0) {
            throw Refused.usage(
                    "--set, --nodes and --cascading are for a throw-away cluster: not with"
                            + " --endpoints");
        }
        for (var endpoint : endpoints) {
            if (!endpoint.matches(".+:[0-9]{1,5}")) {
                throw Refused.usage("not host:port: " + endpoint);
            }
        }
        return endpoints;
    }

    private Wires wires() throws Refused {
        return switch (mode) {
            case "relay" -> Wires.RELAYS;
            case "namespace" -> {
                var obstacle = NamespaceWiring.obstacle();
                if (obstacle.isPresent()) {
                    throw Refused.usage("--mode namespace: " + obstacle.get());
                }
                yield Wires.NAMESPACES;
            }
            default -> throw Refused.usage("--mode is relay or namespace, not " + mode);
        };
    }

    /// Merges the mutant's settings with those of the command line, which take precedence.
    private Map<String, String> checkedSettings(Optional<PlantedBug> planted) throws Refused {
        var all = new LinkedHashMap<String, String>();
        planted.ifPresent(bug -> all.putAll(bug.settings()));
        if (settings != null) {
            all.putAll(settings);
        }
        var leases = all.get(ReadLeaseChanges.SETTING);
        if (leases != null && !ReadLeaseChanges.VALUES.contains(leases)) {
            throw Refused.usage("ha.read_leases is off, leader or all, not " + leases);
        }
        return all;
    }

    private Path checkedFolder(long number) throws IOException, Refused {
        if (folder != null) {
            requireEmpty(folder);
            return folder.toAbsolutePath().normalize();
        }
        // An installed package keeps runs outside its own directory.
        var runs = System.getProperty("mainstay.runs");
        var parent =
                runs == null
                        ? Path.of(System.getProperty("mainstay.home", ""))
                                .toAbsolutePath()
                                .resolve("jepsen/target/runs")
                        : Path.of(runs);
        return parent.resolve(RunFolder.name(Instant.now(), number));
    }

    /// Refuses a non-empty folder, so that earlier runs are never overwritten.
    private static void requireEmpty(@Nullable Path wished) throws IOException, Refused {
        if (wished == null || !Files.exists(wished)) {
            return;
        }
        if (!Files.isDirectory(wished)) {
            throw Refused.usage("--out: not a folder: " + wished);
        }
        try (var entries = Files.list(wished)) {
            if (entries.findAny().isPresent()) {
                throw Refused.usage("--out: not empty: " + wished);
            }
        }
    }
}
