package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Runs the loads of [CompareSql] on one system, with pgbench, psql and sysbench. Each load returns
/// a rate: transactions per second, or rows per second for bulk work.
final class SqlLoads {

    private static final Pattern PGBENCH_RATE = Pattern.compile("tps = ([0-9.]+) \\(without");
    private static final Pattern SYSBENCH_RATE = Pattern.compile("transactions:.*\\(([0-9.]+) per");
    static final int ROWS_PER_SCALE = 100_000;

    private final Map<String, String> environment;
    private final int scale;
    private final String mode;

    /// @param address libpq's variables that lead to the primary
    /// @param mode pgbench's query mode
    SqlLoads(Map<String, String> address, int scale, String mode) {
        environment = new HashMap<>(address);
        environment.putAll(Map.of("PGUSER", "postgres", "PGDATABASE", "postgres"));
        this.scale = scale;
        this.mode = mode;
    }

    /// Creates and fills pgbench's tables.
    double initialize() throws IOException {
        return rowsPerSecond(List.of("pgbench", "-iq", "-s", "" + scale));
    }

    /// Times a statement that handles every row of `pgbench_accounts`.
    ///
    /// @param before a statement that runs first, and is not timed
    double bulk(String before, String statement) throws IOException {
        var _ = psql(before);
        return rowsPerSecond(List.of("psql", "-Xq", "-c", statement));
    }

    String psql(String statement) throws IOException {
        return run(List.of("psql", "-XAtq", "-c", statement), "").strip();
    }

    /// Runs one of pgbench's own scripts.
    double builtin(String name, int clients, int seconds) throws IOException {
        return pgbench(List.of("-b", name), "", clients, seconds);
    }

    double script(String text, int clients, int seconds) throws IOException {
        return pgbench(List.of("-s", "" + scale, "-f", "-"), text, clients, seconds);
    }

    private double pgbench(List<String> script, String input, int clients, int seconds)
            throws IOException {
        var line = new ArrayList<>(List.of("pgbench", "-n", "-M", mode, "-T", "" + seconds));
        line.addAll(List.of("-c", "" + clients, "-j", "" + Math.min(clients, 2)));
        line.addAll(script);
        var said = run(line, input);
        if (!said.contains("failed transactions: 0 ")) {
            throw new IOException(said);
        }
        return rate(PGBENCH_RATE, said);
    }

    static boolean hasSysbench() throws IOException {
        return ExternalCommand.run(
                        List.of("sh", "-c", "command -v sysbench"), Duration.ofMinutes(1))
                .succeeded();
    }

    void prepareSysbench() throws IOException {
        var _ = sysbench("oltp_read_write", "prepare");
    }

    double sysbench(String test, int clients, int seconds) throws IOException {
        return rate(
                SYSBENCH_RATE, sysbench(test, "--threads=" + clients, "--time=" + seconds, "run"));
    }

    private String sysbench(String test, String... arguments) throws IOException {
        var line = new ArrayList<>(List.of("sysbench", test, "--db-driver=pgsql"));
        line.addAll(List.of("--pgsql-host=127.0.0.1", "--pgsql-port=" + psql("SHOW port")));
        line.addAll(List.of("--pgsql-user=postgres", "--pgsql-db=postgres"));
        line.addAll(List.of("--tables=2", "--table-size=" + ROWS_PER_SCALE));
        line.addAll(List.of(arguments));
        return run(line, "");
    }

    private double rowsPerSecond(List<String> line) throws IOException {
        long began = System.nanoTime();
        var _ = run(line, "");
        return 1e9 * scale * ROWS_PER_SCALE / (System.nanoTime() - began);
    }

    private static double rate(Pattern pattern, String said) throws IOException {
        var rate = pattern.matcher(said);
        if (!rate.find()) {
            throw new IOException(said);
        }
        return Double.parseDouble(rate.group(1));
    }

    private String run(List<String> line, String input) throws IOException {
        var ran = ExternalCommand.run(line, environment, input, Duration.ofHours(2));
        if (!ran.succeeded()) {
            throw new IOException(
                    "%s on port %s: %s%s"
                            .formatted(line, environment.get("PGPORT"), ran.out(), ran.err()));
        }
        return ran.out();
    }
}
