package dev.mainstay.jepsen.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.compat.SqlClient;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the logical decoding of generated transactions with PostgreSQL's, message by message.
///
/// | property | meaning |
/// |---|---|
/// | `streams.seed` | the seed of the first round; each further round takes the next number |
/// | `streams.rounds` | the number of rounds |
///
/// The script of each finding is written to `target/stream-SEED.sql`.
@Tag("blackbox")
@Tag("streams")
@Needs("postgres")
class DecodedStreamsTest {
    private static final int FINDINGS_MAX = 10;

    @Test
    void fixedSeeds_getTheStreamsOfPostgres_withTinyThresholds() throws IOException {
        try (var cluster = MainstayCluster.startTiny(1)) {
            compare(cluster.sqlPort(0), 1, 2);
        }
    }

    @Test
    @Tag("long")
    void randomSeeds_getTheStreamsOfPostgres() throws IOException {
        try (var cluster = MainstayCluster.startCalm(1)) {
            compare(cluster.sqlPort(0), randomSeed(), 300);
        }
    }

    @Test
    @Tag("long")
    void randomSeeds_getTheStreamsOfPostgres_withTinyThresholds_throughAFollower()
            throws IOException {
        compareThroughAFollower(randomSeed(), 100);
    }

    @Test
    @Tag("long")
    @Tag("release")
    void seedsOfTheRelease_getTheStreamsOfPostgres() throws IOException {
        try (var cluster = MainstayCluster.startCalm(1)) {
            compare(cluster.sqlPort(0), 101, 30);
        }
        compareThroughAFollower(201, 8);
    }

    private static void compareThroughAFollower(long seed, int rounds) throws IOException {
        try (var cluster = MainstayCluster.startTiny(2);
                var first = new SqlClient(cluster.sqlPort(0), "postgres", Map.of())) {
            boolean isLeader = first.run("select pg_is_in_recovery()").rows().contains("f");
            compare(cluster.sqlPort(isLeader ? 1 : 0), seed, rounds);
        }
    }

    private static long randomSeed() {
        return ThreadLocalRandom.current().nextLong(1L << 40);
    }

    private static void compare(int port, long firstSeed, int rounds) throws IOException {
        long first = Long.getLong("streams.seed", firstSeed);
        long end = first + Integer.getInteger("streams.rounds", rounds);

        var findings = new ArrayList<String>();
        long seed = first;
        long lines = 0;
        try (var postgres = PostgresServers.start(0, "fsync=off", "wal_level=logical")) {
            do {
                try {
                    lines += new StreamRound(seed).run(postgres.port(0), port);
                } catch (AssertionError e) {
                    var script = String.valueOf(e.getMessage());
                    Files.writeString(Path.of("target", "stream-" + seed + ".sql"), script);
                    findings.add(script.substring(script.lastIndexOf("\nseed ") + 1));
                }
                seed++;
            } while (seed < end && findings.size() < FINDINGS_MAX);
        }
        System.out.printf("seeds %d to %d: %d lines compared%n", first, seed - 1, lines);
        assertThat(findings).isEmpty();
        assertThat(lines).isGreaterThan(250 * (end - first));
    }
}
