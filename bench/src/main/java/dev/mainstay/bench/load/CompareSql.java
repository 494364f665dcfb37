package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// `bench/compare sql`: runs pgbench alternately on PostgreSQL and on three Mainstay nodes, all on
/// this machine. PostgreSQL has two streaming standbys, one of which must have each commit on disk.
public final class CompareSql {

    private static final Map<String, String> OPTIONS =
            Map.of(
                    "rounds", "3",
                    "seconds", "10",
                    "warmup", "20",
                    "scale", "10",
                    "clients", "1,16,64",
                    "mode", "prepared",
                    "loads", "");

    private static final Pattern RATE = Pattern.compile("tps = ([0-9.]+) \\(without");
    private static final Pattern FAILED = Pattern.compile("failed transactions: ([0-9]+)");

    private static final String UPDATE =
            """
            \\set aid random(1, 100000 * :scale)
            update pgbench_accounts set abalance = abalance + 1 where aid = :aid;
            """;

    private final Options options;

    /// For each load and client count, one pair of rates per round: PostgreSQL's, then Mainstay's.
    private final Map<String, List<double[]>> rates = new LinkedHashMap<>();

    private record Side(String product, Map<String, String> environment) {}

    private CompareSql(Options options) {
        this.options = options;
    }

    public static void main(String[] arguments) throws Exception {
        new CompareSql(Options.orExit(arguments, OPTIONS)).run();
    }

    private void run() throws IOException {
        var script = Files.createTempFile("mainstay-update", ".sql");
        Files.writeString(script, UPDATE);
        try (var postgres = PostgresServers.start(2);
                var mainstay = MainstayCluster.start(3, options.settings())) {
            var sides =
                    List.of(
                            new Side("postgres", Map.of("PGPORT", "" + postgres.port(0))),
                            new Side("mainstay", hosts(mainstay)));
            for (var side : sides) {
                pgbench(side, List.of("-i", "-q", "-s", options.text("scale")));
            }
            var loads = loads(script);
            for (var load : loads.entrySet()) {
                for (var side : sides) {
                    measure(side, load.getValue(), "16", options.text("warmup"));
                }
            }
            for (int round = 1; round <= options.number("rounds"); round++) {
                for (var load : loads.entrySet()) {
                    for (var clients : options.text("clients").split(",", -1)) {
                        // The order of the two sides alternates.
                        boolean isTurned = round % 2 == 0;
                        double first =
                                measure(sides.get(isTurned ? 1 : 0), load.getValue(), clients);
                        double second =
                                measure(sides.get(isTurned ? 0 : 1), load.getValue(), clients);
                        add(
                                round,
                                load.getKey() + ", " + clients,
                                isTurned
                                        ? new double[] {second, first}
                                        : new double[] {first, second});
                    }
                }
            }
        } finally {
            Files.delete(script);
        }
        System.out.println(table());
    }

    private static Map<String, String> hosts(MainstayCluster cluster) {
        var hosts = new ArrayList<String>();
        var ports = new ArrayList<String>();
        for (int node = 0; node < cluster.size(); node++) {
            hosts.add("127.0.0.1");
            ports.add("" + cluster.sqlPort(node));
        }
        return Map.of(
                "PGHOST", String.join(",", hosts),
                "PGPORT", String.join(",", ports),
                "PGTARGETSESSIONATTRS", "read-write");
    }

    private Map<String, List<String>> loads(Path script) {
        var all = new LinkedHashMap<String, List<String>>();
        all.put("TPC-B", List.of("-b", "tpcb-like"));
        all.put("update of one row", List.of("-f", script.toString()));
        all.put("select of one row", List.of("-S"));
        all.keySet().removeIf(name -> !name.contains(options.text("loads")));
        return all;
    }

    private double measure(Side side, List<String> load, String clients) throws IOException {
        return measure(side, load, clients, options.text("seconds"));
    }

    private double measure(Side side, List<String> load, String clients, String seconds)
            throws IOException {
        var arguments = new ArrayList<>(load);
        arguments.addAll(List.of("-n", "-M", options.text("mode"), "-c", clients, "-T", seconds));
        arguments.addAll(List.of("-j", clients.equals("1") ? "1" : "2"));
        var said = pgbench(side, arguments);
        var rate = RATE.matcher(said);
        var failed = FAILED.matcher(said);
        if (!rate.find() || !failed.find() || !failed.group(1).equals("0")) {
            throw new IOException(side.product + ": " + said);
        }
        return Double.parseDouble(rate.group(1));
    }

    private static String pgbench(Side side, List<String> arguments) throws IOException {
        var line = new ArrayList<>(List.of("pgbench"));
        line.addAll(arguments);
        var environment = new LinkedHashMap<>(Map.of("PGHOST", "127.0.0.1", "PGUSER", "postgres"));
        environment.putAll(side.environment);
        environment.put("PGDATABASE", "postgres");
        var ran = ExternalCommand.run(line, environment, "", Duration.ofMinutes(30));
        if (!ran.succeeded()) {
            throw new IOException(
                    "%s: %s: %s".formatted(side.product, String.join(" ", line), ran.err()));
        }
        return ran.out();
    }

    private void add(int round, String name, double[] measured) {
        rates.computeIfAbsent(name, _ -> new ArrayList<>()).add(measured);
        System.out.printf(
                "round %d  %-24s PostgreSQL %,8.0f/s  Mainstay %,8.0f/s  %.2f%n",
                round, name, measured[0], measured[1], measured[1] / measured[0]);
    }

    private String table() {
        var text =
                new StringBuilder(
                        "| load, clients | PostgreSQL | Mainstay | ratio |\n|---|---|---|---|\n");
        rates.forEach((name, rounds) ->
                text.append(
                        "| %s | %,.0f/s | %,.0f/s | %.2f |%n"
                                .formatted(
                                        name,
                                        median(rounds.stream().mapToDouble(r -> r[0]).toArray()),
                                        median(rounds.stream().mapToDouble(r -> r[1]).toArray()),
                                        median(
                                                rounds.stream()
                                                        .mapToDouble(r -> r[1] / r[0])
                                                        .toArray()))));
        return text.toString();
    }

    private static double median(double[] values) {
        Arrays.sort(values);
        return values[values.length / 2];
    }
}
