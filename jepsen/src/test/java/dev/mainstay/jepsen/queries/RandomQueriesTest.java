package dev.mainstay.jepsen.queries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.compat.SqlClient;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares Mainstay's answers to generated statements with those of PostgreSQL.
///
/// | property | meaning |
/// |---|---|
/// | `queries.seed` | the seed of the first round; each further round takes the next number |
/// | `queries.rounds` | the number of rounds |
/// | `queries.shrink` | the seconds that may be spent on making a finding small |
/// | `queries.policies` | `true` runs only the rounds about row level security |
/// | `sql.port`, `postgres.port`, `postgres.database` | servers that run already |
///
/// Each finding is printed at once. At the end, all are written to `target/query-findings.sql`, and
/// tolerated errors to `target/query-errors.sql`. The comparison of plans writes
/// `target/plan-findings.sql`.
@Tag("blackbox")
@Tag("queries")
@Needs("postgres")
class RandomQueriesTest {

    private static final int MAX_FINDINGS = 40;

    @Test
    void fixedSeeds_getTheAnswersOfPostgres() throws IOException {
        run(false, 1, 4);
    }

    @Test
    @Tag("long")
    void randomSeeds_getTheAnswersOfPostgres() throws IOException {
        run(false, newSeed(), 300);
    }

    @Test
    @Tag("long")
    @Tag("release")
    void tinyThresholds_andAFollower_changeNoAnswer() throws IOException {
        run(true, 5, 2);
    }

    @Test
    @Tag("long")
    void tinyThresholds_andAFollower_changeNoAnswer_ofRandomSeeds() throws IOException {
        run(true, newSeed(), 60);
    }

    @Test
    @Tag("long")
    void plans_rarelyDoFarMoreWorkThanThoseOfPostgres() throws IOException {
        run(false, newSeed(), 20, RandomQueriesTest::comparePlans);
    }

    @Test
    @Tag("long")
    @Tag("release")
    void seedsOfTheRelease_getTheAnswersOfPostgres() throws IOException {
        run(false, 101, 30);
        run(true, 201, 4);
    }

    private static long newSeed() {
        return ThreadLocalRandom.current().nextLong(1L << 40);
    }

    /// @param isTiny whether the session is on a follower of a cluster with tiny thresholds
    private static void run(boolean isTiny, long seed, int rounds) throws IOException {
        run(isTiny, seed, rounds, RandomQueriesTest::compare);
    }

    private interface Comparison {
        void run(Servers servers, long first, int rounds) throws IOException;
    }

    private static void run(boolean isTiny, long seed, int rounds, Comparison comparison)
            throws IOException {
        var postgresPort = Integer.getInteger("postgres.port");
        var mainstayPort = Integer.getInteger("sql.port");
        try (var postgres = postgresPort == null ? PostgresServers.start(0, "fsync=off") : null;
                var mainstay = mainstayPort == null ? start(isTiny) : null;
                var servers =
                        new Servers(
                                postgres == null ? postgresPort : postgres.port(0),
                                System.getProperty("postgres.database", "postgres"),
                                mainstay == null ? mainstayPort : sessionPort(mainstay))) {
            comparison.run(
                    servers,
                    Long.getLong("queries.seed", seed),
                    Integer.getInteger("queries.rounds", rounds));
        }
    }

    private static MainstayCluster start(boolean isTiny) throws IOException {
        return isTiny ? MainstayCluster.startTiny(2) : MainstayCluster.startCalm(1);
    }

    /// Returns the port of a follower, if the cluster has one.
    private static int sessionPort(MainstayCluster cluster) throws IOException {
        try (var first = new SqlClient(cluster.sqlPort(0), "postgres", Map.of())) {
            boolean isLeader = first.run("select pg_is_in_recovery()").rows().contains("f");
            return cluster.sqlPort(isLeader ? cluster.size() - 1 : 0);
        }
    }

    private static void compare(Servers servers, long first, int rounds) throws IOException {
        var shrinkTime = Duration.ofSeconds(Integer.getInteger("queries.shrink", 20));
        boolean arePoliciesAlone = Boolean.getBoolean("queries.policies");
        var tally = new Tally();
        var findings = new ArrayList<String>();
        long seed = first;
        System.out.println("first seed: " + first);
        do {
            var found =
                    arePoliciesAlone || seed % 4 == 1
                            ? new PolicyRound(seed, servers).run()
                            : Optional.<String>empty();
            if (found.isEmpty() && !arePoliciesAlone) {
                found = new Round(seed, servers, tally, shrinkTime).run();
            }
            seed++;
            found.ifPresent(findings::add);
            found.ifPresent(System.out::println);
        } while (seed - first < rounds && findings.size() < MAX_FINDINGS);
        System.out.printf("seeds %d to %d: %s%n", first, seed - 1, tally);
        Files.writeString(Path.of("target", "query-findings.sql"), String.join("\n", findings));
        Files.writeString(Path.of("target", "query-errors.sql"), tally.tolerated());
        assertThat(findings).isEmpty();
        if (!arePoliciesAlone) {
            tally.assertMeaningful();
        }
    }

    private static void comparePlans(Servers servers, long first, int rounds) throws IOException {
        var tally = new PlanTally();
        long seed = first;
        do {
            new PlanRound(seed++, servers, tally).run();
        } while (seed - first < rounds);
        System.out.printf("seeds %d to %d: %s%n", first, seed - 1, tally);
        Files.writeString(Path.of("target", "plan-findings.sql"), tally.report());
        assertThat(tally.wrongAnswers()).isEmpty();
        assertThat(tally.shareOfCostly()).as("see target/plan-findings.sql").isLessThan(0.03);
        assertThat(tally.shareOfQuadratic()).as("see target/plan-findings.sql").isLessThan(0.005);
    }
}
