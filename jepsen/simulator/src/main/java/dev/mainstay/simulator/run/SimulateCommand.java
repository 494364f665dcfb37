package dev.mainstay.simulator.run;

import dev.mainstay.server.peer.PeerGrpc;
import dev.mainstay.simulator.machine.Sockets;
import dev.mainstay.simulator.machine.Statics;
import dev.mainstay.simulator.rewrite.Rules;
import dev.mainstay.simulator.run.Simulation.Result;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs a range of seeds, and prints a line for each and a summary.
@Command(
        name = "jepsen/simulate",
        sortOptions = false,
        description =
                "Runs whole clusters under faults, in simulated time. A seed always gives the same"
                        + " run.",
        footer = "The exit code is 0 for VALID, 1 for INVALID, and 2 for a wrong command.")
public final class SimulateCommand implements Callable<Integer> {

    /// So many seeds must reach every rare path.
    private static final int SEEDS_FOR_COVERAGE = 100;

    private final PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    private final Path mutantClasses;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "The first seed (default: a new one).")
    private long seed = new Random().nextInt(1_000_000_000);

    @Option(
            names = "--count",
            paramLabel = "K",
            description = "How many seeds to run (default: 1).")
    private int count = 1;

    @Option(
            names = "--script",
            arity = "1..*",
            paramLabel = "FILE",
            description = "Run each of these scripts of faults under each seed.")
    private List<Path> scripts = new ArrayList<>();

    @Option(names = "--keep-going", description = "Run all seeds, and shrink no failure.")
    private boolean keepsGoing;

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "I",
            description = "Only these faults of the seed, as a failure names them.")
    private @Nullable List<Integer> faults;

    @Option(names = "--trace", description = "Write the trace of a valid seed too.")
    private boolean writesTraces;

    @Option(
            names = "--mutant",
            paramLabel = "NAME",
            description = "Plant this bug of jepsen/simulator/mutants or jepsen/src/mutants.")
    private @Nullable String mutant;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean showsHelp;

    private final List<String> failed = new ArrayList<>();
    private int runs;
    private long nanos;
    private long leaderChanges;
    private long digest;

    private record Run(Plan plan, @Nullable Path script) {

        /// Returns the seed, after the name of the script if there is one.
        String name() {
            return (script == null ? "" : script.getFileName().toString().replace(".faults", "-"))
                    + plan.seed();
        }
    }

    private SimulateCommand(Path mutantClasses) {
        this.mutantClasses = mutantClasses;
    }

    /// @param mutantClasses an empty folder at the head of the class path
    @SuppressWarnings("SystemExitOutsideMain") // Launcher's main method calls this one
    public static void run(String[] arguments, Path mutantClasses) {
        System.exit(new CommandLine(new SimulateCommand(mutantClasses)).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, ReflectiveOperationException {
        var refusal = count < 1 ? "--count must be at least 1" : plantBug();
        if (!refusal.isEmpty()) {
            return refuse(refusal);
        }
        List<Run> planned;
        try {
            planned = plannedRuns();
        } catch (IllegalArgumentException e) {
            return refuse(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return refuse("cannot read a script: " + e);
        }
        Sockets.install();
        // Only a JVM's first seed could be preempted in this lazy initialization.
        var _ = PeerGrpc.getServiceDescriptor();
        while (runs < planned.size() && (keepsGoing || failed.isEmpty())) {
            var run = planned.get(runs++);
            report(run, Simulation.run(faults == null ? run.plan : run.plan.withOnly(faults)));
        }
        return summarize() ? 0 : 1;
    }

    private static int refuse(String reason) {
        System.err.println("simulate: " + reason);
        return 2;
    }

    private List<Run> plannedRuns() throws IOException {
        var callersFolder = Path.of(System.getProperty("mainstay.cwd"));
        var planned = new ArrayList<Run>();
        for (int i = 0; i < count; i++) {
            if (scripts.isEmpty()) {
                planned.add(new Run(Plan.of(seed + i), null));
            }
            for (var script : scripts) {
                planned.add(
                        new Run(FaultScript.read(callersFolder.resolve(script), seed + i), script));
            }
        }
        return planned;
    }

    /// Returns the reason if the bug cannot be planted. No jar has the class that plants bugs, so
    /// Maven could not compile a direct call.
    private String plantBug() throws ReflectiveOperationException {
        return mutant == null
                ? ""
                : (String)
                        Class.forName("dev.mainstay.jepsen.mutant.Mutants")
                                .getMethod("plant", String.class, Path.class)
                                .invoke(null, mutant, mutantClasses);
    }

    private void report(Run run, Result result) throws IOException {
        var plan = result.plan();
        int changes = Math.max(0, result.trace().leaders().size() - 1);
        nanos += result.nanos();
        leaderChanges += changes;
        digest = digest * 31 + result.trace().digest();
        out.printf(
                "seed %s: %s %016x, %d nodes, %d faults, %d changes of leader, longest wait %d ms,"
                        + " %d calls of %s%n",
                run.name(),
                result.isValid() ? "valid" : "INVALID",
                result.trace().digest(),
                plan.clockPercents().size(),
                result.history().faults().size(),
                changes,
                result.trace().longestWaitMillis(),
                result.history().ops().size(),
                String.join(",", plan.workloads()));
        if (!result.isValid()) {
            failed.add(run.name());
            boolean shrinks = !keepsGoing && faults == null && mutant == null;
            if (shrinks) {
                out.println(
                        "  looking for the fewest faults that cause: "
                                + FailureReport.kind(result));
            }
            FailureReport.print(
                    shrinks ? FailureReport.shrink(result) : result,
                    run.name(),
                    (mutant == null ? "" : " --mutant " + mutant)
                            + (run.script == null ? "" : " --script " + run.script),
                    out);
        } else if (writesTraces) {
            out.println("  trace: " + FailureReport.writeTrace(result, run.name()));
        }
    }

    private boolean summarize() {
        var problems = new ArrayList<String>();
        if (!failed.isEmpty()) {
            problems.add("the seeds " + failed + " failed");
        }
        out.println(
                "rare paths, of which a run of %d seeds must reach all:"
                        .formatted(SEEDS_FOR_COVERAGE));
        for (var path : new Rules().rarePaths()) {
            out.printf("%8d  %s%n", Statics.reached(path), path);
            if (scripts.isEmpty() && runs >= SEEDS_FOR_COVERAGE && Statics.reached(path) == 0) {
                problems.add("never reached: " + path);
            }
        }
        out.printf(
                "%s: %s, %d simulated seconds, %d changes of leader, digest %016x%n",
                problems.isEmpty() ? "VALID" : "INVALID (" + String.join("; ", problems) + ")",
                runs == 1 ? "1 run" : runs + " runs",
                TimeUnit.NANOSECONDS.toSeconds(nanos),
                leaderChanges,
                digest);
        return problems.isEmpty();
    }
}
