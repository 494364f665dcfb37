package dev.mainstay.jepsen.schedules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.schedules.ScheduleGenerator.Placement;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Do concurrent sessions get only outcomes that PostgreSQL could give? `jepsen/DESIGN.md` explains
/// the method and lists the system properties, which all begin with `schedules.`.
@Tag("blackbox")
@Tag("schedules")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Needs("postgres")
class ConcurrentSchedulesTest {
    /// A switchover takes as long as several schedules, so it is the rarest placement.
    private static final String PLACEMENTS =
            "leader,leader,leader,follower,follower,follower,switchover";

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private SqlNodes postgres;

    @BeforeAll
    void startPostgres() throws IOException {
        postgres = postgres();
    }

    /// Closes all but PostgreSQL, so that one cluster runs at a time.
    @AfterEach
    void closeCluster() throws Exception {
        while (!resources.element().equals(postgres)) {
            resources.pop().close();
        }
    }

    @AfterAll
    void closeResources() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    @Test
    void fixedSeeds_giveOnlyOutcomesOfPostgres() throws IOException {
        search(mainstay(false), 1, 16, "regressions.txt");
    }

    @Test
    @Tag("long")
    @Tag("release")
    void tinyThresholds_changeNoOutcome() throws IOException {
        search(mainstay(true), 101, 8);
    }

    @Test
    @Tag("long")
    @Tag("release")
    void releaseSeeds_giveOnlyOutcomesOfPostgres() throws IOException {
        search(mainstay(false), 1001, 150, "differences.txt", "found.txt");
    }

    @Test
    @Tag("long")
    @Tag("release")
    void tinyThresholds_changeNoOutcome_ofReleaseSeeds() throws IOException {
        search(mainstay(true), 2001, 30, "regressions.txt");
    }

    @Test
    @Tag("long")
    void randomSeeds_giveOnlyOutcomesOfPostgres() throws IOException {
        search(mainstay(false), ThreadLocalRandom.current().nextLong(1L << 40), 1500);
    }

    @Test
    @Tag("long")
    void tinyThresholds_changeNoOutcome_ofRandomSeeds() throws IOException {
        search(mainstay(true), ThreadLocalRandom.current().nextLong(1L << 40), 400);
    }

    private void search(SqlNodes mainstay, long seed, int count, String... files)
            throws IOException {
        var shrinkTime = Duration.ofSeconds(Integer.getInteger("schedules.shrink", 60));
        var written = new ScheduleSearch(postgres, mainstay, shrinkTime);
        var generated = new ScheduleSearch(postgres, mainstay, shrinkTime);
        var chosen = System.getProperty("schedules.file");
        if (chosen == null) {
            for (var file : files) {
                checkFile(written, StatementGrammar.FOLDER.resolve(file));
            }
            checkSeeds(
                    generated,
                    Long.getLong("schedules.seed", seed),
                    Integer.getInteger("schedules.count", count));
        } else {
            checkFile(written, Path.of(chosen));
        }
        assertThat(written.reports()).isEmpty();
        assertThat(generated.reports()).isEmpty();
        // The limits are shares of the usual mix of topics.
        if (System.getProperty("schedules.topics") == null) {
            assertThat(generated.counts().tooFrequent()).as("%s", generated.counts()).isEmpty();
        }
    }

    private static void checkFile(ScheduleSearch search, Path file) throws IOException {
        for (var entry : SqlSchedule.readTexts(file).entrySet()) {
            search.check(entry.getKey(), SqlSchedule.parse(entry.getValue()));
        }
    }

    private static void checkSeeds(ScheduleSearch search, long first, int count)
            throws IOException {
        var grammar = new StatementGrammar();
        var wanted = System.getProperty("schedules.topics", ".*");
        var topics = grammar.topics().stream().filter(topic -> topic.matches(wanted)).toList();
        var placements =
                listed("schedules.placements", PLACEMENTS)
                        .map(name -> Placement.valueOf(name.toUpperCase(Locale.ROOT)))
                        .toList();
        for (long seed = first; seed < first + count; seed++) {
            search.check(
                    "seed " + seed, ScheduleGenerator.generate(grammar, topics, seed, placements));
        }
        System.out.printf("seeds %d to %d: %s%n", first, first + count - 1, search.counts());
    }

    private SqlNodes postgres() throws IOException {
        if (System.getProperty("schedules.postgres") != null) {
            return running("schedules.postgres");
        }
        var server = closedLater(PostgresServers.start(0, "fsync=off"));
        return closedLater(SqlNodes.ofOwnPostgres(server.port(0)));
    }

    private SqlNodes mainstay(boolean areThresholdsTiny) throws IOException {
        if (System.getProperty("schedules.mainstay") != null) {
            return running("schedules.mainstay");
        }
        var cluster =
                closedLater(
                        areThresholdsTiny
                                ? MainstayCluster.startTiny(3)
                                : MainstayCluster.startCalm(3));
        var ports = IntStream.range(0, cluster.size()).mapToObj(cluster::sqlPort).toList();
        return closedLater(new SqlNodes(ports, "postgres"));
    }

    /// The property has the form `PORT[,PORT…][/DATABASE]`.
    private SqlNodes running(String property) throws IOException {
        var parts = (System.getProperty(property) + "/postgres").split("/", -1);
        var ports = Stream.of(parts[0].split(",")).map(Integer::valueOf).toList();
        return closedLater(new SqlNodes(ports, parts[1]));
    }

    private static Stream<String> listed(String property, String fallback) {
        return Stream.of(System.getProperty(property, fallback).split(","));
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        resources.push(resource);
        return resource;
    }
}
