package dev.mainstay.bench.load;

import dev.mainstay.bench.load.SqlSuite.Work;
import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/// Runs pgbench, psql, sysbench and JDBC on the primary of one system.
final class SqlLoads {

    private static final Pattern PGBENCH_RATE = Pattern.compile("tps = ([0-9.]+) \\(without");
    private static final Pattern SYSBENCH_COUNT = Pattern.compile("transactions: +([0-9]+)");
    private static final Pattern SYSBENCH_RATE = Pattern.compile("transactions:.*\\(([0-9.]+) per");
    private static final Pattern SYSBENCH_P99 = Pattern.compile("99th percentile: +([0-9.]+)");

    /// How long after its planned end a load of several clients counts as stuck.
    private static final Duration GRACE = Duration.ofMinutes(1);

    /// The way from a client to its server.
    ///
    /// @param ports the candidates on `host`, of which the client takes one that writes
    /// @param options the session's `PGOPTIONS`
    record Route(Zone client, String host, List<Integer> ports, String options) {
        Route {
            ports = List.copyOf(ports);
        }
    }

    private final Route route;
    private final Route fromOtherZone;
    private final int scale;
    private final String mode;

    /// @param ports the servers on 127.0.0.1, one of which is the primary
    /// @param mode pgbench's query mode
    SqlLoads(List<Integer> ports, int scale, String mode) {
        this(onLoopback(ports), onLoopback(ports), scale, mode);
    }

    /// @param route the route of clients beside the primary
    SqlLoads(Route route, Route fromOtherZone, int scale, String mode) {
        this.route = route;
        this.fromOtherZone = fromOtherZone;
        this.scale = scale;
        this.mode = mode;
    }

    private static Route onLoopback(List<Integer> ports) {
        return new Route(Zone.LOOPBACK, Zone.LOOPBACK.host(), ports, "");
    }

    SqlLoads inMode(String other) {
        return new SqlLoads(route, fromOtherZone, scale, other);
    }

    /// Returns loads whose clients run in another zone than the primary.
    SqlLoads inOtherZone() {
        return new SqlLoads(fromOtherZone, fromOtherZone, scale, mode);
    }

    /// Creates and fills pgbench's tables.
    Work initialize() throws IOException {
        return timed(List.of("pgbench", "-iq", "-s", "" + scale), "");
    }

    /// Times a script of psql, which may use the variable `scale`.
    Work timed(String script) throws IOException {
        return timed(psqlLine("-f", "-"), script);
    }

    /// Runs statements as one query string, and returns the rows of all.
    String psql(String statements) throws IOException {
        return run(psqlLine("-c", statements), "", bulkLimit()).strip();
    }

    private List<String> psqlLine(String option, String value) {
        return List.of("psql", "-XAtq", "-vON_ERROR_STOP=1", "-vscale=" + scale, option, value);
    }

    /// @param patience how long the connection waits for an answer
    Connection connect(Duration patience) throws SQLException {
        var host = route.host();
        var hosts =
                route.ports().stream().map(p -> host + ":" + p).collect(Collectors.joining(","));
        return DriverManager.getConnection(
                "jdbc:postgresql://%s/postgres?user=postgres&targetServerType=primary&socketTimeout=%d"
                        .formatted(hosts, patience.toSeconds()));
    }

    /// Runs one of pgbench's own scripts.
    Work builtin(String name, int clients, int seconds) throws IOException {
        return pgbench(List.of("-b", name), "", clients, seconds);
    }

    Work script(String text, int clients, int seconds) throws IOException {
        return pgbench(List.of("-s", "" + scale, "-f", "-"), text, clients, seconds);
    }

    private Work pgbench(List<String> script, String input, int clients, int seconds)
            throws IOException {
        var logs = Directories.temporary("pgbench");
        try {
            var line = new ArrayList<>(List.of("pgbench", "-n", "-M", mode, "-T", "" + seconds));
            line.addAll(List.of("-c", "" + clients, "-j", "" + Math.min(clients, 2)));
            line.addAll(List.of("--log", "--log-prefix=" + logs.resolve("log")));
            line.addAll(script);
            var said = run(line, input, GRACE.plusSeconds(seconds));
            if (!said.contains("failed transactions: 0 ")) {
                throw new IOException("transactions failed\n" + said);
            }
            var micros = latencies(logs);
            return new Work(
                    micros.getTotalCount(),
                    number(PGBENCH_RATE, said),
                    micros.getValueAtPercentile(99) / 1e3);
        } finally {
            Directories.delete(logs);
        }
    }

    /// Reads pgbench's logs. A line is a transaction, and its third field the microseconds.
    static Histogram latencies(Path folder) throws IOException {
        var micros = new Histogram(3);
        try (var files = Files.newDirectoryStream(folder)) {
            for (var file : files) {
                try (var lines = Files.lines(file)) {
                    lines.forEach(
                            line -> micros.recordValue(Long.parseLong(line.split(" ", 4)[2])));
                }
            }
        }
        return micros;
    }

    static boolean hasSysbench() throws IOException {
        return ExternalCommand.run(List.of("sh", "-c", "command -v sysbench"), GRACE).succeeded();
    }

    Work prepareSysbench() throws IOException {
        return timed(sysbenchLine("oltp_read_write", "prepare"), "");
    }

    Work sysbench(String test, int clients, int seconds) throws IOException {
        var line = sysbenchLine(test, "--threads=" + clients, "--time=" + seconds, "run");
        var said = run(line, "", GRACE.plusSeconds(seconds));
        return new Work(
                (long) number(SYSBENCH_COUNT, said),
                number(SYSBENCH_RATE, said),
                number(SYSBENCH_P99, said));
    }

    private List<String> sysbenchLine(String test, String... arguments) throws IOException {
        var line = new ArrayList<>(List.of("sysbench", test, "--db-driver=pgsql"));
        line.addAll(List.of("--pgsql-host=127.0.0.1", "--pgsql-port=" + psql("SHOW port")));
        line.addAll(List.of("--pgsql-user=postgres", "--pgsql-db=postgres", "--percentile=99"));
        line.addAll(List.of("--tables=2", "--table-size=" + 10_000 * scale));
        line.addAll(List.of(arguments));
        return line;
    }

    private Work timed(List<String> line, String input) throws IOException {
        long began = System.nanoTime();
        var _ = run(line, input, bulkLimit());
        double millis = (System.nanoTime() - began) / 1e6;
        return new Work(1, 1000 / millis, millis);
    }

    private Duration bulkLimit() {
        return GRACE.plusSeconds(30L * scale);
    }

    private static double number(Pattern pattern, String said) throws IOException {
        var number = pattern.matcher(said);
        if (!number.find()) {
            throw new IOException(said);
        }
        return Double.parseDouble(number.group(1));
    }

    private String run(List<String> line, String input, Duration limit) throws IOException {
        var ports = route.ports();
        var host = route.host();
        var environment =
                Map.of(
                        "PGHOST",
                        String.join(",", ports.stream().map(_ -> host).toList()),
                        "PGPORT",
                        String.join(",", ports.stream().map(String::valueOf).toList()),
                        "PGTARGETSESSIONATTRS",
                        "read-write",
                        "PGOPTIONS",
                        System.getenv().getOrDefault("PGOPTIONS", "") + " " + route.options(),
                        "PGUSER",
                        "postgres",
                        "PGDATABASE",
                        "postgres");
        var ran = ExternalCommand.run(route.client().command(line), environment, input, limit);
        if (ran.exit() == ExternalCommand.Ran.CUT_OFF) {
            throw new IOException("no end within %d s\n%s".formatted(limit.toSeconds(), line));
        }
        if (!ran.succeeded()) {
            throw new IOException(
                    "%s%s%s on ports %s".formatted(ran.err(), ran.out(), line, ports));
        }
        return ran.out();
    }
}
