package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.NodeProcess;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.support.Deadline;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Three running servers that `bench/compare sql` measures: a Mainstay cluster, or a PostgreSQL
/// with two streaming standbys, one of which must have each commit on disk.
///
/// @param isJava whether the servers compile their code while they run
record SqlSystem(
        String name, boolean isJava, SqlLoads loads, List<ProcessTree> servers, Closeable stop)
        implements Closeable {

    /// With its defaults, PostgreSQL could not keep the tables in its buffers, and would make
    /// checkpoints all the time.
    static final List<String> POSTGRES_SETTINGS =
            List.of("shared_buffers=512MB", "max_wal_size=4GB");

    private static final Duration WARMUP_MAX = Duration.ofMinutes(15);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration IDLE_CPU_PER_POLL = Duration.ofMillis(20);

    /// @param product `postgres`, `postgres@BIN` for the programs in a folder, `mainstay`, or
    ///   `mainstay@DIR` for the build in another checkout
    static SqlSystem start(String product, Options options) throws IOException {
        return start(product, options, Map.of());
    }

    /// @param environment further variables for the servers
    static SqlSystem start(String product, Options options, Map<String, String> environment)
            throws IOException {
        var parts = product.split("@", 2);
        if (parts[0].equals("mainstay")) {
            var checkout = parts.length == 1 ? null : Path.of(parts[1]);
            var cluster =
                    MainstayCluster.startWithEnvironment(checkout, environment, options.settings());
            var ports = IntStream.range(0, 3).mapToObj(cluster::sqlPort).toList();
            var name = nameOfMainstay(parts);
            return new SqlSystem(name, true, loads(ports, options), servers(ports), cluster::close);
        }
        if (!parts[0].equals("postgres")) {
            throw unknown(product);
        }
        var prefix = new ArrayList<>(List.of("env"));
        environment.forEach((name, value) -> prefix.add(name + "=" + value));
        var here = Collections.nCopies(3, new Zone(prefix, Zone.LOOPBACK.host()));
        var programs = parts.length == 1 ? PostgresServers.programs() : Path.of(parts[1]);
        var servers = PostgresFromFolder.start(programs, here, POSTGRES_SETTINGS);
        return postgres(loads(List.of(servers.port()), options), servers.processes(), servers);
    }

    /// @param parts the product, split at its `@`
    static String nameOfMainstay(String[] parts) {
        return "Mainstay" + (parts.length == 1 ? "" : " " + Path.of(parts[1]).getFileName());
    }

    static IOException unknown(String product) {
        return new IOException("--a takes postgres, postgres@BIN and mainstay@DIR: " + product);
    }

    static SqlSystem postgres(SqlLoads loads, List<ProcessTree> servers, Closeable stop)
            throws IOException {
        int version = Integer.parseInt(loads.psql("SHOW server_version_num")) / 10_000;
        return new SqlSystem("PostgreSQL " + version, false, loads, servers, stop);
    }

    private static SqlLoads loads(List<Integer> ports, Options options) {
        return new SqlLoads(ports, options.number("scale"), options.text("mode"));
    }

    private static List<ProcessTree> servers(List<Integer> ports) {
        return ports.stream()
                .map(port -> new ProcessTree(NodeProcess.listeningOn(port).orElseThrow()))
                .toList();
    }

    /// Returns the processor time that all servers have used.
    Duration cpu() throws IOException {
        var sum = Duration.ZERO;
        for (var server : servers) {
            sum = sum.plus(server.cpu());
        }
        return sum;
    }

    /// Waits for the end of the warm-up that idle nodes run, which would otherwise go on during the
    /// rounds of any system.
    void awaitWarmup() throws IOException, InterruptedException {
        var deadline = Deadline.in(WARMUP_MAX);
        for (var server : servers) {
            while (isJava && server.hasThread("warmup")) {
                if (!deadline.sleep(Duration.ofSeconds(1))) {
                    throw new IOException(name + " does not end its warm-up: is the machine busy?");
                }
            }
        }
    }

    /// Waits until the servers use little processor time, but not longer than `limit`.
    void awaitIdle(Duration limit) throws IOException, InterruptedException {
        var now = cpu();
        for (long polls = limit.dividedBy(POLL); polls > 0; polls--) {
            var before = now;
            Thread.sleep(POLL);
            now = cpu();
            if (now.minus(before).compareTo(IDLE_CPU_PER_POLL) <= 0) {
                return;
            }
        }
    }

    @Override
    public void close() throws IOException {
        stop.close();
    }
}
