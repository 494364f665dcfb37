package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `bench/compare sql`: runs the same loads alternately on PostgreSQL and on three Mainstay nodes,
/// all on this machine. PostgreSQL has two streaming standbys, one of which must have each commit
/// on disk.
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

    private static final String UPDATE =
            """
            \\set aid random(1, 100000 * :scale)
            UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;
            """;

    private static final String QUEUE =
            """
            INSERT INTO job (task) VALUES ('send');
            DELETE FROM job WHERE id = (SELECT id FROM job ORDER BY id
                            LIMIT 1 FOR UPDATE SKIP LOCKED);
            """;

    private static final int WARMUP_CLIENTS = 16;

    private final Options options;
    private final ReportQueries reports;

    /// For each load and client count, one pair of rates per round: PostgreSQL's, then Mainstay's.
    private final Map<String, List<double[]>> rates = new LinkedHashMap<>();

    /// Work that clients repeat for some seconds.
    private interface Load {
        double rate(SqlLoads side, int clients, int seconds) throws IOException;
    }

    private interface Measurement {
        double rate(SqlLoads side) throws IOException;
    }

    private CompareSql(Options options) {
        this.options = options;
        reports = new ReportQueries(options.number("scale") * SqlLoads.ROWS_PER_SCALE);
    }

    public static void main(String[] arguments) throws Exception {
        new CompareSql(Options.orExit(arguments, OPTIONS)).run();
    }

    private void run() throws IOException {
        try (var postgres = PostgresServers.start(2);
                var mainstay = MainstayCluster.start(3, options.settings())) {
            var primary = Map.of("PGHOST", "127.0.0.1", "PGPORT", "" + postgres.port(0));
            var sides = List.of(side(primary), side(hosts(mainstay)));
            var loads = loads();
            var measurements = measurements(loads);
            for (var side : sides) {
                var _ = side.initialize();
                var _ = side.psql("CREATE TABLE job (id bigserial PRIMARY KEY, task text)");
                if (loads.keySet().stream().anyMatch(name -> name.startsWith("sysbench"))) {
                    side.prepareSysbench();
                }
                for (var load : loads.values()) {
                    var _ = load.rate(side, WARMUP_CLIENTS, options.number("warmup"));
                }
                if (measurements.keySet().stream().anyMatch(name -> name.startsWith("query"))) {
                    reports.prepare(side);
                }
            }
            for (int round = 1; round <= options.number("rounds"); round++) {
                for (var measurement : measurements.entrySet()) {
                    var pair = new double[2];
                    // The order of the two sides alternates.
                    for (int side : round % 2 == 0 ? List.of(1, 0) : List.of(0, 1)) {
                        pair[side] = measurement.getValue().rate(sides.get(side));
                    }
                    add(round, measurement.getKey(), pair);
                }
            }
        }
        System.out.println(table());
    }

    private SqlLoads side(Map<String, String> address) {
        return new SqlLoads(address, options.number("scale"), options.text("mode"));
    }

    static Map<String, String> hosts(MainstayCluster cluster) {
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

    private Map<String, Load> loads() throws IOException {
        var all = new LinkedHashMap<String, Load>();
        all.put("TPC-B", (side, clients, seconds) -> side.builtin("tpcb-like", clients, seconds));
        all.put(
                "update of one row",
                (side, clients, seconds) -> side.script(UPDATE, clients, seconds));
        all.put(
                "select of one row",
                (side, clients, seconds) -> side.builtin("select-only", clients, seconds));
        all.put("job queue", (side, clients, seconds) -> side.script(QUEUE, clients, seconds));
        for (var test : List.of("oltp_read_only", "oltp_read_write")) {
            all.put(
                    "sysbench " + test,
                    (side, clients, seconds) -> side.sysbench(test, clients, seconds));
        }
        all.keySet().removeIf(name -> !name.contains(options.text("loads")));
        if (!SqlLoads.hasSysbench() && all.keySet().removeIf(name -> name.startsWith("sysbench"))) {
            System.out.println("sysbench is not installed, so its loads are left out");
        }
        return all;
    }

    private Map<String, Measurement> measurements(Map<String, Load> loads) {
        var all = new LinkedHashMap<String, Measurement>();
        loads.forEach((name, load) -> {
            for (var clients : options.text("clients").split(",", -1)) {
                all.put(
                        name + ", " + clients,
                        side ->
                                load.rate(
                                        side,
                                        Integer.parseInt(clients),
                                        options.number("seconds")));
            }
        });
        for (var query : ReportQueries.ALL) {
            if (query.name().contains(options.text("loads"))) {
                all.put(query.name(), side -> reports.rate(side, query));
            }
        }
        var bulk = new LinkedHashMap<String, Measurement>();
        bulk.put("bulk: pgbench -i", SqlLoads::initialize);
        bulk.put(
                "bulk: CREATE TABLE AS",
                side ->
                        side.bulk(
                                "DROP TABLE IF EXISTS copied",
                                "CREATE TABLE copied AS TABLE pgbench_accounts"));
        bulk.put(
                "bulk: CREATE INDEX",
                side ->
                        side.bulk(
                                "DROP INDEX IF EXISTS by_branch",
                                "CREATE INDEX by_branch ON pgbench_accounts (bid, aid DESC)"));
        bulk.put(
                "bulk: COPY TO",
                side ->
                        side.bulk(
                                "DROP INDEX IF EXISTS by_branch",
                                "\\copy pgbench_accounts TO /dev/null"));
        bulk.put(
                "bulk: UPDATE of all rows",
                side ->
                        side.bulk(
                                "DROP TABLE IF EXISTS copied",
                                "UPDATE pgbench_accounts SET abalance = abalance + 1"));
        bulk.keySet().removeIf(name -> !name.contains(options.text("loads")));
        all.putAll(bulk);
        return all;
    }

    private void add(int round, String name, double[] measured) {
        rates.computeIfAbsent(name, _ -> new ArrayList<>()).add(measured);
        System.out.printf(
                "round %d  %-30s PostgreSQL %,9.0f/s  Mainstay %,9.0f/s  %.2f%n",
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

    static double median(double[] values) {
        Arrays.sort(values);
        return values[values.length / 2];
    }
}
