package dev.mainstay.bench.load;

import static java.util.Map.entry;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `bench/compare sql`: runs the same loads by turns on three Mainstay nodes and on their
/// opponents, all on this machine. The exit code is 1 if a load failed on any system.
public final class CompareSql {

    static final Map<String, String> OPTIONS =
            Map.ofEntries(
                    entry("a", "postgres"),
                    entry("loads", ""),
                    entry("rounds", "3"),
                    entry("bulk-rounds", "1"),
                    entry("seconds", "10"),
                    entry("warmup", "20"),
                    entry("first-seconds", "20"),
                    entry("query-limit", "20"),
                    entry("scale", "10"),
                    entry("warehouses", "4"),
                    entry("clients", ""),
                    entry("mode", "prepared"),
                    entry("out", "target/compare-sql"));

    private CompareSql() {}

    public static void main(String[] arguments) throws Exception {
        var options = Options.orExit(arguments, OPTIONS);
        var suites = new SqlSuites(options).selected();
        if (!SqlLoads.hasSysbench() && suites.removeIf(suite -> suite.name().equals("sysbench"))) {
            System.out.println("sysbench is not installed, so its loads are left out");
        }
        if (suites.isEmpty()) {
            System.err.println("no load is selected by --loads " + options.text("loads"));
            System.exit(2);
        }
        var systems = new ArrayList<SqlSystem>();
        boolean hasFailed;
        try {
            for (var product : (options.text("a") + ",mainstay").split(",", -1)) {
                systems.add(SqlSystem.start(product, options));
            }
            var command = "bench/compare sql " + String.join(" ", arguments);
            hasFailed = run(suites, systems, command, Path.of(options.text("out")));
        } finally {
            for (var system : systems) {
                system.close();
            }
        }
        System.exit(hasFailed ? 1 : 0);
    }

    /// Runs the suites, and returns whether a load has failed.
    private static boolean run(
            List<SqlSuite> suites, List<SqlSystem> systems, String command, Path out)
            throws IOException, InterruptedException {
        var names = systems.stream().map(SqlSystem::name).toList();
        var rounds = new SqlRounds(systems);
        var results = new ArrayList<SqlResult>();
        for (var suite : suites) {
            results.addAll(rounds.run(suite));
            // A run that is interrupted keeps the suites that have ended.
            new SqlReport(command, names, results).write(out);
        }
        System.out.println(new SqlReport(command, names, results).markdown());
        System.out.println("The page, the plot and the tables are in " + out.toAbsolutePath());
        return results.stream().anyMatch(SqlResult::hasFailed);
    }
}
