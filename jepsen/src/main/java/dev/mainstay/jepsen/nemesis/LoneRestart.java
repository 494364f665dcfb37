package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.cluster.NodeSql;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// The nemesis that kills all nodes and restarts one voter, which then has only its own disk to
/// tell it what was committed. The node's first answer must show a schema that the node showed just
/// before the kill.
final class LoneRestart {

    private static final Duration ANSWER = Duration.ofSeconds(90);

    private LoneRestart() {}

    static List<Nemesis> all() {
        return List.of(
                CompositeNemesis.of(
                                "crash",
                                "one-returns",
                                "kill -9 of all nodes; one returns alone, and must not go back in"
                                        + " time",
                                LoneRestart::begin)
                        .taking(nodes -> nodes));
    }

    private static Fault begin(Arena arena, RandomGenerator random)
            throws IOException, InterruptedException {
        int node = ArenaQueries.leaderOrFollower(arena, random);
        var marker =
                new Marker(
                        arena.endpoint(node),
                        "torture_crash_" + Long.toHexString(random.nextLong()));
        if (!ArenaQueries.await(ANSWER, marker::create)) {
            throw new IOException("n%d does not create a schema".formatted(node));
        }
        var kill = Kills.kill(arena, ArenaQueries.running(arena));
        arena.start(node);
        var reading = BackgroundFault.start(_ -> marker.judgeFirstAnswer());
        return new CompositeFault(
                kill.targets(),
                "kill -9 of all nodes, and n%d returns alone".formatted(node),
                () -> {
                    var violation =
                            reading.end(ANSWER.multipliedBy(2))
                                    .map(what -> "n" + node + " " + what);
                    var killed = kill.heal();
                    return new Fault.Evidence(killed.isProven(), killed.trace(), violation);
                });
    }

    private record Marker(String endpoint, String schema) {

        /// Tries to create the schema, and returns true if the node then shows it.
        boolean create() {
            try {
                NodeSql.execute(
                        endpoint, "set ha.route = leader", "create schema if not exists " + schema);
                return isShown().orElse(false);
            } catch (SQLException _) {
                return false;
            }
        }

        Optional<String> judgeFirstAnswer() throws InterruptedException {
            var answers = new ArrayList<Boolean>();
            if (!ArenaQueries.await(ANSWER, () -> isShown().map(answers::add).isPresent())) {
                return Optional.of(
                        "served no read alone within %d s".formatted(ANSWER.toSeconds()));
            }
            return answers.getFirst()
                    ? Optional.empty()
                    : Optional.of("went back in time: it no longer shows the schema " + schema);
        }

        private Optional<Boolean> isShown() {
            var query = "select count(*) from pg_namespace where nspname = '%s'".formatted(schema);
            return NodeSql.localValue(endpoint, query).map("1"::equals);
        }
    }
}
