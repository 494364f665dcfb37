package dev.mainstay.jepsen.torture;

import dev.mainstay.client.MainstayException;
import dev.mainstay.jepsen.cluster.ArchiveFolder;
import dev.mainstay.jepsen.cluster.Capacity;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.arena.ArenaBuilder;
import dev.mainstay.jepsen.cluster.arena.Capabilities;
import dev.mainstay.jepsen.cluster.arena.LocalArena;
import dev.mainstay.jepsen.disk.EmulatedDevices;
import dev.mainstay.jepsen.history.HistoryFile;
import dev.mainstay.jepsen.mutant.PlantedBug;
import dev.mainstay.jepsen.nemesis.Arena;
import dev.mainstay.jepsen.nemesis.Nemeses;
import dev.mainstay.jepsen.nemesis.Nemesis;
import dev.mainstay.jepsen.nemesis.ReadLeaseChanges;
import dev.mainstay.jepsen.report.ScopedVerdict;
import dev.mainstay.jepsen.workload.Workload;
import dev.mainstay.jepsen.workload.Workloads;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One complete run of the command: the cluster, its [RunDriver], the run's folder and the
/// verdicts. Runs on its caller's thread; any thread may call [#stop].
final class Torture {

    private static final Duration LOOK_UP = Duration.ofSeconds(10);
    private static final Duration BUILD = Duration.ofMinutes(10);

    private final RunOptions options;
    private final PrintStream out;
    private final Instant begin = Instant.now();
    private final AtomicReference<RunDriver> running = new AtomicReference<>();

    // Measured before a throw-away cluster starts. Used only by the run's own thread.
    private Capacity capacity = Capacity.FULL;

    Torture(RunOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    void stop() {
        var runner = running.get();
        if (runner == null) {
            // There is no history to check yet. The shutdown hooks clean up.
            Thread.ofPlatform().start(() -> System.exit(130));
        } else {
            out.println(
                    "stopping: what is under way is healed and judged; a second signal ends the"
                            + " program at once");
            runner.stop();
        }
    }

    RunReview.Result run() throws IOException, InterruptedException, Refused {
        Files.createDirectories(options.folder());
        out.println("seed " + options.seed() + ", folder " + options.folder());
        out.println("again: " + options.command());
        var workloads =
                options.workloads().stream()
                        .map(Workloads::named)
                        .map(w -> options.isOwnCluster() ? w : w.harmless())
                        .toList();
        var ran = options.isOwnCluster() ? onThrowAway(workloads) : onTheirs(workloads);
        if (ran.isCutShort()) {
            out.println("cut short; what there is will be judged");
        }
        var about = about(capabilities(ran));
        RunFolder.write(options.folder(), about);
        var _ = HistoryFile.split(options.folder());
        var result =
                new RunReview(options.folder(), about, out)
                        .review(
                                ran.findings().judgements(),
                                workloads,
                                Optional.of(options.folder()));
        options.mutant().ifPresent(bug -> out.println(sentence(bug, result.judgements())));
        return result;
    }

    /// Returns the line that says whether the mutant was caught. Callers match on its beginning.
    static String sentence(PlantedBug mutant, Collection<ScopedVerdict> judgements) {
        return EarlyChecker.confirmed(judgements, mutant.anomalies())
                        .map(anomaly -> "convicted of " + anomaly)
                        .orElse("not convicted of any of " + mutant.anomalies())
                + ": mutant "
                + mutant.name();
    }

    private RunDriver.Ran onThrowAway(List<Workload> workloads)
            throws IOException, InterruptedException, Refused {
        var plan = LocalArena.builder().nodes(options.nodes()).wires(options.wires());
        plan.cascading(options.cascading());
        plan.latency(Duration.ofMillis(options.latencyMillis()));
        var settings = new HashMap<>(options.settings());
        var readLeases = settings.remove(ReadLeaseChanges.SETTING);
        settings.forEach(plan::setting);
        if (options.nodes() > 1 && canBypassCaches()) {
            // A stale cache could mislead all members alike, and their digests would still agree.
            plan.uncachedNode(options.nodes() - 1);
        }
        if (options.workloads().contains(Workloads.ARCHIVE)) {
            plan.archive(ArchiveFolder.create(options.folder().resolve("archive")));
        }
        if (DryRunArena.withoutEmulation().isEmpty()) {
            EmulatedDevices.under(
                    plan,
                    EmulatedDevices.Names.ORDERED,
                    clocks -> clocks.slow(options.slowNode(), options.clockDriftPercent()));
        }
        if (options.mutant().isPresent()) {
            var classes = options.folder().resolve("mutant");
            build();
            PlantedBugs.compile(options.mutant().get(), classes);
            if (options.mutant().get().isInDriver()) {
                workloads = PlantedBugs.withDriver(workloads, classes);
            } else {
                plan.classPathPrefix(classes);
            }
        }
        if (options.mutant().isEmpty()) {
            // A planted bug needs the full load to show, and no wait convicts it.
            capacity = Capacity.measure();
            out.println(capacity.describe());
        }
        out.println("starting %d nodes".formatted(nodes()));
        plan.ifItCannotStart(arena -> {
            var _ = Journals.keep(arena, options.folder());
        });
        var task =
                task(
                        workloads,
                        Nemeses.standard().named(options.nemeses()),
                        ExternalClusterKeys.ROOT);
        return closing(
                plan.start(),
                arena -> {
                    if (readLeases != null) {
                        ReadLeaseChanges.set(arena, readLeases);
                    }
                    return run(arena, task);
                });
    }

    /// An older build would refuse the setting.
    private static boolean canBypassCaches() throws IOException {
        return ExternalCommand.run(List.of(program(), "settings"), BUILD)
                .out()
                .contains(ArenaBuilder.BYPASS_CACHES);
    }

    interface Job {
        RunDriver.Ran on(Arena arena) throws IOException, InterruptedException, Refused;
    }

    /// Runs the job and closes the arena. A failed cleanup does not discard the run's findings.
    static RunDriver.Ran closing(Arena open, Job job)
            throws IOException, InterruptedException, Refused {
        RunDriver.@Nullable Ran ran = null;
        try (var arena = open) {
            ran = job.on(arena);
        } catch (IOException e) {
            if (ran == null) {
                throw e;
            }
            ran.findings().notCleanedUp(ErrorSummary.of(e));
        }
        return ran;
    }

    private RunDriver.Ran onTheirs(List<Workload> workloads)
            throws IOException, InterruptedException, Refused {
        var timing = options.timing();
        // A user's cluster may hold any keys, even from a run whose folder has the same name.
        var number = ThreadLocalRandom.current().nextInt(1 << 16);
        var prefix =
                "%s%s-%04x/"
                        .formatted(
                                ExternalClusterKeys.ROOT, options.folder().getFileName(), number);
        try (var clients = Clients.connect(options.endpoints(), timing.call());
                var arena = new ExternalCluster(options.endpoints(), clients.database())) {
            var silent = arena.awaitServing(Duration.ofSeconds(5));
            if (!silent.isEmpty()) {
                throw Refused.here(
                        "does not serve: "
                                + String.join(", ", silent.stream().map(arena::endpoint).toList()));
            }
            tellOtherKeys(clients);
            try {
                return run(
                        arena,
                        task(workloads, Nemeses.standard().named(options.nemeses()), prefix));
            } finally {
                removeKeys(clients, prefix);
            }
        }
    }

    private void tellOtherKeys(Clients clients) throws InterruptedException {
        try {
            var folders = ExternalClusterKeys.folders(clients.database());
            if (!folders.isEmpty()) {
                out.println("keys of other runs, which may be under way: " + folders);
            }
        } catch (MainstayException e) {
            out.println("could not look for keys of other runs: " + e.getMessage());
        }
    }

    private void removeKeys(Clients clients, String prefix) throws InterruptedException {
        try {
            ExternalClusterKeys.remove(clients.database(), prefix);
        } catch (MainstayException e) {
            out.println("could not remove the keys under " + prefix + ": " + e.getMessage());
        }
    }

    private RunPlan task(List<Workload> workloads, List<Nemesis> nemeses, String prefix) {
        return new RunPlan(
                workloads,
                nemeses,
                options.timing().on(capacity),
                capacity,
                prefix,
                options.seed(),
                options.isOwnCluster() ? EqualMembers::check : EqualMembers::checkBusy);
    }

    private RunDriver.Ran run(Arena arena, RunPlan task)
            throws IOException, InterruptedException, Refused {
        tellLeftOut(arena, task.nemeses());
        // Written early, so that a killed run can be recognized.
        RunFolder.write(options.folder(), about(Map.of()));
        var runner = new RunDriver(arena, task, options.folder());
        running.set(runner);
        var wanted = options.mutant().map(PlantedBug::anomalies).orElse(List.of());
        try (var _ = Progress.of(runner, out);
                var _ = EarlyChecker.of(options.folder(), task.workloads(), wanted, runner::stop)) {
            return runner.run();
        }
    }

    /// Prints the skipped nemeses, and refuses the run if none remains: it must not pass for a run
    /// with faults.
    private void tellLeftOut(Arena arena, List<Nemesis> nemeses) throws Refused {
        int possible = 0;
        for (var nemesis : nemeses) {
            var obstacle = nemesis.obstacle(arena);
            if (obstacle.isEmpty()) {
                possible++;
            } else {
                out.println("left out: " + Nemeses.name(nemesis) + ", " + obstacle.get());
            }
        }
        if (possible == 0 && !nemeses.isEmpty()) {
            throw Refused.here("none of the faults that were asked for can be made");
        }
    }

    private RunFolder.About about(Map<String, String> capabilities) {
        return new RunFolder.About(
                String.valueOf(options.folder().getFileName()), facts(), capabilities);
    }

    private Map<String, String> facts() {
        var facts = new LinkedHashMap<String, String>();
        facts.put("seed", Long.toString(options.seed()));
        facts.put("startWallUtc", begin.toString());
        facts.put("seconds", Long.toString(options.time().toSeconds()));
        if (options.isOwnCluster()) {
            facts.put("product", version());
            facts.put(
                    "source",
                    ask("git", "-C", home().toString(), "describe", "--always", "--dirty"));
            var libraries = home().resolve("server/target/lib");
            facts.put("ratis", release(libraries, "ratis-server"));
            facts.put("rocksdb", release(libraries, "rocksdbjni"));
        }
        facts.put("jdk", Runtime.version().toString());
        facts.put("system", System.getProperty("os.name") + " " + System.getProperty("os.version"));
        facts.put("capacity in %", Integer.toString(capacity.percent()));
        facts.put("nodes", Integer.toString(nodes()));
        facts.put(
                "topology",
                options.isOwnCluster() ? options.modeName() : options.endpoints().toString());
        facts.put("workloads", String.join(",", options.workloads()));
        facts.put("nemeses", String.join(",", options.nemeses()));
        options.mutant().ifPresent(mutant -> facts.put("mutant", mutant.name()));
        if (options.clockDriftPercent() > 0) {
            facts.put("slow clock", "n" + options.slowNode());
        }
        facts.put("settings", options.settings().toString());
        facts.put("replay", options.command());
        return facts;
    }

    private int nodes() {
        return options.isOwnCluster()
                ? options.nodes() + options.cascading()
                : options.endpoints().size();
    }

    /// Rebuilds the product's jars if the sources have changed.
    private static void build() throws IOException, Refused {
        var ran = ExternalCommand.run(List.of(program(), "--version"), BUILD);
        if (!ran.succeeded()) {
            throw Refused.here("bin/mainstay --version: " + ran.out() + ran.err());
        }
    }

    private static String program() {
        return home().resolve("bin/mainstay").toString();
    }

    private static String version() {
        return ask(program(), "--version");
    }

    /// Returns a library's version from the name of its jar, or the empty string if it is unknown.
    static String release(Path libraries, String name) {
        var file = Pattern.compile(Pattern.quote(name) + "-(\\d.*)\\.jar");
        try (var files = Files.list(libraries)) {
            return files.map(path -> file.matcher(path.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(found -> found.group(1))
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            return "";
        }
    }

    private static Path home() {
        return Path.of(System.getProperty("mainstay.home", "")).toAbsolutePath();
    }

    /// Returns a program's output, or the empty string if it is missing or fails. The output is
    /// only informational.
    private static String ask(String... line) {
        try {
            var ran = ExternalCommand.run(List.of(line), LOOK_UP);
            return ran.succeeded() ? ran.out().strip().replace('\n', ' ') : "";
        } catch (IOException e) {
            return "";
        }
    }

    /// Lists this machine's capabilities and the requested nemeses, each with its obstacle if it
    /// has one.
    private Map<String, String> capabilities(RunDriver.Ran ran) {
        var capabilities = new LinkedHashMap<String, String>();
        if (options.isOwnCluster()) {
            for (var row : Capabilities.probe().rows()) {
                capabilities.put(row.name(), row.obstacle().orElse(""));
            }
            capabilities.put(
                    "disks and clocks (preloaded)", DryRunArena.withoutEmulation().orElse(""));
        }
        for (var nemesis : Nemeses.standard().named(options.nemeses())) {
            var name = Nemeses.name(nemesis);
            capabilities.put(name, ran.left().getOrDefault(name, ""));
        }
        return capabilities;
    }
}
