package dev.mainstay.simulator.run;

import dev.mainstay.simulator.run.Simulation.Result;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/// Finds the fewest faults that still cause a failure, and prints the failure.
final class FailureReport {

    private static final int LINES_SHOWN = 12;

    private FailureReport() {}

    static String kind(Result result) {
        return result.trace().findings().getFirst().kind();
    }

    /// Takes out runs of faults, ever shorter ones, while the same kind of finding stays. The last
    /// faults go first, because taking out an early one changes the timing of all that follows.
    static Result shrink(Result failed) throws IOException {
        var best = failed;
        for (int size = Integer.highestOneBit(failed.plan().faultNumbers().size());
                size > 0;
                size /= 2) {
            for (int end = best.plan().faultNumbers().size(); end > 0; end -= size) {
                var kept = new ArrayList<>(best.plan().faultNumbers());
                kept.subList(Math.max(0, end - size), end).clear();
                var result = Simulation.run(best.plan().withOnly(kept));
                if (result.trace().findings().stream()
                        .anyMatch(finding -> finding.kind().equals(kind(failed)))) {
                    best = result;
                }
            }
        }
        return best;
    }

    /// @param name of the run's files
    /// @param options what a replay needs beside the seed and the faults
    static void print(Result result, String name, String options, PrintWriter out)
            throws IOException {
        var shown = new HashSet<String>();
        for (var finding : result.trace().findings()) {
            if (shown.add(finding.kind())) {
                out.println("  " + finding.kind() + ":");
                finding.text()
                        .lines()
                        .limit(LINES_SHOWN)
                        .forEach(line -> out.println("    " + line));
            }
        }
        out.println("  faults:");
        for (var fault : result.history().faults()) {
            var healed = fault.completion();
            out.printf(
                    Locale.ROOT,
                    "    %.1f to %.1f s: %s of %s%n",
                    fault.invoke().nanos() / 1e9,
                    (healed == null ? result.nanos() : healed.nanos()) / 1e9,
                    fault.function(),
                    healed != null && healed.value() instanceof Map<?, ?> map
                            ? map.get("description")
                            : fault.value());
        }
        var numbers = new StringJoiner(",").setEmptyValue("0");
        result.plan().faultNumbers().forEach(number -> numbers.add(number.toString()));
        out.println(
                "  again: jepsen/simulate --seed %d --faults %s%s"
                        .formatted(result.plan().seed(), numbers, options));
        out.println("  trace: " + writeTrace(result, name));
        var script = FaultScript.write(result.plan(), result.trace().faults());
        out.println("  script: " + write(name + ".faults", script));
    }

    static Path writeTrace(Result result, String name) throws IOException {
        var lines = new ArrayList<>(List.of(result.plan().toString()));
        lines.addAll(result.trace().lines());
        lines.add(result.threads());
        return write(name + ".txt", lines);
    }

    private static Path write(String file, List<String> lines) throws IOException {
        var folder = Files.createDirectories(Path.of(System.getProperty("mainstay.traces")));
        return Files.write(folder.resolve(file), lines);
    }
}
