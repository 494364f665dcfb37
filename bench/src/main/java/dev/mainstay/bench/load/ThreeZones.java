package dev.mainstay.bench.load;

import dev.mainstay.bench.load.SqlLoads.Route;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.cluster.arena.ArenaBuilder;
import dev.mainstay.jepsen.cluster.arena.LocalArena;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Starts the systems of `bench/compare sql --zones`, each with one server in each of three zones
/// and its leader in the first. Needs root.
///
/// A zone is a network namespace of an arena, whose switch delays every frame between two zones.
/// PostgreSQL runs in the namespaces of our build's arena, so both use the very same links.
final class ThreeZones {

    private static final Duration TRANSFER = Duration.ofMinutes(1);
    private static final Duration RETRY = Duration.ofMillis(200);

    private final Options options;
    private List<Zone> zones = List.of();

    ThreeZones(Options options) {
        this.options = options;
    }

    /// @param product as for [SqlSystem#start]. The first one must be a Mainstay.
    SqlSystem start(String product) throws IOException, InterruptedException {
        var parts = product.split("@", 2);
        var folder = Optional.ofNullable(parts.length == 1 ? null : Path.of(parts[1]));
        return switch (parts[0]) {
            case "mainstay" -> mainstay(SqlSystem.nameOfMainstay(parts), folder);
            case "postgres" ->
                    postgres(folder.isPresent() ? folder.get() : PostgresServers.programs());
            default -> throw SqlSystem.unknown(product);
        };
    }

    private SqlSystem mainstay(String name, Optional<Path> checkout)
            throws IOException, InterruptedException {
        var plan = plan(options);
        plan.latency(Duration.ofNanos(options.number("zones") * 1000L / 2));
        checkout.map(Path::toAbsolutePath).ifPresent(plan::product);
        // If the rest fails, the arena's shutdown hook removes it.
        var arena = plan.start();
        leadFromFirstZone(arena);
        var own = Zone.threeOf(arena.wiring());
        if (zones.isEmpty()) {
            zones = own;
        }
        // Without a password, a node accepts only clients on its zone's loopback.
        var loopback = Zone.LOOPBACK.host();
        var loads =
                loads(
                        new Route(own.get(0), loopback, List.of(port(arena, 0)), ""),
                        new Route(
                                own.get(1),
                                loopback,
                                List.of(port(arena, 1)),
                                "-c ha.route=leader"));
        var servers =
                IntStream.range(0, 3).mapToObj(node -> new ProcessTree(arena.process(node).pid()));
        return new SqlSystem(name, true, loads, servers.toList(), arena::close);
    }

    /// Describes three nodes in network namespaces, with their defaults and the settings of
    /// `--set`.
    static ArenaBuilder plan(Options options) {
        var plan = LocalArena.builder().asInProduction().wires(ArenaBuilder.Wires.NAMESPACES);
        // The nodes of a local cluster have as much.
        plan.setting("memory.total", "1GiB");
        for (var setting : options.settings()) {
            var parts = setting.split("=", 2);
            plan.setting(parts[0], parts[parts.length - 1]);
        }
        return plan;
    }

    private static void leadFromFirstZone(LocalArena arena)
            throws IOException, InterruptedException {
        var deadline = Deadline.in(TRANSFER);
        while (!arena.leader().equals(Optional.of(0))) {
            var _ = arena.transfer(0);
            if (!deadline.sleep(RETRY)) {
                throw new IOException("the node in the first zone does not become the leader");
            }
        }
    }

    static int port(LocalArena arena, int node) {
        var address = arena.sqlEndpoint(node);
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    private SqlSystem postgres(Path programs) throws IOException {
        var servers = PostgresFromFolder.start(programs, zones, SqlSystem.POSTGRES_SETTINGS);
        var host = zones.getFirst().host();
        var primary = List.of(servers.port());
        var loads =
                loads(
                        new Route(zones.get(0), host, primary, ""),
                        new Route(zones.get(1), host, primary, ""));
        return SqlSystem.postgres(loads, servers.processes(), servers);
    }

    private SqlLoads loads(Route besideLeader, Route inOtherZone) {
        return new SqlLoads(
                besideLeader, inOtherZone, options.number("scale"), options.text("mode"));
    }
}
