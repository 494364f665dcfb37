package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.cluster.NodeSql;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The nemesis that keeps changing `ha.read_leases`, and restores the run's own value at its end.
public final class ReadLeaseChanges {

    public static final String SETTING = "ha.read_leases";
    public static final List<String> VALUES = List.of("off", "leader", "all");

    private static final String FAMILY = "setting";
    // From less than a lease lasts to more than a change needs to take effect.
    private static final int EVERY_MILLIS_MIN = 100;
    private static final int EVERY_MILLIS_MAX = 2_000;
    // An overlapping fault may keep the cluster from writing.
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration RETRY = Duration.ofMillis(100);

    // Read only once, because a node may still show the last fault's value when the next begins.
    private @Nullable String usual;

    private ReadLeaseChanges() {}

    static List<Nemesis> all() {
        return List.of(
                CompositeNemesis.of(
                                FAMILY,
                                "read-leases",
                                SETTING + " changes every 0.1 to 2 s",
                                new ReadLeaseChanges()::begin)
                        .on(FAMILY)
                        .taking(_ -> 0));
    }

    /// Changes the setting, and returns when the leader shows the new value.
    ///
    /// @param value one of [#VALUES]
    public static void set(Arena arena, String value) throws IOException, InterruptedException {
        var _ =
                atAnyNode(
                        arena,
                        "set %s to %s".formatted(SETTING, value),
                        endpoint -> {
                            // Not routed, so only the leader accepts it. A follower that is cut off
                            // could deliver this change after a later one.
                            NodeSql.execute(
                                    endpoint,
                                    "alter system set %s = '%s'".formatted(SETTING, value));
                            return shown(endpoint).filter(value::equals);
                        });
    }

    private static Optional<String> shown(String endpoint) {
        return NodeSql.value(endpoint, "show " + SETTING);
    }

    private interface Attempt {
        Optional<String> at(String endpoint) throws SQLException;
    }

    /// Tries the voters in turn until one gives a result.
    private static String atAnyNode(Arena arena, String what, Attempt attempt)
            throws IOException, InterruptedException {
        var deadline = Deadline.in(PATIENCE);
        var problem = "no node runs";
        do {
            for (int node : ArenaQueries.voters(arena, ArenaQueries.awake(arena))) {
                try {
                    var result = attempt.at(arena.endpoint(node));
                    if (result.isPresent()) {
                        return result.get();
                    }
                    problem = "n%d does not show it".formatted(node);
                } catch (SQLException e) {
                    problem = String.valueOf(e.getMessage());
                }
            }
        } while (deadline.sleep(RETRY));
        throw new IOException("cannot %s: %s".formatted(what, problem));
    }

    private String usual(Arena arena) throws IOException, InterruptedException {
        if (usual == null) {
            usual = atAnyNode(arena, "read " + SETTING, ReadLeaseChanges::shown);
        }
        return usual;
    }

    private Fault begin(Arena arena, RandomGenerator random)
            throws IOException, InterruptedException {
        var before = usual(arena);
        var meanwhile = BackgroundFault.start(stop -> change(arena, before, random, stop));
        return new CompositeFault(
                List.of(),
                SETTING + " changes",
                () -> new Fault.Evidence(true, meanwhile.end(PATIENCE.multipliedBy(3))));
    }

    /// Changes the setting at least once and until stopped, and returns the values that the leader
    /// has shown.
    private static String change(
            Arena arena, String before, RandomGenerator random, BackgroundFault.Stop stop)
            throws IOException, InterruptedException {
        var trace = new StringBuilder(before);
        int now = VALUES.indexOf(before);
        do {
            now = (now + random.nextInt(1, VALUES.size())) % VALUES.size();
            set(arena, VALUES.get(now));
            trace.append(" -> ").append(VALUES.get(now));
            stop.await(random.nextInt(EVERY_MILLIS_MIN, EVERY_MILLIS_MAX));
        } while (!stop.isAsked());
        set(arena, before);
        return trace + " -> " + before;
    }
}
