package dev.mainstay.simulator.run;

import dev.mainstay.jepsen.workload.Workloads;
import dev.mainstay.simulator.cluster.FaultKind;
import dev.mainstay.simulator.cluster.PlannedFault;
import dev.mainstay.simulator.cluster.PlannedFault.Role;
import dev.mainstay.simulator.cluster.PlannedFault.SameAs;
import dev.mainstay.simulator.cluster.PlannedFault.Target;
import dev.mainstay.simulator.cluster.TwoSites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A text that fixes the workloads, the faults and some other choices of a [Plan], and leaves the
/// rest to the seed. DESIGN.md has the grammar.
///
/// A seed stands for a finding only until the product's threads change. A script names its targets
/// by their roles, so it sets up the same situation in every later version.
final class FaultScript {

    private static final Pattern CHOICE = Pattern.compile("(\\S+) *= *(.+)");
    private static final Pattern FAULT =
            Pattern.compile(
                    "(then|meanwhile) +(\\S+) +(\\S+) +(leader|follower|any|@\\d+) +for +(\\S+)"
                            + "(?: +by +(\\S+))?");
    private static final Pattern TIME = Pattern.compile("(\\d+)(?:\\.\\.(\\d+))?(us|ms|s)");

    private final Plan chosenBySeed;
    private final SplittableRandom random;
    private final Map<String, String> choices = new TreeMap<>();
    private final List<Matcher> faultLines = new ArrayList<>();

    private FaultScript(long seed) {
        chosenBySeed = Plan.of(seed);
        random = new SplittableRandom(~seed);
    }

    /// Returns the plan of a script under one seed. Throws `IllegalArgumentException` if the script
    /// is wrong.
    static Plan read(Path file, long seed) throws IOException {
        var script = new FaultScript(seed);
        try {
            Files.readAllLines(file).forEach(line -> script.add(line.strip()));
            return script.plan();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        }
    }

    private void add(String line) {
        var fault = FAULT.matcher(line);
        var choice = CHOICE.matcher(line);
        if (line.isEmpty() || line.startsWith("#")) {
            return;
        } else if (fault.matches()) {
            faultLines.add(fault);
        } else if (choice.matches()) {
            choices.put(choice.group(1), choice.group(2));
        } else {
            throw new IllegalArgumentException("neither a choice nor a fault: " + line);
        }
    }

    private List<PlannedFault> faults() {
        var faults = new ArrayList<PlannedFault>();
        for (int left = take("repeat").map(Integer::parseInt).orElse(1); left > 0; left--) {
            int inEarlierRounds = faults.size();
            faultLines.forEach(line -> faults.add(fault(line, inEarlierRounds)));
        }
        return faults;
    }

    private PlannedFault fault(Matcher line, int inEarlierRounds) {
        return new PlannedFault(
                FaultKind.labelled(line.group(3)),
                target(line, inEarlierRounds),
                line.group(1).equals("meanwhile"),
                Math.toIntExact(time(line.group(2)).toMillis()),
                Math.toIntExact(time(line.group(5)).toMillis()),
                line.group(6) == null ? 0 : time(line.group(6)).toMillis(),
                random.nextLong());
    }

    private Target target(Matcher line, int inEarlierRounds) {
        var word = line.group(4);
        if (!word.startsWith("@")) {
            return Role.valueOf(word.toUpperCase(Locale.ROOT));
        }
        int number = Integer.parseInt(word.substring(1));
        if (number < 1 || number > faultLines.indexOf(line)) {
            throw new IllegalArgumentException(word + " is no earlier fault");
        }
        return new SameAs(inEarlierRounds + number);
    }

    private Duration time(String word) {
        var time = TIME.matcher(word);
        if (!time.matches()) {
            throw new IllegalArgumentException(word + " is no time, such as 300ms or 2..5s");
        }
        var unit =
                switch (time.group(3)) {
                    case "us" -> ChronoUnit.MICROS;
                    case "ms" -> ChronoUnit.MILLIS;
                    default -> ChronoUnit.SECONDS;
                };
        var least = Duration.of(Long.parseLong(time.group(1)), unit);
        var most = time.group(2) == null ? least : Duration.of(Long.parseLong(time.group(2)), unit);
        return Duration.ofNanos(random.nextLong(least.toNanos(), most.toNanos() + 1));
    }

    private Plan plan() {
        var workloads = workloads();
        int nodes =
                workloads.contains(TwoSites.NAME)
                        ? TwoSites.HOSTS
                        : take("nodes").map(Integer::parseInt).orElse(3);
        var clocks =
                take("clock_percents")
                        .map(list -> words(list).map(Integer::valueOf).toList())
                        .orElse(chosenBySeed.clockPercents());
        var readLeases = take("ha.read_leases").orElse(chosenBySeed.readLeases());
        var settings = new TreeMap<>(chosenBySeed.settings());
        for (var name : List.copyOf(choices.keySet())) {
            if (name.contains(".")) {
                settings.put(name, take(name).orElseThrow());
            }
        }
        var plan =
                new Plan(
                        chosenBySeed.seed(),
                        IntStream.range(0, nodes)
                                .mapToObj(node -> clocks.get(node % clocks.size()))
                                .toList(),
                        settings,
                        readLeases,
                        take("tiny_percent")
                                .map(Integer::parseInt)
                                .orElse(chosenBySeed.tinyPercent()),
                        take("latency").map(this::time).orElse(chosenBySeed.latency()),
                        take("wake_delay").map(this::time).orElse(chosenBySeed.wakeDelay()),
                        workloads,
                        take("calm_percent")
                                .map(Integer::parseInt)
                                .orElse(chosenBySeed.calmPercent()),
                        faults(),
                        take("step_time").map(this::time).orElse(chosenBySeed.stepTime()));
        if (!choices.isEmpty()) {
            throw new IllegalArgumentException("unknown choices: " + choices.keySet());
        }
        return plan;
    }

    private List<String> workloads() {
        var list =
                take("workloads")
                        .orElseThrow(() -> new IllegalArgumentException("it names no workloads"));
        var names = words(list).toList();
        if (!names.equals(List.of(TwoSites.NAME))) {
            names.forEach(Workloads::named);
        }
        return names;
    }

    private Optional<String> take(String choice) {
        return Optional.ofNullable(choices.remove(choice));
    }

    private static Stream<String> words(String list) {
        return Pattern.compile(" +").splitAsStream(list);
    }

    /// Returns a script with all choices of a plan.
    ///
    /// @param faults the plan's faults, with the targets and strengths that they had in a run
    static List<String> write(Plan plan, List<PlannedFault> faults) {
        var lines = new ArrayList<String>();
        lines.add("workloads = " + String.join(" ", plan.workloads()));
        if (!plan.workloads().contains(TwoSites.NAME)) {
            lines.add("nodes = " + plan.clockPercents().size());
        }
        lines.add(
                "clock_percents = "
                        + String.join(
                                " ", plan.clockPercents().stream().map(String::valueOf).toList()));
        lines.add("tiny_percent = " + plan.tinyPercent());
        lines.add("calm_percent = " + plan.calmPercent());
        lines.add("latency = %dus".formatted(plan.latency().toNanos() / 1_000));
        lines.add("wake_delay = %dus".formatted(plan.wakeDelay().toNanos() / 1_000));
        lines.add("step_time = %dus".formatted(plan.stepTime().toNanos() / 1_000));
        lines.add("ha.read_leases = " + plan.readLeases());
        plan.settings().forEach((name, value) -> lines.add(name + " = " + value));
        lines.add("");
        faults.forEach(fault -> lines.add(line(fault)));
        return lines;
    }

    private static String line(PlannedFault fault) {
        return "%s %dms %s %s for %dms%s"
                .formatted(
                        fault.overlaps() ? "meanwhile" : "then",
                        fault.delayMillis(),
                        fault.kind(),
                        switch (fault.target()) {
                            case Role role -> role.name().toLowerCase(Locale.ROOT);
                            case SameAs(int number) -> "@" + number;
                        },
                        fault.millis(),
                        fault.byMillis() == 0 ? "" : " by %dms".formatted(fault.byMillis()));
    }
}
