package dev.mainstay.bench.load;

import static java.util.Map.entry;

import dev.mainstay.jepsen.cluster.link.NamespaceWiring;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// `bench/compare sql`: runs the same loads by turns on three Mainstay nodes and on their
/// opponents, all on this machine. The exit code is 1 if a load failed on any system.
public final class CompareSql {

    private static final Map<String, String> OPTIONS =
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
                    entry("zones", ""),
                    entry("read-leases", ""),
                    entry("out", "target/compare-sql"));

    private CompareSql() {}

    public static void main(String[] arguments) throws Exception {
        var options = options(arguments);
        var problem = problem(options);
        if (problem.isPresent()) {
            System.err.println(problem.get());
            System.exit(2);
        }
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
            start(options, systems);
            var command = "bench/compare sql " + String.join(" ", arguments);
            hasFailed = run(suites, systems, command, Path.of(options.text("out")));
        } finally {
            for (var system : systems) {
                system.close();
            }
        }
        System.exit(hasFailed ? 1 : 0);
    }

    /// Parses the arguments. With zones the default scale is 5, so that clients compete for rows.
    static Options options(String[] arguments) {
        var defaults = new HashMap<>(OPTIONS);
        if (hasZones(Options.orExit(arguments, OPTIONS))) {
            defaults.put("scale", "5");
        }
        return Options.orExit(arguments, defaults);
    }

    static boolean hasZones(Options options) {
        return !options.text("zones").isEmpty();
    }

    private static Optional<String> problem(Options options) {
        if (!options.text("read-leases").matches("|off|leader|all")) {
            return Optional.of("--read-leases is off, leader or all");
        }
        if (!options.text("zones").matches("[0-9]{0,6}")) {
            return Optional.of("--zones is a round trip of less than a second, in microseconds");
        }
        return hasZones(options) && NamespaceWiring.obstacle().isPresent()
                ? Optional.of("--zones needs root, /dev/net/tun and the command ip")
                : Optional.empty();
    }

    /// Adds the opponents to `systems`, and last our build.
    private static void start(Options options, List<SqlSystem> systems)
            throws IOException, InterruptedException {
        var zones = new ThreeZones(options);
        for (var product : ("mainstay," + options.text("a")).split(",", -1)) {
            var system =
                    hasZones(options) ? zones.start(product) : SqlSystem.start(product, options);
            systems.add(Math.max(0, systems.size() - 1), system);
        }
        for (var system : systems) {
            system.awaitWarmup();
        }
        var leases = options.text("read-leases");
        if (!leases.isEmpty()) {
            var _ =
                    systems.getLast()
                            .loads()
                            .psql("ALTER SYSTEM SET ha.read_leases = '%s'".formatted(leases));
        }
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
