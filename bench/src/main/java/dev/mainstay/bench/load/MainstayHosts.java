package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.arena.LocalArena;
import dev.mainstay.jepsen.disk.DiskLatency;
import dev.mainstay.jepsen.nemesis.Links;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Three Mainstay nodes for `bench/failover`.
record MainstayHosts(LocalArena arena, List<DiskLatency> disks) implements HaCluster {

    private static final String FOLLOWERS =
            "select count(*) = 2 from ha.members where state = 'streaming'";

    private static final Duration COMMAND = Duration.ofMinutes(1);

    static MainstayHosts start(Options options) throws IOException, InterruptedException {
        var disks = new ArrayList<DiskLatency>();
        var plan = ThreeZones.plan(options).nodeEnvironment(host -> disks.get(host).environment());
        plan.disks(starting -> {
            disks.addAll(HaCluster.disksIn(starting.home()));
            return Optional.empty();
        });
        // If the rest fails, the arena's shutdown hook removes it.
        var arena = plan.start();
        // Until a role has a password, a node accepts only clients on its own host.
        var url =
                "postgresql://postgres@127.0.0.1:%d/postgres?options=-c%%20ha.route%%3Dleader"
                        .formatted(ThreeZones.port(arena, 0));
        var psql =
                List.of(
                        "psql",
                        "-Xd",
                        url,
                        "-c",
                        "alter role postgres password '" + PASSWORD + "'");
        var zone = Zone.threeOf(arena.wiring()).getFirst();
        var ran = ExternalCommand.run(zone.command(psql), COMMAND);
        if (!ran.succeeded()) {
            throw new IOException(
                    "psql (Debian: postgresql-client) sets no password: " + ran.err());
        }
        return new MainstayHosts(arena, List.copyOf(disks));
    }

    @Override
    public String sqlAddress(int host) {
        return arena.sqlEndpoint(host);
    }

    @Override
    public Links links() {
        return arena.wiring().links();
    }

    /// Requires that every node serves a strict read and a write, and so has caught up.
    @Override
    public Optional<Integer> leaderIfHealthy() {
        try {
            return arena.awaitServing(Duration.ZERO).isEmpty()
                    ? arena.leader().filter(this::hasAllFollowers)
                    : Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private boolean hasAllFollowers(int leader) {
        return holds(host -> host == leader, FOLLOWERS);
    }

    @Override
    public List<Long> pids(int host) {
        return List.of(arena.process(host).pid());
    }

    @Override
    public void kill(int host) {
        arena.kill(host);
    }

    @Override
    public void restart(int host) throws IOException {
        arena.start(host);
    }

    @Override
    public void switchOver(int leader) throws SQLException {
        try (var connection = DriverManager.getConnection(url(host -> host == leader, COMMAND));
                var statement = connection.createStatement()) {
            statement.execute("select ha.switchover()");
        }
    }

    @Override
    public Path journal(int host) {
        return arena.journal(host);
    }

    @Override
    public boolean isSynchronous() {
        return true;
    }

    @Override
    public void close() throws IOException {
        arena.close();
    }
}
